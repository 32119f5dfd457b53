/**
 * The encoding of a `transactions` message: the transactions, then optionally their predecessors, then optionally the
 * sender's log size (P19).
 */
import { listUpTo, type Part, refine, u8, u64 } from "@/lib/protocol/chain/codec";
import { txIdPart } from "@/lib/protocol/chain/ids";
import { transactionPart } from "@/lib/protocol/chain/transaction";
import { TXS_PER_MESSAGE_MAX } from "./limits";
import type { Predecessor, TransactionsMessage } from "./message";

/** By tag byte. The next tag is followed by an ID. */
const NAMED: readonly Predecessor[] = ["none", "previous", "unknown"];

const predecessorPart: Part<Predecessor> = {
  write(writer, value) {
    const isNamed = value === "none" || value === "previous" || value === "unknown";
    u8.write(writer, isNamed ? NAMED.indexOf(value) : NAMED.length);
    if (!isNamed) txIdPart.write(writer, value);
  },
  read(reader) {
    const tag = u8.read(reader);
    if (tag > NAMED.length) throw new RangeError(`got kind ${tag} of predecessor, want at most ${NAMED.length}`);
    return NAMED[tag] ?? txIdPart.read(reader);
  },
};

const txsPart = listUpTo(TXS_PER_MESSAGE_MAX, transactionPart);
const afterPart = listUpTo(TXS_PER_MESSAGE_MAX, predecessorPart);

/** A message of version 1.0.0 ends after the transactions. */
export const transactionsPart: Part<TransactionsMessage> = refine<TransactionsMessage>(
  {
    write(writer, { txs, after, pendingAt }) {
      txsPart.write(writer, txs);
      if (after !== undefined) afterPart.write(writer, after);
      if (pendingAt !== undefined) u64.write(writer, pendingAt);
    },
    read(reader) {
      const txs = txsPart.read(reader);
      if (reader.at === reader.bytes.length) return { type: "transactions", txs };
      const after = afterPart.read(reader);
      if (reader.at === reader.bytes.length) return { type: "transactions", txs, after };
      return { type: "transactions", txs, after, pendingAt: u64.read(reader) };
    },
  },
  faultOf,
);

function faultOf({ txs, after, pendingAt }: TransactionsMessage): string | undefined {
  if (after === undefined) return pendingAt === undefined ? undefined : "got a log size without predecessors";
  if (after.length !== txs.length) return `got ${after.length} predecessors, want ${txs.length}`;
  return after[0] === "previous" ? "got a first transaction that follows the previous one" : undefined;
}

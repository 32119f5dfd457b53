/**
 * The encoding of a `transactions` message: the transactions, then optionally their predecessors, then optionally the
 * sender's log size, then optionally the byte 1 for `toAll` (P19). The remaining length tells the last two apart.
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

const TO_ALL = 1;

const txsPart = listUpTo(TXS_PER_MESSAGE_MAX, transactionPart);
const afterPart = listUpTo(TXS_PER_MESSAGE_MAX, predecessorPart);

/** A message of the last release ends after the transactions, until its sender has got the receiver's greeting. */
export const transactionsPart: Part<TransactionsMessage> = refine<TransactionsMessage>(
  {
    write(writer, { txs, after, pendingAt, toAll }) {
      txsPart.write(writer, txs);
      if (after !== undefined) afterPart.write(writer, after);
      if (pendingAt !== undefined) u64.write(writer, pendingAt);
      if (toAll) u8.write(writer, TO_ALL);
    },
    read(reader) {
      const txs = txsPart.read(reader);
      if (reader.at === reader.bytes.length) return { type: "transactions", txs };
      const after = afterPart.read(reader);
      const pendingAt = reader.bytes.length - reader.at > 1 && { pendingAt: u64.read(reader) };
      if (reader.at === reader.bytes.length) return { type: "transactions", txs, after, ...pendingAt };
      const flag = u8.read(reader);
      if (flag !== TO_ALL) throw new RangeError(`got flag ${flag}, want ${TO_ALL}`);
      return { type: "transactions", txs, after, ...pendingAt, toAll: true };
    },
  },
  errorOf,
);

function errorOf({ txs, after, pendingAt, toAll }: TransactionsMessage): string | undefined {
  if (after === undefined && toAll) return "got a flag without predecessors";
  if (after === undefined) return pendingAt === undefined ? undefined : "got a log size without predecessors";
  if (after.length !== txs.length) return `got ${after.length} predecessors, want ${txs.length}`;
  return after[0] === "previous" ? "got a first transaction that follows the previous one" : undefined;
}

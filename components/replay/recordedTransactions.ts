/**
 * The transactions in the recorded inputs of a trace file. Its events have only their IDs. An ID is computed here from the
 * bytes, so a forged file cannot give a transaction another text.
 */
import { fromText } from "@/lib/base/plainText";
import type { NetworkId, TxId } from "@/lib/protocol/chain/ids";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { nextTask } from "@/lib/trace/nextTask";

/** Lines parsed in one task, so that the page is not blocked. */
const LINES_AT_ONCE = 20;
/** A larger line belongs to a load test, whose payloads nobody reads. */
const LINE_CHARS_MAX = 1_000_000;

export async function recordedTransactions(
  networkId: NetworkId,
  recording: readonly string[],
): Promise<ReadonlyMap<TxId, Transaction>> {
  const found = new Map<TxId, Transaction>();
  const lines = recording.filter((line) => line.length <= LINE_CHARS_MAX && line.includes('"payload"'));
  for (const [at, line] of lines.entries()) {
    if (at % LINES_AT_ONCE === 0) await nextTask();
    const parsed = fromText(line);
    for (const tx of parsed.ok ? transactionsIn(parsed.value) : []) {
      try {
        found.set(txIdOf(networkId, tx), tx);
      } catch {
        // A malformed transaction is in no block.
      }
    }
  }
  return found;
}

/** Visits each object once, because a line can refer to an object from many places. */
function* transactionsIn(value: unknown): Generator<Transaction> {
  const parts = new Set([value]);
  for (const part of parts) {
    if (typeof part !== "object" || part === null || part instanceof Uint8Array) continue;
    if (isTransaction(part)) yield part;
    else
      for (const inner of part instanceof Map || part instanceof Set ? part.values() : Object.values(part))
        parts.add(inner);
  }
}

const isTransaction = (it: object): it is Transaction =>
  "payload" in it && it.payload instanceof Uint8Array && "salt" in it && it.salt instanceof Uint8Array;

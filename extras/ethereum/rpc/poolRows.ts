/**
 * The pool's transactions in the storage table `pending`. Transactions that arrive together share a row, because a row costs
 * more than its bytes, and they usually leave together too.
 */

import { NUMBER, POOL_ROW, type Pooled } from "@/extras/ethereum/chain/records";
import type { Change, Storage } from "@/extras/ethereum/chain/types";
import { Damage } from "@/extras/ethereum/engine/damage";
import type { Bytes } from "@/lib/base/bytes";
import { type Entry, entryOf } from "./held";
import { POOL_TRANSACTIONS_MAX } from "./limits";
import { hexOf } from "./params";
import { decodeFields } from "./transaction";

interface Row {
  readonly key: Bytes;
  readonly entries: Set<Entry>;
}

/** A row is written again when one of its transactions leaves, so only a transaction by itself may make a row larger. */
const ROW_BYTES_MAX = 32 * 1024;
/** Release 1.1.0 stored each transaction under its hash. */
const HASH_KEY_BYTES = 32;

export type PoolRows = ReturnType<typeof openPoolRows>;

export function openPoolRows(storage: Storage) {
  const stored = readRows(storage);
  const rows = new Map(stored.flatMap((row) => [...row.entries].map((entry) => [entry, row])));
  const changed = new Set<Row>();
  let serial = stored.reduce((last, { key }) => (key.length === HASH_KEY_BYTES ? last : NUMBER.decode(key)), 0);
  let open: { readonly row: Row; bytes: number } | null = null;
  return {
    /** What the storage had at the start, oldest first. */
    found: [...rows.keys()].sort((a, b) => a.addedAtMs - b.addedAtMs),
    add(entry: Entry): void {
      if (open === null || open.bytes + entry.raw.length > ROW_BYTES_MAX)
        open = { row: { key: NUMBER.encode(++serial), entries: new Set() }, bytes: 0 };
      open.bytes += entry.raw.length;
      open.row.entries.add(entry);
      rows.set(entry, open.row);
      changed.add(open.row);
    },
    remove(entry: Entry): void {
      const row = rows.get(entry);
      if (row === undefined) return;
      row.entries.delete(entry);
      rows.delete(entry);
      changed.add(row);
    },
    /** @throws as the storage does; the next call then writes these changes too */
    write(durable: boolean): void {
      const changes = [...changed].map(({ key, entries }) => poolRow(key, [...entries]));
      if (changes.length > 0) storage.write(changes, durable);
      changed.clear();
      open = null;
    },
  };
}

export const poolRow = (key: Bytes, transactions: readonly Pooled[]): Change => [
  "pending",
  key,
  transactions.length === 0 ? null : POOL_ROW.encode(transactions),
];

/** This node recovered the senders before it stored them. @throws Damage */
export function entriesInRow(key: Bytes, value: Bytes): Entry[] {
  try {
    const transactions = key.length === HASH_KEY_BYTES ? [underHash(key, value)] : POOL_ROW.decode(value);
    return transactions.map((each) => entryOf(each, decodeFields(each.raw), each.addedAtMs));
  } catch {
    throw new Damage("the storage of the Ethereum chain is damaged: a pending transaction is malformed");
  }
}

/** The value is the sender (20 bytes), the time of arrival (8) and the transaction. */
const underHash = (key: Bytes, value: Bytes): Pooled => ({
  hash: hexOf(key),
  from: hexOf(value.subarray(0, 20)),
  addedAtMs: NUMBER.decode(value.slice(20, 28)),
  raw: value.slice(28),
});

const readRows = (storage: Storage): Row[] =>
  storage
    .entries("pending", new Uint8Array(0), new Uint8Array(HASH_KEY_BYTES + 1).fill(255), 2 * POOL_TRANSACTIONS_MAX)
    .map(([key, value]) => ({ key, entries: new Set(entriesInRow(key, value)) }));

/**
 * The pool's transactions in the storage table `pending`. Transactions that arrive together share a row, because a row costs
 * more than its bytes, and they usually leave together too. A row's companion lists those of its transactions that have no
 * open submission. A transaction that is not listed may have been submitted.
 */

import type { Hex } from "ox/Hex";
import { NUMBER, POOL_ROW, type Pooled, REPLACEABLE } from "@/extras/ethereum/chain/records";
import type { Change, Storage } from "@/extras/ethereum/chain/types";
import { Damage } from "@/extras/ethereum/engine/damage";
import { type Bytes, concatBytes } from "@/lib/base/bytes";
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
/** Above the key of every row, and the start of every companion's key. */
const ROWS_END = new Uint8Array(HASH_KEY_BYTES + 1).fill(255);

export type PoolRows = ReturnType<typeof openPoolRows>;

export function openPoolRows(storage: Storage) {
  const stored = readRows(storage);
  const rows = new Map(stored.flatMap((row) => [...row.entries].map((entry) => [entry, row])));
  const changed = new Set<Row>();
  /** The rows whose companions may have changed. */
  const updated = new Set<Row>();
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
    /** Notes a change of the transaction's open submissions. */
    update(entry: Entry): void {
      const row = rows.get(entry);
      if (row !== undefined) updated.add(row);
    },
    /** @throws as the storage does; the next call then writes these changes too */
    write(durable: boolean): void {
      const changes = [...changed].flatMap(changesOf);
      for (const row of updated) if (!changed.has(row)) changes.push(companionOf(row));
      if (changes.length > 0) storage.write(changes, durable);
      changed.clear();
      updated.clear();
      open = null;
    },
  };
}

export const changesOf = (row: Row): Change[] => [
  ["pending", row.key, row.entries.size === 0 ? null : POOL_ROW.encode([...row.entries])],
  companionOf(row),
];

function companionOf({ key, entries }: Row): Change {
  const hashes = [...entries].filter((entry) => entry.openSubmissions === 0).map(({ hash }) => hash);
  return ["pending", companionKey(key), hashes.length === 0 ? null : REPLACEABLE.encode(hashes)];
}

const companionKey = (key: Bytes): Bytes => concatBytes(ROWS_END, key);

export const isCompanion = (key: Bytes): boolean => key.length > ROWS_END.length;

/** This node recovered the senders before it stored them. @throws Damage */
export function entriesInRow(key: Bytes, value: Bytes, replaceable: ReadonlySet<Hex>): Entry[] {
  try {
    const transactions = key.length === HASH_KEY_BYTES ? [underHash(key, value)] : POOL_ROW.decode(value);
    return transactions.map((each) => ({
      ...entryOf(each, decodeFields(each.raw), each.addedAtMs),
      openSubmissions: replaceable.has(each.hash) ? 0 : 1,
    }));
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
  storage.entries("pending", new Uint8Array(0), ROWS_END, 2 * POOL_TRANSACTIONS_MAX).map(([key, value]) => {
    const companion = storage.get("pending", companionKey(key));
    const replaceable = new Set(companion && REPLACEABLE.decode(companion));
    return { key, entries: new Set(entriesInRow(key, value, replaceable)) };
  });

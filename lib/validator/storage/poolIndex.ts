/**
 * Transactions that are submitted to this node are stored in the database table `pool`. This in-memory index maps each
 * transaction ID to the record that holds the transaction.
 *
 * The transactions of one write share a record, because one record per transaction would be too slow at thousands of
 * transactions a second. A record is deleted when all of its transactions are final.
 */
import type { TxId } from "@/lib/protocol/chain/ids";
import { numberKey } from "./keys";

export interface PoolIndex {
  has(id: TxId): boolean;
  ids(): Iterable<TxId>;
  /**
   * Returns how many pending transactions each record would have left if these IDs were removed. Records that hold none
   * of the IDs are left out.
   */
  countsWithout(ids: Iterable<TxId>): ReadonlyMap<string, number>;
  /** Returns the key for a new record whose first transaction is `first`. The key sorts after all existing keys. */
  nextKey(first: TxId): string;
  add(key: string, ids: readonly TxId[]): void;
  /** Removes transactions that are final. */
  remove(ids: readonly TxId[]): void;
  /** Keys of records whose transactions are all final. */
  emptied(): readonly string[];
  /** Removes these records from the index. Call this after they have been deleted from the database. */
  forget(keys: readonly string[]): void;
}

export function createPoolIndex(): PoolIndex {
  const keyOf = new Map<TxId, string>();
  const left = new Map<string, number>();
  const empty = new Set<string>();
  let next = 0;
  return {
    has: (id) => keyOf.has(id),
    ids: () => keyOf.keys(),
    countsWithout(ids) {
      const counts = new Map<string, number>();
      for (const id of ids) {
        const key = keyOf.get(id);
        if (key !== undefined) counts.set(key, (counts.get(key) ?? left.get(key) ?? 0) - 1);
      }
      return counts;
    },
    nextKey: (first) => `${numberKey(next++)}/${first}`,
    add(key, ids) {
      next = Math.max(next, Number.parseInt(key, 16) + 1);
      for (const id of ids) keyOf.set(id, key);
      left.set(key, ids.length);
      if (ids.length === 0) empty.add(key);
    },
    remove(ids) {
      for (const id of ids) {
        const key = keyOf.get(id);
        if (key === undefined) continue;
        keyOf.delete(id);
        const rest = (left.get(key) as number) - 1;
        left.set(key, rest);
        if (rest === 0) empty.add(key);
      }
    },
    emptied: () => [...empty],
    forget(keys) {
      for (const key of keys) {
        empty.delete(key);
        left.delete(key);
      }
    },
  };
}

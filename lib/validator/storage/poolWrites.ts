/**
 * The changes that one database transaction makes to the stored pool (the mempool, P19).
 *
 * A restarting validator must not propose a stored transaction that is already final. How that is prevented depends on
 * the chain version:
 * - Before version 3, a final transaction may stay in the stored pool. After a restart, the validator finds its ID in
 *   the log and ignores it.
 * - In version 3, old IDs are pruned from the log, so that look-up could miss the transaction. The write that stores a
 *   transaction as final must therefore also remove it from the stored pool.
 */
import type { Header } from "@/lib/protocol/chain/header";
import type { TxId } from "@/lib/protocol/chain/ids";
import { heightAt, type LogPart } from "@/lib/protocol/chain/logPart";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { TxPlace } from "@/lib/validator/records/blocks";
import type { PoolEntry } from "@/lib/validator/records/writes";
import { corrected } from "./corrections";
import type { Change, Reader } from "./engine";
import { isInWindow } from "./kept";
import { only } from "./keys";
import type { PoolIndex } from "./poolIndex";
import { open, POOL_CHUNK_MAX, poolRecord, putPool } from "./records";

/**
 * Says which newly submitted transactions are already final, so that the store does not add them to the pool. The store
 * looks this up before it begins the write.
 */
export interface Submitted {
  /**
   * Maps the ID of each submission to its height and log position, or to null if it is not in the log. Before chain
   * version 3 the log is not searched, so every value is null.
   */
  readonly places: ReadonlyMap<TxId, TxPlace | null>;
  /**
   * The genesis, which gives the size of the deduplication window. Only a final submission needs that size. The field
   * is therefore set only if a submission was found in the log, or if the same write also stores final blocks.
   */
  readonly signedGenesis: SignedGenesis | null;
}

export interface PoolWrites {
  /**
   * Adds transactions to the pool. Skips a transaction that is already in the pool, or that became final recently
   * (within the deduplication window).
   */
  keep(entries: readonly PoolEntry[], tip: Header | undefined): void;
  /**
   * Removes newly final transactions from the pool. `part` holds their IDs, and `first` is the log position of the
   * first ID. If `keep` is later called with one of these transactions, it sees that the transaction is final and skips
   * it.
   */
  settle(first: number, part: LogPart): void;
  drop(ids: Iterable<TxId>): void;
  clear(): void;
  /** Returns the changes that store the added entries in new pool records. Call this once, after the last batch. */
  puts(): readonly Change[];
  /** Returns the changes that take the removed entries out of their stored records. An emptied record is deleted. */
  removals(reader: Reader): Promise<readonly Change[]>;
  /** Updates the pool's index. Call this when the database transaction is durable. */
  remember(): void;
}

export function createPoolWrites(pool: PoolIndex, submitted: Submitted): PoolWrites {
  const places = new Map(submitted.places);
  const fresh = new Map<TxId, PoolEntry>();
  /** Stored entries that leave the pool. */
  const leaving = new Set<TxId>();
  const records = new Map<string, readonly TxId[]>();
  const stays = (id: TxId): boolean => pool.has(id) && !leaving.has(id);

  function drop(ids: Iterable<TxId>): void {
    for (const id of ids) {
      fresh.delete(id);
      if (pool.has(id)) leaving.add(id);
    }
  }

  return {
    keep(entries, tip) {
      for (const entry of entries) {
        const { id } = entry;
        if (!stays(id) && !fresh.has(id) && !isInWindow(places.get(id) ?? null, submitted.signedGenesis, tip))
          fresh.set(id, entry);
      }
    },
    settle(first, { filled, ids }) {
      drop(ids);
      if (places.size > 0)
        for (const [i, id] of ids.entries())
          if (places.has(id)) places.set(id, { height: heightAt(filled, i), index: first + i });
    },
    drop,
    clear() {
      drop([...fresh.keys(), ...pool.ids()]);
      for (const id of places.keys()) places.set(id, null);
    },
    puts() {
      const entries = [...fresh.values()];
      return Array.from({ length: Math.ceil(entries.length / POOL_CHUNK_MAX) }, (_, i) => {
        const chunk = entries.slice(i * POOL_CHUNK_MAX, (i + 1) * POOL_CHUNK_MAX);
        const ids = chunk.map(({ id }) => id);
        const key = pool.nextKey(ids[0] as TxId);
        records.set(key, ids);
        return putPool(key, chunk);
      });
    },
    removals: (reader) =>
      Promise.all(
        [...pool.countsWithout(leaving)].map(async ([key, count]): Promise<Change> => {
          const record = count === 0 ? undefined : await readEntries(reader, key);
          if (record === undefined) return { type: "remove", table: "pool", range: only(key) };
          const rest = record.filter(({ id }) => stays(id));
          return putPool(key, rest);
        }),
      ),
    remember() {
      pool.remove([...leaving]);
      for (const [key, ids] of records) pool.add(key, ids);
    },
  };
}

/** The entries of a record, or undefined if the record is damaged beyond correction. */
async function readEntries(reader: Reader, key: string): Promise<readonly PoolEntry[] | undefined> {
  const stored = open("pool", key, poolRecord, await reader.get("pool", key));
  if (stored !== "damaged") return stored;
  const repaired = open("pool", key, poolRecord, (await corrected(reader, "pool", key))?.value);
  return repaired === "damaged" ? undefined : repaired;
}

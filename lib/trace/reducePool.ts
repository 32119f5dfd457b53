/**
 * The waiting transactions, as far as events listed them. They leave the pool in the order in which they came (P19).
 */
import type { BlockSummary, EventOf } from "./trace";
import { POOL_SHOWN_MAX, type PoolView } from "./view";

type PoolChange = EventOf<"pooled" | "pool"> | BlockSummary;

export function reducePool(pool: PoolView, change: PoolChange): PoolView {
  if ("txIds" in change) {
    if (pool.shown.length === 0) return pool;
    const final = new Set(change.txIds);
    return { ...pool, shown: pool.shown.filter(({ id }) => !final.has(id)) };
  }
  if (change.type === "pooled") {
    const { ids, sizes, own, at } = change;
    const fresh = ids.map((id, i) => ({ id, bytes: sizes[i] ?? 0, at, own }));
    return { ...pool, shown: [...pool.shown, ...fresh].slice(-POOL_SHOWN_MAX) };
  }
  const { waiting, own } = change;
  // A large block lists only some of its transactions, so the oldest ones here may be final already.
  return { waiting, own, shown: waiting === 0 ? [] : pool.shown.slice(-waiting) };
}

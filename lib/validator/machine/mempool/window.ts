/**
 * P19: keeps an accepted transaction from becoming final twice on a table with a deduplication window (P20).
 *
 * A node removes a transaction from its mempool when it applies the block that contains the transaction. Every
 * transaction in the mempool is therefore known to be pending at the node's current log size. This file handles the two
 * cases in which that knowledge does not cover the whole log: a message from a peer whose log was much shorter, and a
 * jump to an anchor, which skips log entries (P22).
 */

import type { TxId } from "@/lib/protocol/chain/ids";
import { windowStart } from "@/lib/protocol/chain/params";
import { isReserved } from "@/lib/protocol/chain/reserved";
import { got } from "@/lib/protocol/gossip/fetcher";
import { emptyPool, isOwn, ownIds, pooledTx, removeFromPool } from "@/lib/protocol/mempool/pool";
import { noteDroppedAnswers } from "@/lib/validator/machine/sealing/rules/answerLanes";
import { type Context, neighbours, sendTo, trace } from "@/lib/validator/machine/state/context";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { storedLogSize } from "@/lib/validator/machine/state/unstored";
import type { TxPlace } from "@/lib/validator/records/blocks";
import { EXPIRED_MAX } from "@/lib/validator/records/expired";

/**
 * Replaces with null each lookup result that lies below the deduplication window. The store may still know such old
 * entries, but the verdict on a peer's transaction must not depend on them.
 */
export function withinWindow(
  { table, log }: NodeState,
  places: readonly (TxPlace | null)[],
): readonly (TxPlace | null)[] {
  const start = windowStart(table.params, log.range.size);
  return start === 0 ? places : places.map((place) => (place !== null && place.index >= start ? place : null));
}

/**
 * True if the store's deduplication window may include this log position. The store's window lags behind the node's
 * window by the final blocks that are not stored yet.
 */
export const isInStoredWindow = ({ table, log, finalized }: NodeState, index: number): boolean =>
  index >= windowStart(table.params, storedLogSize(finalized.unstored, log.range.size));

/**
 * True if transactions that were pending at log size `pendingAt` may since have become final and left this node's
 * deduplication window, so that a lookup cannot find them. The window is computed as if the blocks that are being
 * written were already stored, because the store may already have moved its window.
 */
export function isStale({ table, log, finalized }: NodeState, pendingAt: number): boolean {
  return pendingAt < windowStart(table.params, (finalized.writing?.grown.log ?? log).range.size);
}

/**
 * Returns the IDs of the expired transactions, to be stored together with an anchor. The anchor's write empties the
 * stored mempool. {@link expirePending} later stores the submissions that do not expire, but the node may crash before
 * then. The list therefore includes every pending transaction that was submitted to this node.
 */
export const expiredAtAnchor = ({ pool, mempool }: NodeState): TxId[] =>
  [...new Set([...mempool.expired, ...(pool.lanes.get("own")?.queue.keys() ?? [])])].slice(-EXPIRED_MAX);

/**
 * Empties the mempool after the node has stored an anchor, because any pending transaction may be among the skipped log
 * entries. Transactions from peers are dropped, and their origins announce them again. This node's own transactions
 * become `expired`. The exceptions are the submissions that are still being written, and so have no response yet: the
 * node stores those submissions again.
 */
export function expirePending(context: Context): void {
  const { node, out } = context;
  const { pool } = node;
  const { expired } = node.mempool;
  const ids = ownIds(pool);
  noteDroppedAnswers(node);
  emptyPool(pool);
  node.mempool.early.clear();
  // S16: send the peers an empty `hello`, so that their next transactions do not depend on predecessors that this node
  // has just dropped (spreading.ts).
  sendTo(context, neighbours(context), { type: "hello", sealed: null });
  for (const request of node.admission.requests.values()) request.isCovered = false;
  for (const id of [...node.mempool.wants.byId.keys()]) got(node.mempool.wants, id);
  for (const id of ids) expired.add(id);
  for (const id of expired) if (expired.size > EXPIRED_MAX) expired.delete(id);
  const kept = [...(pool.lanes.get("own")?.queue.values() ?? [])].map(({ id, tx }) => ({ id, tx }));
  const batch = { expired: [...expired], ...(kept.length > 0 && { pool: kept }) };
  out.push({ type: "write", batch, vote: null, purpose: { type: "nothing" } });
  if (ids.length > 0) trace(context, { type: "expired", ids });
}

/**
 * Restores the list of expired transactions after a restart. Reports the list again, because the node may have stopped
 * before the first report.
 * @param reserved the transactions that release 1.1.0 accepted in the namespace reserved for answers. No peer takes
 * these transactions any more, so they expire too.
 */
export function restoreExpired(context: Context, stored: readonly TxId[], reserved: readonly TxId[]): void {
  const { node, out } = context;
  const ids = [...stored.filter((id) => !node.pool.laneOf.has(id)), ...reserved];
  for (const id of ids.slice(-EXPIRED_MAX)) node.mempool.expired.add(id);
  if (reserved.length > 0) {
    const batch = { dropFromPool: reserved, expired: [...node.mempool.expired] };
    out.push({ type: "write", batch, vote: null, purpose: { type: "nothing" } });
  }
  if (ids.length > 0) trace(context, { type: "expired", ids });
}

/**
 * P40: drops those of the given transactions that clients submitted to the namespace reserved for validators' answers
 * to sealed transactions. Once an amendment has enabled sealed transactions, only validators may write to that
 * namespace (P38). A transaction that is being stored stays until its write has finished.
 */
export function expireReserved(context: Context, ids: readonly TxId[]): void {
  const { pool, table } = context.node;
  const reserved = ids.filter((id) => {
    const tx = pooledTx(pool, id);
    return tx !== undefined && isReserved(table.params, tx) && !pool.unwritten.has(id);
  });
  const own = reserved.filter((id) => isOwn(pool, id));
  removeFromPool(pool, reserved);
  restoreExpired(context, [], own);
}

/** Removes transactions from the expired list, because they are final or were submitted again. */
export function forgetExpired(node: NodeState, ids: readonly TxId[]): void {
  if (node.mempool.expired.size === 0) return;
  for (const id of ids) if (node.mempool.expired.delete(id)) node.mempool.isExpiredChanged = true;
}

/** Stores the expired list if it has changed. The flush timer calls this function, so many changes share one write. */
export function storeExpired({ node, out }: Context): void {
  if (!node.mempool.isExpiredChanged || node.finalized.writing !== null) return;
  node.mempool.isExpiredChanged = false;
  out.push({ type: "write", batch: { expired: [...node.mempool.expired] }, vote: null, purpose: { type: "nothing" } });
}

/**
 * The status of a transaction that was submitted to this node and that {@link expirePending} removed. The transaction
 * may be final.
 */
export const EXPIRED = {
  type: "refused",
  code: "expired",
  detail: "this node was away for longer than the deduplication window: look the transaction up in an archive",
} as const;

/**
 * P19: keeps an accepted transaction from becoming final twice on a table with a deduplication window (P20). On such a
 * table, a node recognizes a duplicate only among the newest final transactions.
 *
 * Normally the mempool holds no final transaction, because the node removes the transactions of every block that it
 * applies. This file handles the two cases in which a final transaction could go unnoticed:
 * - A peer that is far behind sends a transaction that became final so long ago that it has left the window.
 * - The node jumps to an anchor (a recent final block), and so never applies the blocks in between (P22).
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
 * Takes the results of a store lookup, and replaces each entry older than the deduplication window with null. The store
 * may still hold such entries, but they do not make a peer's transaction a duplicate.
 */
export function withinWindow(
  { table, log }: NodeState,
  places: readonly (TxPlace | null)[],
): readonly (TxPlace | null)[] {
  const start = windowStart(table.params, log.range.size);
  return start === 0 ? places : places.map((place) => (place !== null && place.index >= start ? place : null));
}

/**
 * True if the store may still treat the transaction at this log position as a duplicate. The store moves its
 * deduplication window only when it writes a block, so its window can include older entries than the node's window.
 */
export const isInStoredWindow = ({ table, log, finalized }: NodeState, index: number): boolean =>
  index >= windowStart(table.params, storedLogSize(finalized.unstored, log.range.size));

/**
 * True if a store lookup can no longer tell whether a transaction is final. The transaction may have become final and
 * then left the deduplication window.
 *
 * The check includes the blocks that are being written, because the store may already have moved its window for them.
 * @param pendingAt a log size at which the transaction was still pending
 */
export function isStale({ table, log, finalized }: NodeState, pendingAt: number): boolean {
  return pendingAt < windowStart(table.params, (finalized.writing?.grown.log ?? log).range.size);
}

/**
 * Returns the transaction IDs to store as expired when the node jumps to an anchor. The same write deletes the stored
 * mempool, so the list includes the pending transactions of this node's clients.
 *
 * The list even includes the transactions that {@link expirePending} will store again, because the node may crash
 * first.
 */
export const expiredAtAnchor = ({ pool, mempool }: NodeState): TxId[] =>
  [...new Set([...mempool.expired, ...(pool.lanes.get("own")?.queue.keys() ?? [])])].slice(-EXPIRED_MAX);

/**
 * Empties the mempool after the node has jumped to an anchor (a recent final block). The node has not seen the blocks
 * that it skipped, so any pending transaction may already be final.
 * - Transactions from peers are dropped. The nodes to which they were submitted announce them again.
 * - Transactions that this node has accepted from its own clients get the status `expired`.
 * - Submissions that are still being written are kept and stored again, because their clients still await a response.
 */
export function expirePending(context: Context): void {
  const { node, out } = context;
  const { pool } = node;
  const { expired } = node.mempool;
  const ids = ownIds(pool);
  noteDroppedAnswers(node);
  emptyPool(pool);
  node.mempool.early.clear();
  // S16: tell the peers that this node has lost its mempool, so that they resend their transactions. An empty `hello`
  // carries that news. This node accepts a peer's transactions only in order, so the lost ones would block later ones.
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
 * Adds transactions to the list of expired transactions, and reports them in the trace.
 * @param stored the list from before a restart. The node reports these IDs again, because it may have stopped before
 * the first report.
 * @param reserved clients' transactions in the namespace for decryption shares. The node accepted them before that
 * namespace was reserved. Peers now refuse them, so they expire too.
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
 * P40: drops clients' transactions from a newly reserved namespace. An amendment that enables sealed transactions
 * reserves one namespace for the validators' decryption shares (P38).
 * @param ids the transactions to check. A transaction that is still being stored stays until its write has finished.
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

/**
 * Stores the list of expired transactions if it has changed. Runs whenever the node flushes its outbox (spreading.ts),
 * so many changes share one write.
 */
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

/**
 * P19: manages the local lane of the mempool, which holds the transactions that clients submit to this node. The
 * admission queue (admission.ts) fills the lane. A submission is accepted once it is stored durably on this node.
 * spreading.ts then forwards the transaction, and arrivals.ts handles transactions from peers.
 */

import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import { roundInEra } from "@/lib/protocol/chain/era";
import { forgetsOldIds } from "@/lib/protocol/chain/features";
import type { TxId } from "@/lib/protocol/chain/ids";
import { PARAMS } from "@/lib/protocol/chain/params";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { bodyIn } from "@/lib/protocol/gossip/assembly";
import { takeRequest } from "@/lib/protocol/gossip/sentLog";
import {
  type Added,
  confirm,
  isOwn,
  LANE_LIMITS,
  ownBytes,
  ownSize,
  pooledTx,
  poolSize,
  predecessorToSend,
  submitToPool,
  withdraw,
} from "@/lib/protocol/mempool/pool";
import { PUSHED_TX_BYTES_MAX } from "@/lib/protocol/wire/limits";
import { type Context, feed, towardsSeats, trace } from "@/lib/validator/machine/state/context";
import type { Storing } from "@/lib/validator/machine/state/effect";
import { hasWindow } from "@/lib/validator/machine/state/joinState";
import { isStranded, shareOf } from "@/lib/validator/machine/state/logRoom";
import { type NodeState, proposable } from "@/lib/validator/machine/state/state";
import { maySubmit } from "@/lib/validator/machine/state/submitters";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { forwardersAmong, onFlush, sendBodies, spreadersAmong } from "./spreading";
import { submitterRefusal } from "./submitters";
import { forgetExpired } from "./window";

/**
 * The maximum size of a response to a `want` message, equal to the largest possible block. Without a limit, a small
 * request could cause hundreds of megabytes of traffic (P23).
 */
const RESPONSE_BYTES_MAX = PARAMS.maxBlockBytes.max;

/**
 * Sets the target size of the mempool, as a number of full blocks per second of round timeout. For example, with a
 * timeout of 2 seconds, the target is 12 blocks of the current size limit (blockSize.ts). The target grows with the
 * timeout, because slow rounds leave time to accept more transactions.
 *
 * Without a target, a table could accept far more than it can finalize. Every pending transaction costs every validator
 * work, so less and less time would be left for consensus.
 */
const BLOCKS_AHEAD = 6;

/**
 * Returns how many more submissions the mempool has room for. All pending transactions count against the mempool's
 * target size, also those from peers, because they compete for the same blocks. However, this node's own clients may
 * always use 1/n of the target.
 */
export function roomFor(node: NodeState): number {
  const { pool, table } = node;
  const share = shareOf(node);
  // If the log is full or this node may not submit, waiting cannot help. Report unlimited room, so that the submissions
  // leave the admission queue and are refused at once.
  if (share === 0 || !maySubmit(node)) return Number.POSITIVE_INFINITY;
  const most = BLOCKS_AHEAD * Math.max(1, table.params.roundMs / 1_000) * node.blocks.txsMax;
  const own = ownSize(pool);
  return Math.min(share - own, Math.max(most - poolSize(pool), most / table.n - own)) - pool.unwritten.size;
}

export const isLaneFull = ({ pool }: NodeState, tx: Transaction): boolean =>
  ownSize(pool) + pool.unwritten.size >= LANE_LIMITS.own.txs ||
  ownBytes(pool) + encodedTxBytes(tx) > LANE_LIMITS.own.bytes;

const DISK_FULL = reject("storage-full", "got a transaction while the disk is almost full, want room for votes first");

/** Returns the reason why this node refuses all submissions at present, or undefined. */
export const nodeRefusal = (node: NodeState): Rejection | undefined =>
  submitterRefusal(node) ?? (node.storageFull ? DISK_FULL : undefined);

/**
 * Adds a submission to the mempool. The caller must have checked that the transaction is not final. This node does not
 * propose the transaction until {@link confirmStored} has run.
 */
export const addSubmission = (node: NodeState, id: TxId, tx: Transaction, isChange = false): Added =>
  logRefusal(node, id, isChange) ?? submitToPool(node.pool, id, tx);

/**
 * Builds the write that stores these submissions.
 *
 * The write normally includes duplicates. The node may respond only once a transaction is durable, and the first write
 * may still be in progress.
 *
 * On a table with a deduplication window, the write omits duplicates that are already stored. The node deletes a stored
 * transaction when it becomes final, or when the node skips ahead. A second write could follow that deletion, and store
 * the transaction as pending again.
 */
export const batchOf = ({ pool, table }: NodeState, taken: readonly Storing[]): WriteBatch => ({
  pool: taken
    .filter(({ id }) => !forgetsOldIds(table.params) || pool.unwritten.has(id))
    .map(({ id }) => ({ id, tx: present(pooledTx(pool, id), "a submission in the mempool") })),
});

const LOG_FULL = reject("log-full", "got a transaction for a log that is full, or will be by what waits already");

const JOINING = reject("pool-full", "got a transaction while this node is still downloading the deduplication window");

const SHARE_USED = reject(
  "pool-full",
  "got a transaction for a log that is nearly full, want earlier ones final first",
);

/**
 * Returns a rejection in either of these cases, and otherwise undefined:
 * - This node is still downloading the deduplication window, so it cannot tell whether the transaction is final.
 * - The log could reach its maximum size before the transaction is included.
 */
function logRefusal(node: NodeState, id: TxId, isChange: boolean): Rejection | undefined {
  const { pool, log, table } = node;
  if (!hasWindow(node)) return JOINING;
  if (isChange) return log.range.size < table.params.maxLogSize ? undefined : LOG_FULL;
  if (pool.laneOf.has(id)) return isOwn(pool, id) || !isStranded(node, id) ? undefined : LOG_FULL;
  const share = shareOf(node);
  if (share === 0) return LOG_FULL;
  return ownSize(pool) + pool.unwritten.size < share ? undefined : SHARE_USED;
}

/** Runs when the submissions are durable. Forwards them at once, and lets this node propose them. */
export function confirmStored(context: Context, all: readonly TxId[]): void {
  const { node, out } = context;
  // If a transaction became final before this write finished, the store may still list it as pending, so delete it from
  // the store. Otherwise the node could restart after the transaction has left the deduplication window, and would then
  // be unable to tell that the transaction is final (P20).
  const gone = forgetsOldIds(node.table.params) ? all.filter((id) => !node.pool.laneOf.has(id)) : [];
  if (gone.length > 0)
    out.push({ type: "write", batch: { dropFromPool: gone }, vote: null, purpose: { type: "nothing" } });
  const ids = all.filter((id) => confirm(node.pool, id));
  if (ids.length === 0) return;
  forgetExpired(node, ids);
  node.mempool.outbox = node.mempool.outbox.concat(ids);
  trace(context, { type: "pooled", ids, own: true });
  onFlush(context);
  poolChanged(context);
}

/**
 * Removes the submissions that could not be stored because the disk is full. The node refuses all later submissions
 * until the disk has space again.
 */
export function dropUnstored(context: Context, taken: readonly Storing[]): void {
  const { node } = context;
  node.storageFull = true;
  for (const { id } of taken) withdraw(node.pool, id);
  feed(context, { type: "pool", waiting: proposable(node) });
}

export function poolChanged(context: Context): void {
  const { node } = context;
  const waiting = proposable(node);
  // Notify the consensus core only when the mempool changes between empty and non-empty. The core does not need the
  // exact count, which can change thousands of times per second.
  if (waiting > 0 !== node.core.poolWaiting > 0) feed(context, { type: "pool", waiting });
}

/**
 * Sends a peer the requested transactions that this node has in memory, up to a size limit. Skips transactions that may
 * already be on their way to the peer. The peer gets any remaining transactions from other peers or through sync.
 *
 * S40: only validators, and observers that forward for this node, get transactions from the mempool. Other observers
 * get only the transactions of a proposed or final block. Each pending transaction is sent with the ID of the one
 * before it, so an observer could otherwise use one ID to fetch all earlier pending transactions.
 */
export function onWant(context: Context, from: PeerId, ids: readonly TxId[]): void {
  const { node } = context;
  const final = new Map(node.finalized.last?.txIds.map((id, i) => [id, node.finalized.last?.body[i]]));
  const bodies = new Map<TxId, Transaction>();
  const { sent, seat = null } = node.peers.get(from) ?? {};
  const getsPending = seat !== null || towardsSeats(context).includes(from);
  const hasRoundFailed = roundInEra(node.core.current.round) > node.core.current.leaderless;
  let bytes = 0;
  for (const id of new Set(ids)) {
    const tx = (getsPending ? pooledTx(node.pool, id) : undefined) ?? bodyIn(node.blocks.assembly, id) ?? final.get(id);
    const isNews = (named: TxId | null | undefined) => ![named, undefined].includes(predecessorToSend(node.pool, id));
    if (tx === undefined) continue;
    // An urgent request can get a second copy while the first may still be in transit. A validator treats a request as
    // urgent if a proposed block lists the transaction. A large transaction becomes urgent only after a round has
    // failed at this height, because a needless large copy would delay the next round.
    const isWorthIt = hasRoundFailed || encodedTxBytes(tx) <= PUSHED_TX_BYTES_MAX;
    const isUrgent = isWorthIt && node.core.seat !== null && bodyIn(node.blocks.assembly, id) !== undefined;
    if (sent !== undefined && !takeRequest(sent, id, context.now.monotonicMs, isNews, isUrgent)) continue;
    bytes += encodedTxBytes(tx);
    if (bytes > RESPONSE_BYTES_MAX) break;
    bodies.set(id, tx);
  }
  // An observer has already announced its own transactions to its validators. It therefore sets the flag `toAll`, which
  // tells the requester not to forward them. The validators that it has chosen as `forwarders` get no flag.
  const to = node.core.seat === null ? towardsSeats(context) : [];
  const isAnnounced = to.includes(from) && [...bodies.keys()].every((id) => isOwn(node.pool, id));
  const forwarders = spreadersAmong(context, to) ?? forwardersAmong(node, to);
  sendBodies(context, [from], bodies, isAnnounced && !forwarders.includes(from));
}

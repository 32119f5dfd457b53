/**
 * P19: adds clients' submissions to the mempool in submission order. A submission is accepted once it is stored durably
 * on this node. spreading.ts forwards it, and arrivals.ts handles transactions from peers.
 */

import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { TxId } from "@/lib/protocol/chain/ids";
import { PARAM_RANGES } from "@/lib/protocol/chain/params";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { submissionFault } from "@/lib/protocol/chain/reserved";
import { encodedTxBytes, type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { bodyIn } from "@/lib/protocol/gossip/assembly";
import { confirm, isOwn, ownSize, pooledTx, submitToPool, withdraw } from "@/lib/protocol/mempool/pool";
import { type Context, feed, trace } from "@/lib/validator/machine/state/context";
import type { RequestId } from "@/lib/validator/machine/state/effect";
import { hasWindow } from "@/lib/validator/machine/state/joinState";
import { isStranded, shareOf } from "@/lib/validator/machine/state/logRoom";
import { type NodeState, proposable } from "@/lib/validator/machine/state/state";
import type { TxPlace } from "@/lib/validator/records/blocks";
import { scheduleFlush, sendBodies } from "./spreading";
import { submitterRefusal } from "./submitters";
import { forgetExpired, isInStoredWindow, isStale, withinWindow } from "./window";

/**
 * The maximum size of a response to a `want` message, equal to the largest possible block. Without a limit, a small
 * request could cause hundreds of megabytes of traffic (P23).
 */
const RESPONSE_BYTES_MAX = PARAM_RANGES.maxBlockBytes[1];

/**
 * A placeholder request ID for the validator set changes that this node submits itself, where no client awaits a
 * response. Unlike client submissions, these changes are still accepted when the chain is close to its transaction
 * limit.
 */
export const NO_REQUEST = -1;

export function onSubmit(context: Context, request: RequestId, tx: Transaction, retryFrom?: number): void {
  const { node, out } = context;
  const { tip } = node.core;
  const fault =
    submitterRefusal(node) ??
    submissionFault(tx, node.table.params) ??
    (node.storageFull
      ? reject("storage-full", "got a transaction while the disk is almost full, want room for votes first")
      : undefined);
  if (fault !== undefined) return answer(context, request, null, fault);
  const id = txIdOf(node.table.networkId, tx);
  node.submitting.set(request, { id, tx, retryFrom, isLookedUp: false, oldIndex: -1, isFinal: false });
  out.push({ type: "lookUp", ids: [id], purpose: { type: "submit", request, tip: tip.height } });
}

/**
 * Handles the result of looking up a submission in the log. Lookups can finish out of order, so each submission waits
 * until the lookups of all earlier submissions have finished.
 */
export function onSubmitLookedUp(context: Context, request: RequestId, place: TxPlace | null): void {
  const { submitting } = context.node;
  const submission = present(submitting.get(request), "a submission that was looked up");
  submission.isLookedUp = true;
  if (withinWindow(context.node, [place])[0] !== null) submission.isFinal = true;
  else if (place !== null) submission.oldIndex = place.index;
  answerSubmissions(context);
}

/** Accepts or answers the submissions that have been looked up, in order, unless the node still holds them (hold.ts). */
export function answerSubmissions(context: Context): void {
  const { submitting, holdUntilMs } = context.node;
  if (holdUntilMs !== null) return;
  for (const [next, { id, tx, retryFrom, isLookedUp, oldIndex, isFinal }] of submitting) {
    // A store ignores a submission that is final within the store's own window, so the store must catch up first.
    if (!isLookedUp || (!isFinal && isInStoredWindow(context.node, oldIndex))) return;
    submitting.delete(next);
    if (isFinal) context.out.push({ type: "respond", request: next, response: { ok: true, id, duplicate: true } });
    else if (isLateRetry(context.node, id, retryFrom)) answer(context, next, id, LATE_RETRY);
    else storeSubmission(context, next, id, tx);
  }
}

/** True if the first attempt of a retried submission may have become final below the window. */
const isLateRetry = (node: NodeState, id: TxId, retryFrom: number | undefined): boolean =>
  retryFrom !== undefined && !node.pool.laneOf.has(id) && isStale(node, retryFrom);

const LATE_RETRY = reject(
  "expired",
  "got a retry whose first attempt may be final below the deduplication window, want it looked up in an archive",
);

/**
 * Marks queued submissions as already final if their transaction IDs are among the newly finalized `ids`. A lookup in
 * progress is not enough, because the IDs may have left the window by the time that it finishes.
 */
export function settleSubmissions({ submitting }: NodeState, ids: readonly TxId[]): void {
  if (submitting.size === 0) return;
  const final = new Set(ids);
  for (const submission of submitting.values()) submission.isFinal ||= final.has(submission.id);
}

/**
 * Adds a submitted transaction to the mempool and writes it to disk. The caller has checked that the transaction is not
 * already finalized. The client gets its response once the write is durable.
 */
export function storeSubmission(context: Context, request: RequestId, id: TxId, tx: Transaction): void {
  const { node, out } = context;
  // The node may have lost its seat during the lookup.
  const refusal = request === NO_REQUEST ? undefined : submitterRefusal(node);
  const added = refusal ?? logRefusal(node, request, id) ?? submitToPool(node.pool, id, tx);
  if (typeof added === "object") return answer(context, request, id, added);
  // Write the transaction even if the mempool already holds it. The client's response must wait until the transaction
  // is on disk, and the write for the earlier submission may not have finished. If that write has finished and the log
  // has a window, write nothing: a block or an anchor can overtake this write, which would then store the entry again.
  const isStored = node.table.params.dedupWindow !== undefined && !node.pool.unwritten.has(id);
  out.push({
    type: "write",
    batch: { pool: isStored ? [] : [{ id, tx }] },
    vote: null,
    purpose: { type: "submitted", request, id, duplicate: added === "duplicate" },
  });
}

const LOG_FULL = reject("log-full", "got a transaction for a log that is full, or will be by what waits already");

const JOINING = reject("pool-full", "got a transaction while this node is still downloading the deduplication window");

const SHARE_USED = reject(
  "pool-full",
  "got a transaction for a log that is nearly full, want earlier ones final first",
);

/**
 * Returns a rejection if the chain could reach its maximum number of transactions before this transaction is included,
 * or if this node cannot yet tell whether the transaction is final; otherwise undefined.
 */
function logRefusal(node: NodeState, request: RequestId, id: TxId): Rejection | undefined {
  const { pool, log, table } = node;
  if (!hasWindow(node)) return JOINING;
  if (request === NO_REQUEST) return log.range.size < table.params.maxLogSize ? undefined : LOG_FULL;
  if (pool.laneOf.has(id)) return isOwn(pool, id) || !isStranded(node, id) ? undefined : LOG_FULL;
  const share = shareOf(node);
  if (share === 0) return LOG_FULL;
  return ownSize(pool) + pool.unwritten.size < share ? undefined : SHARE_USED;
}

export function onSubmitted(context: Context, request: RequestId, id: TxId, duplicate: boolean): void {
  const { node, out } = context;
  out.push({ type: "respond", request, response: { ok: true, id, duplicate } });
  // The transaction became final before this write finished, so the store may have missed the reason to remove it. After
  // the window has passed, a restart could no longer find out that the transaction is final (P20).
  if (!node.pool.laneOf.has(id) && node.table.params.dedupWindow !== undefined)
    out.push({ type: "write", batch: { dropFromPool: [id] }, vote: null, purpose: { type: "nothing" } });
  if (!confirm(node.pool, id)) return;
  forgetExpired(node, [id]);
  node.outbox.push(id);
  scheduleFlush(context, 0);
  trace(context, { type: "pooled", ids: [id], own: true });
  poolChanged(context);
}

/**
 * Handles a write that failed because the disk is full. Rejects this submission, and all later submissions until the
 * disk has space again.
 */
export function onSubmissionNotWritten(context: Context, request: RequestId, id: TxId): void {
  const { node } = context;
  node.storageFull = true;
  withdraw(node.pool, id);
  answer(context, request, id, reject("storage-full", "got a transaction for a disk that is full"));
  feed(context, { type: "pool", waiting: proposable(node) });
}

const answer = ({ out }: Context, request: RequestId, id: TxId | null, rejection: Rejection): void => {
  out.push({ type: "respond", request, response: { ok: false, id, rejection } });
};

export function poolChanged(context: Context): void {
  const { node } = context;
  const waiting = proposable(node);
  // Notify the consensus core only when the mempool changes between empty and non-empty. The core does not need the
  // exact count, which can change thousands of times per second.
  if (waiting > 0 !== node.core.poolWaiting > 0) feed(context, { type: "pool", waiting });
}

/**
 * Sends a peer the requested transactions that this node has in memory, up to a size limit. The peer gets any remaining
 * transactions from other peers or through sync.
 */
export function onWant(context: Context, from: PeerId, ids: readonly TxId[]): void {
  const { node } = context;
  const final = new Map(node.lastFinal?.txIds.map((id, i) => [id, node.lastFinal?.body[i]]));
  const bodies = new Map<TxId, Transaction>();
  let bytes = 0;
  for (const id of new Set(ids)) {
    const tx = pooledTx(node.pool, id) ?? bodyIn(node.assembly, id) ?? final.get(id);
    if (tx === undefined) continue;
    bytes += encodedTxBytes(tx);
    if (bytes > RESPONSE_BYTES_MAX) break;
    bodies.set(id, tx);
  }
  sendBodies(context, [from], bodies);
}

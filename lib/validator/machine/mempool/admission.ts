/**
 * P19: the admission queue, the only place where a submitted transaction waits for the mempool. When a request arrives,
 * the node looks up its transactions in the log, to learn which are already final. Whenever no store write is in
 * progress, the clients take turns moving one transaction each into the mempool, until the mempool has no more room.
 * The node stores the moved transactions in one write. When that write is durable, the node forwards the transactions
 * and responds to their requests.
 */

import { present } from "@/lib/base/assert";
import { fromHex } from "@/lib/base/bytes";
import type { TxId } from "@/lib/protocol/chain/ids";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { validateSubmission } from "@/lib/protocol/chain/reserved";
import { type ApprovedChange, changeIn, changeTransaction } from "@/lib/protocol/chain/seatChange";
import { encodedTxBytes, type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { isOwn, LANE_LIMITS, ownBytes, pooledTx } from "@/lib/protocol/mempool/pool";
import { envelopeQuota } from "@/lib/validator/machine/sealing/rules/envelopeQuota";
import type { Entry, Request, RequestId, SubmitResponse } from "@/lib/validator/machine/state/admissionState";
import type { Context } from "@/lib/validator/machine/state/context";
import type { LookUpPurpose, NodeInput, Storing, Submitted } from "@/lib/validator/machine/state/effect";
import { delayNextWrite } from "@/lib/validator/machine/state/pacing";
import { isTurnedAway } from "@/lib/validator/machine/state/readers";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { withUnstored } from "@/lib/validator/machine/state/unstored";
import type { TxPlace } from "@/lib/validator/records/blocks";
import { addSubmission, batchOf, confirmStored, dropUnstored, isLaneFull, nodeRefusal, roomFor } from "./transactions";
import { expireReserved, isInStoredWindow, isStale, withinWindow } from "./window";

/**
 * How long submissions wait while the local lane (the mempool's queue for this node's own clients) is full. If no block
 * frees room in this time, the node assumes that the table has stalled, and refuses the waiting submissions.
 */
const FULL_WAIT_MS = 15_000;
/**
 * P23: the limits on what this node's own user may have in the admission queue. They equal the capacity of the
 * mempool's local lane. A gateway's clients are exempt, because the gateway already limits the memory for their
 * requests.
 */
const { txs: TXS_MAX, bytes: BYTES_MAX } = LANE_LIMITS.own;
/** The request ID for a validator set change that this node submits itself. No client awaits the response. */
const NO_REQUEST = -1;

const BUSY = reject(
  "pool-full",
  `got a transaction while others wait for a response, want fewer than ${TXS_MAX} and ${BYTES_MAX} bytes of them`,
);
const FULL = reject(
  "pool-full",
  `got a transaction while the mempool is full, want fewer than ${TXS_MAX} and ${BYTES_MAX} bytes pending`,
);
const NO_ROOM = reject("pool-full", "the mempool stayed full for the whole waiting time; submit the transaction again");
const LATE_RETRY = reject(
  "expired",
  "got a retry whose first attempt may be final below the deduplication window, want it looked up in an archive",
);
const NOT_WRITTEN = reject("storage-full", "got a transaction for a disk that is full");

export function onSubmit(context: Context, input: Extract<NodeInput, { type: "submit" }>): void {
  const { node, out } = context;
  const { request, txs, client = null, retryFrom = null } = input;
  const { admission, table } = node;
  const { own } = admission;
  const bytes = txs.reduce((sum, tx) => sum + encodedTxBytes(tx), 0);
  const isBusy = own.txs + txs.length > TXS_MAX || own.bytes + bytes + ownBytes(node.pool) > 2 * BYTES_MAX;
  let refusal = client === null && isBusy ? BUSY : undefined;
  const quota = client === null ? null : envelopeQuota(node, request, client);
  const ofNode = nodeRefusal(node);
  const entries: Entry[] = [];
  const responses = txs.map((tx, at): SubmitResponse | null => {
    const error = refusal ?? validateSubmission(tx, table.params) ?? ofNode;
    if (error !== undefined) return { ok: false, id: null, rejection: error };
    const id = txIdOf(table.networkId, tx);
    // If a sealed transaction exceeds the client's quota, refuse the rest of the request too. Otherwise the later
    // transactions would be ordered before the refused one.
    refusal = quota?.(id, tx);
    if (refusal !== undefined) return { ok: false, id: null, rejection: refusal };
    entries.push({ at, id, tx, oldIndex: -1, isFinal: false });
    return null;
  });
  if (entries.length === 0) return void out.push({ type: "respond", request, responses: responses.filter(isGiven) });
  const progress = { next: 0, open: entries.length, isLookedUp: false, isCovered: false };
  admission.requests.set(request, { client, bytes, retryFrom, entries, responses, ...progress });
  const queue = admission.turns.get(client) ?? [];
  if (queue.push(request) === 1) admission.turns.set(client, queue);
  if (client === null) [own.txs, own.bytes] = [own.txs + txs.length, own.bytes + bytes];
  admission.lookUps++;
  lookUp(context, request, entries);
}

function lookUp({ node, out }: Context, request: RequestId, entries: readonly Entry[]): void {
  const ids = entries.map(({ id }) => id);
  // Some final blocks may not be stored yet, so the store's lookup can miss them. Search those blocks in memory now,
  // because the node may no longer have them in memory when a slow lookup ends.
  notePlaces(node, entries, withUnstored(node.finalized.unstored, ids, Array(ids.length).fill(null)));
  out.push({ type: "lookUp", ids, purpose: { type: "submit", request, tip: node.core.tip.height } });
}

/**
 * Handles the store's report of which of a request's transactions are already final.
 *
 * Repeats the lookup only if sync has skipped blocks in the meantime (`skippedTo`). The lookup can also miss other new
 * blocks, but {@link settleSubmissions} marks the transactions of those blocks as final. On a slow store, repeating the
 * lookup after every new block would never end.
 */
export function onSubmitLookedUp(
  context: Context,
  { request: id, tip }: Extract<LookUpPurpose, { type: "submit" }>,
  places: readonly (TxPlace | null)[],
): void {
  const { node } = context;
  const { admission } = node;
  const request = admission.requests.get(id);
  if (request !== undefined && tip < admission.skippedTo) return lookUp(context, id, request.entries);
  admission.lookUps--;
  admission.awaited = admission.awaited > 0 ? admission.awaited - 1 : admission.lookUps;
  if (request === undefined) return;
  request.isLookedUp = true;
  request.isCovered = request.retryFrom === null || !isStale(node, request.retryFrom);
  notePlaces(node, request.entries, places);
  // If each of the request's transactions is final or already stored in the mempool's local lane, respond at once. The
  // request adds nothing to the mempool, so it need not wait for room or for its turn.
  if (request.entries.every(({ id, isFinal }) => isFinal || (isOwn(node.pool, id) && !node.pool.unwritten.has(id))))
    for (const entry of removeRest(node, id))
      respond(context, id, entry.at, { ok: true, id: entry.id, duplicate: true });
}

function notePlaces(node: NodeState, entries: readonly Entry[], places: readonly (TxPlace | null)[]): void {
  const inWindow = withinWindow(node, places);
  entries.forEach((entry, i) => {
    if (inWindow[i]) entry.isFinal = true;
    else entry.oldIndex = Math.max(entry.oldIndex, places[i]?.index ?? -1);
  });
}

/**
 * Sets `isFinal` on the waiting submissions that a new block has made final. When a submission arrives, the node asks
 * the store whether it is already final. This function keeps that result current while the submission waits.
 */
export function settleSubmissions({ admission }: NodeState, ids: readonly TxId[]): void {
  if (admission.turns.size === 0 || ids.length === 0) return;
  const final = new Set(ids);
  for (const { entries } of admission.requests.values())
    for (const entry of entries) entry.isFinal ||= final.has(entry.id);
}

/**
 * Marks a request as withdrawn, because its client has disconnected or the request has timed out. The admission queue
 * refuses a withdrawn request as soon as the request would have to wait for room in the mempool.
 */
export function onWithdraw({ node: { admission } }: Context, request: RequestId): void {
  if (admission.requests.has(request)) admission.withdrawn.add(request);
}

/**
 * Moves waiting submissions into the mempool. Runs after every input, because many events can unblock the queue: a
 * block, a lookup, a write, or the end of the startup delay (hold.ts).
 */
export function admitWaiting(context: Context): void {
  const { node, now } = context;
  const { admission } = node;
  if (admission.turns.size > 0 && node.mempool.holdUntilMs === null && admission.writes + admission.awaited === 0) {
    const dueMs = admission.nextWriteMs ?? now.monotonicMs;
    if (now.monotonicMs >= dueMs) write(context, takeTurns(context));
    else if (!isBlocked(node)) wakeAt(context, dueMs);
  }
  if (admission.turns.size > 0 && isBlocked(node)) {
    for (const request of admission.withdrawn) refuseRest(context, request, NO_ROOM);
    admission.withdrawn.clear();
    watchFullLane(context);
  }
  if (admission.turns.size === 0) admission.fullSinceMs = null;
}

/**
 * Moves waiting transactions into the mempool while there is room, and returns the moved transactions. The clients are
 * served round-robin, one transaction at a time. If a client's next transaction cannot be moved yet, the client keeps
 * its place in line.
 */
function takeTurns(context: Context): Storing[] {
  const { node } = context;
  const { requests, turns } = node.admission;
  const taken: Storing[] = [];
  let room = roomFor(node);
  for (const [client, queue] of turns) {
    const id = present(queue[0], "a request of a client that waits");
    const request = present(requests.get(id), "a request that waits");
    const entry = present(request.entries[request.next], "a transaction that waits");
    // Skip this client for now in either of these cases:
    // - The store has not yet reported which of the request's transactions are final.
    // - The store would still ignore the transaction as a duplicate, because the store's deduplication window lags
    //   behind the node's. The transaction's earlier copy has already left the node's window, so `isFinal` is false.
    if (!request.isLookedUp || (!entry.isFinal && isInStoredWindow(node, entry.oldIndex))) continue;
    // Stop at the first transaction that does not fit. It could wait forever if smaller transactions went ahead.
    if (room <= 0 || isLaneFull(node, entry.tx)) break;
    turns.delete(client);
    if (++request.next === request.entries.length) queue.shift();
    if (queue.length > 0) turns.set(client, queue);
    const storing = take(context, id, request, entry);
    if (storing === null) continue;
    taken.push(storing);
    room--;
  }
  return taken;
}

/** Adds a transaction to the mempool. If the transaction is final or refused, responds instead and returns null. */
function take(context: Context, request: RequestId, { retryFrom, isCovered }: Request, entry: Entry): Storing | null {
  const { node } = context;
  const { at, id, tx, isFinal } = entry;
  // Refuse a retry that comes too late. When a client retries a submission that got no response, `retryFrom` is the log
  // size before the first attempt. If the deduplication window has moved past that position, the first attempt may be
  // final although the lookup did not find it.
  const isLate = !isCovered && retryFrom !== null && !node.pool.laneOf.has(id) && isStale(node, retryFrom);
  // P40: validate the transaction again. While it waited, an amendment may have enabled sealed transactions, which
  // reserves a namespace for the validators.
  const refusal = isLate ? LATE_RETRY : (nodeRefusal(node) ?? validateSubmission(tx, node.table.params));
  const added = isFinal ? null : (refusal ?? addSubmission(node, id, tx));
  if (typeof added === "string") return { request, at, id, duplicate: added === "duplicate" };
  if (added === null) respond(context, request, at, { ok: true, id, duplicate: true });
  else respond(context, request, at, { ok: false, id, rejection: added });
  if (added?.code === "pool-full") refuseRest(context, request, added);
  return null;
}

/**
 * Submits a validator set change as a transaction of this node, and returns the transaction's ID.
 *
 * The salt comes from the newest block's ID, so a later attempt normally gets a new transaction ID. The node needs a
 * later attempt if the change becomes final without effect. A change takes effect only as a block's first transaction.
 * @param saltBytes the length of the salt. If the table's `submitters` rule excludes this node, its peers accept a salt
 * of at most one byte (P19).
 */
export function submitChange({ node, out }: Context, approved: ApprovedChange, saltBytes = 1): TxId {
  const { tip } = node.core;
  const tx = changeTransaction(approved, fromHex(tip.id).slice(0, saltBytes));
  const id = txIdOf(node.table.networkId, tx);
  node.admission.changes.add(id);
  out.push({ type: "lookUp", ids: [id], purpose: { type: "change", tx, tip: tip.height } });
  return id;
}

export const isChangePending = ({ admission, pool }: NodeState, id: TxId | null): boolean =>
  id !== null && (admission.changes.has(id) || pooledTx(pool, id) !== undefined);

/**
 * Adds this node's own validator set change to the mempool, unless the change is already final. Another node may have
 * put a copy of the change into a block. A final transaction in the mempool would make every proposal of this validator
 * invalid.
 *
 * A change bypasses the admission queue, and is accepted even if the log is too full for other transactions (P29).
 */
export function onChangeLookedUp(context: Context, id: TxId, tx: Transaction, isFinal: boolean): void {
  const { node } = context;
  node.admission.changes.delete(id);
  if (isFinal || changeIn(tx)?.change.before !== node.table.setHash) return;
  const added = addSubmission(context.node, id, tx, true);
  if (typeof added === "string") write(context, [{ request: NO_REQUEST, at: 0, id, duplicate: added === "duplicate" }]);
  else respond(context, NO_REQUEST, 0, { ok: false, id, rejection: added });
}

function write({ node, now, out }: Context, taken: readonly Storing[]): void {
  if (taken.length === 0) return;
  const { admission } = node;
  admission.writes++;
  const txs = taken.map(({ id }) => present(pooledTx(node.pool, id), "a submission in the mempool"));
  delayNextWrite(node, txs, now.monotonicMs);
  admission.fullSinceMs = null;
  out.push({ type: "write", batch: batchOf(node, taken), vote: null, purpose: { type: "submitted", taken } });
}

export function onSubmitted(context: Context, { taken }: Submitted): void {
  context.node.admission.writes--;
  const ids = taken.map(({ id }) => id);
  confirmStored(context, ids);
  for (const { request, at, id, duplicate } of taken) respond(context, request, at, { ok: true, id, duplicate });
  if (context.node.table.isAmended) expireReserved(context, ids);
}

export function onNotWritten(context: Context, { taken }: Submitted): void {
  context.node.admission.writes--;
  dropUnstored(context, taken);
  for (const { request, at, id } of taken) respond(context, request, at, { ok: false, id, rejection: NOT_WRITTEN });
}

/**
 * True if the admission queue is blocked: either the mempool has no room, or the node has just started and still defers
 * all submissions (hold.ts). Waiting for a store lookup or a write does not count as blocked.
 */
const isBlocked = (node: NodeState): boolean =>
  node.mempool.holdUntilMs !== null || roomFor(node) <= 0 || isNextTooLarge(node);

function isNextTooLarge(node: NodeState): boolean {
  const { turns, requests } = node.admission;
  const request = requests.get(turns.values().next().value?.[0] ?? NO_REQUEST);
  const next = request?.entries[request.next];
  return next !== undefined && isLaneFull(node, next.tx);
}

/**
 * Refuses all waiting submissions if the mempool's lane for this node's clients has been full for `FULL_WAIT_MS`.
 * Refusing them together keeps a later submission from overtaking a refused one.
 */
function watchFullLane(context: Context): void {
  const { node, now } = context;
  const { admission } = node;
  // P42: a node that may not read gets no blocks, so its mempool never gets room again.
  const isFull = isNextTooLarge(node) || (isTurnedAway(node) && roomFor(node) <= 0);
  admission.fullSinceMs = isFull ? (admission.fullSinceMs ?? now.monotonicMs) : null;
  if (admission.fullSinceMs === null) return;
  const dueMs = admission.fullSinceMs + FULL_WAIT_MS;
  if (now.monotonicMs < dueMs) return wakeAt(context, dueMs);
  for (const request of [...admission.turns.values()].flat()) refuseRest(context, request, FULL);
}

function wakeAt({ node: { admission }, now, out }: Context, dueMs: number): void {
  if (admission.wakeMs !== null && admission.wakeMs <= dueMs) return;
  admission.wakeMs = dueMs;
  out.push({ type: "schedule", timer: { type: "admission" }, delayMs: Math.ceil(dueMs - now.monotonicMs) });
}

/** Refuses the transactions of a request that are still waiting. */
function refuseRest(context: Context, id: RequestId, rejection: Rejection): void {
  for (const { at } of removeRest(context.node, id)) respond(context, id, at, { ok: false, id: null, rejection });
}

/** Removes a request from the queue, and returns its transactions that were still waiting. */
function removeRest({ admission: { requests, turns } }: NodeState, id: RequestId): readonly Entry[] {
  const request = requests.get(id);
  if (request === undefined || request.next === request.entries.length) return [];
  const queue = present(turns.get(request.client), "the queue of a request that waits");
  queue.splice(queue.indexOf(id), 1);
  if (queue.length === 0) turns.delete(request.client);
  const rest = request.entries.slice(request.next);
  request.next = request.entries.length;
  return rest;
}

/**
 * Records the response for one transaction of a request. Responds to the request once all its transactions have a
 * response.
 */
function respond({ node: { admission }, out }: Context, id: RequestId, at: number, response: SubmitResponse): void {
  if (id === NO_REQUEST) return void out.push({ type: "respond", request: id, responses: [response] });
  const request = present(admission.requests.get(id), "a request without a response");
  request.responses[at] = response;
  if (--request.open > 0) return;
  const { own } = admission;
  admission.requests.delete(id);
  admission.withdrawn.delete(id);
  if (request.client === null) [own.txs, own.bytes] = [own.txs - request.responses.length, own.bytes - request.bytes];
  out.push({ type: "respond", request: id, responses: request.responses.filter(isGiven) });
}

const isGiven = (response: SubmitResponse | null): response is SubmitResponse => response !== null;

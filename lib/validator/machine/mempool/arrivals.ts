/**
 * P19: adds transactions from peers to the mempool, which has one queue (lane) for each sender. To preserve submission
 * order, a transaction may name a predecessor: the previous transaction that was submitted to the same node. A
 * transaction enters its sender's lane only after the same peer has delivered the predecessor to that lane. Until then,
 * the transaction is "held" in a buffer (lib/protocol/mempool/early.ts). To find out whether a transaction or its
 * predecessor is already final, this node first looks up the two IDs in the log.
 */

import type { PeerId } from "@/lib/base/peer";
import { takeToken } from "@/lib/base/tokenBucket";
import { isAmendable } from "@/lib/protocol/chain/features";
import type { TxId } from "@/lib/protocol/chain/ids";
import { reject } from "@/lib/protocol/chain/rejection";
import { isReserved } from "@/lib/protocol/chain/reserved";
import { encodedTxBytes, type Transaction, txIdOf, validateTransaction } from "@/lib/protocol/chain/transaction";
import { bodyIn } from "@/lib/protocol/gossip/assembly";
import { forgetAnnounced, got, noteDelivery, noteStream, want } from "@/lib/protocol/gossip/fetcher";
import {
  awaitedBy,
  isHeld,
  mayFollow,
  noteGap,
  offer,
  offerFinal,
  release,
  takeGaps,
  takeOrphans,
} from "@/lib/protocol/mempool/early";
import { laneOf, roomIn } from "@/lib/protocol/mempool/pool";
import { IDS_PER_MESSAGE_MAX } from "@/lib/protocol/wire/limits";
import type { TransactionsMessage } from "@/lib/protocol/wire/message";
import { supplyBody } from "@/lib/validator/machine/blocks/blocks";
import {
  type Candidate,
  candidateOf,
  onForgedAnswer,
  takeAnswer,
} from "@/lib/validator/machine/sealing/rules/peerAnswers";
import { type Context, feed, sendTo, trace } from "@/lib/validator/machine/state/context";
import type { Delivery } from "@/lib/validator/machine/state/effect";
import { hasWindow } from "@/lib/validator/machine/state/joinState";
import { LOOK_UPS_PER_PEER_MAX, type NodeState } from "@/lib/validator/machine/state/state";
import { mayDeliver } from "@/lib/validator/machine/state/submitters";
import type { TxPlace } from "@/lib/validator/records/blocks";
import { scheduleForward } from "./spreading";
import { isChangePooled, isNewChange } from "./submitters";
import { poolChanged } from "./transactions";
import { isStale } from "./window";

/**
 * Handles transactions from a peer. Each transaction is added to any incomplete block that lists it. The transaction
 * then enters the mempool, unless it is already final, or the message is so old that this node cannot tell whether the
 * transaction is final (window.ts).
 */
export function onTransactions(context: Context, from: PeerId, message: TransactionsMessage): void {
  const { node, out } = context;
  const { pendingAt = 0, toAll } = message;
  if (toAll && node.core.peers.get(from)?.linkedAt !== node.core.current.height)
    feed(context, { type: "linked", peer: from });
  const isAllowed = mayDeliver(node, node.peers.get(from));
  const lane = laneOf(node.peers.get(from));
  const namesOrder = isAllowed && message.after !== undefined && node.peers.has(from) && !isStale(node, pendingAt);
  const txs: Transaction[] = [];
  const ids: TxId[] = [];
  const after: (TxId | null)[] = [];
  let previous: TxId | null = null;
  let wasWanted = false;
  const answers: Candidate[] = [];
  for (let i = 0; i < message.txs.length; i++) {
    const tx = message.txs[i] as Transaction;
    if (validateTransaction(tx, node.table.params) !== undefined) {
      const rejection = reject("oversize", "got a transaction larger than the genesis allows");
      // P40: blame the sender only if the size limit cannot change. If the table allows amendments, the sender may be
      // ahead of this node, and may already have applied an amendment that raises the limit.
      if (!isAmendable(node.table.params)) out.push({ type: "blame", peer: from, rejection });
      return;
    }
    const id = txIdOf(node.table.networkId, tx);
    // `claimed` is the predecessor that the peer names. "none" means that no predecessor is pending. "unknown" means
    // that the peer cannot name a predecessor, for example because it only relays the transaction from a proposed
    // block. If the peer may not submit (`submitters`), treat its claim as "none". Never replace "unknown", though,
    // because that value keeps a possibly unverified transaction out of the mempool.
    const claimed = message.after?.[i] ?? "unknown";
    const predecessor = isAllowed || claimed === "unknown" ? claimed : "none";
    const isWanted = node.mempool.wants.byId.has(id);
    if (isWanted && node.peers.has(from)) noteDelivery(node.mempool.wants, from, id, context.now.monotonicMs);
    wasWanted ||= isWanted;
    if (isWanted && endsRequest(node, from, id)) got(node.mempool.wants, id);
    supplyBody(context, id, tx);
    const isNew = !node.pool.laneOf.has(id) && predecessor !== "unknown";
    const named =
      predecessor === "previous" ? previous : predecessor === "none" || predecessor === "unknown" ? null : predecessor;
    const isCopy = !isNew && namesOrder && predecessor !== "unknown";
    const arrival = { id, tx, after: named, isAfterFinal: false };
    if (isReserved(node.table.params, tx)) {
      const candidate = candidateOf(node, from, id, tx);
      if (candidate !== null && isNew && answers.length < ANSWERS_PER_MESSAGE_MAX) answers.push(candidate);
    } else if (isCopy && mayFollow(node.pool, from, lane, arrival)) {
      // The mempool already has this transaction, so the transaction is not final and needs no store lookup.
      offer(node.pool, node.mempool.early, from, lane, arrival);
    } else if (isCopy || (isNew && (isAllowed || isNewChange(context, from, id, tx, pendingAt)))) {
      txs.push(tx);
      ids.push(id);
      after.push(named);
    }
    previous = id;
  }
  if (toAll && namesOrder && noteStream(node.mempool.wants, from, wasWanted, context.now.monotonicMs))
    node.wantsChanged = true;
  if (node.mempool.early.get(from)?.ready.size) {
    releaseEarly(context);
    poolChanged(context);
  }
  if (isStale(node, pendingAt)) return;
  verifyAnswers(context, from, answers, pendingAt);
  const others = after.filter((id, i): id is TxId => id !== null && id !== ids[i - 1]);
  const asked = [...ids, ...others];
  if (txs.length === 0 || !mayLookUp(node, from, loadOf(asked, txs))) return;
  const tip = node.core.tip.height;
  const purpose = { type: "deliver", from, lane, txs, after, pendingAt, tip, ...(toAll && { toAll }) } as const;
  out.push({ type: "lookUp", ids: asked, purpose });
}

/**
 * The maximum number of answers that this node takes from one message. An answer is a transaction with a validator's
 * decryption shares. All of a validator's answers for one block fit within the limit. This node ignores any further
 * answers, and the sender resends them later.
 */
const ANSWERS_PER_MESSAGE_MAX = 128;

function verifyAnswers({ node, out }: Context, from: PeerId, answers: readonly Candidate[], pendingAt: number): void {
  if (answers.length === 0) return;
  const ids = answers.map(({ id }) => id);
  const txs = answers.map(({ tx }) => tx);
  const signers = answers.map(({ signer }) => signer);
  // P38: for answers (the validators' decryption shares), the limit on a peer's store lookups is doubled. Answers are
  // thus accepted even if the peer's other transactions have used up the normal limit.
  if (!mayLookUp(node, from, loadOf(ids, txs), 2 * LOOK_UPS_PER_PEER_MAX)) return;
  const purpose = { type: "deliver", from, txs, after: [], signers, pendingAt, tip: node.core.tip.height } as const;
  out.push({ type: "verifyAnswers", delivery: { ids, purpose }, checks: answers.map(({ check }) => check) });
}

export function onAnswersVerified(context: Context, { ids, purpose }: Delivery, valid: boolean): void {
  const { node, out } = context;
  if (valid) return void out.push({ type: "lookUp", ids, purpose: { ...purpose, tip: node.core.tip.height } });
  const peer = node.peers.get(purpose.from);
  if (peer !== undefined) peer.lookUps -= loadOf(ids, purpose.txs);
  onForgedAnswer(context, purpose.from);
}

/**
 * Passes validator set changes to {@link onTransactions} again, once their signatures have been checked. These changes
 * come from peers that may not submit ordinary transactions. Each change waits in `peer.change` during the check.
 */
export function deliverChanges(context: Context): void {
  for (const [from, peer] of context.node.peers) {
    if (peer.change === null || context.node.blocks.changes.get(peer.change.id) === "checking") continue;
    const { id, tx, pendingAt } = peer.change;
    peer.change = null;
    if (context.node.blocks.changes.get(id) === "invalid") peer.forgedAtMs = context.now.monotonicMs;
    onTransactions(context, from, { type: "transactions", txs: [tx], after: ["none"], pendingAt });
  }
}

/**
 * True if the node can stop requesting a transaction that this peer has just sent. That holds in three cases:
 * - The node needs the transaction for a proposed block, so any copy is enough.
 * - The transaction is in the mempool.
 * - Every peer that has the transaction has sent it.
 *
 * Otherwise the node keeps asking, because a faulty peer can name a false predecessor to keep its copy out of the
 * mempool.
 */
function endsRequest({ pool, mempool }: NodeState, from: PeerId, id: TxId): boolean {
  const wanted = mempool.wants.byId.get(id);
  if (wanted === undefined) return false;
  if (wanted.needed || pool.laneOf.has(id)) return true;
  return wanted.holders.every((holder) => holder === from || isHeld(mempool.early, holder, id));
}

/**
 * Adds a peer's transactions to the mempool, after the store has reported which of them are already finalized.
 * @param ids the IDs of `txs`, followed by the IDs of their predecessors (the transactions that must come before them)
 */
export function onDelivered(
  context: Context,
  { from, lane: formerLane, txs, after, pendingAt, toAll, signers }: Delivery["purpose"],
  ids: readonly TxId[],
  places: readonly (TxPlace | null)[],
): void {
  const { node } = context;
  const lane = (node.peers.has(from) ? undefined : formerLane) ?? laneOf(node.peers.get(from));
  const final = new Set(ids.filter((_, i) => places[i] !== null));
  const added: TxId[] = [];
  const orphans: TxId[] = [];
  let isFull = false;
  // `isTooOld` is true if the lookup may have missed a final transaction. The lookup covers only the deduplication
  // window. The window may have moved too far since the peer sent the message, or this node may lack part of it.
  const isTooOld = isStale(node, pendingAt) || !hasWindow(node);
  // If the `submitters` rule excludes the peer (`isAllowed` is false), the peer may deliver only validator set changes
  // that are new to the mempool. The loop below repeats that check, because the same change may have entered the
  // mempool under another transaction ID during the lookup.
  const isAllowed = mayDeliver(node, node.peers.get(from));
  for (let i = 0; i < txs.length; i++) {
    const tx = txs[i] as Transaction;
    const id = ids[i] as TxId;
    const signer = signers?.[i];
    if (signer !== undefined && !isTooOld && takeAnswer(node, signer, id, tx, final.has(id))) added.push(id);
    const predecessor = after[i] ?? null;
    const isAfterFinal = predecessor !== null && final.has(predecessor);
    const arrival = { id, tx, after: predecessor, isAfterFinal, toAll };
    if (final.has(id) && signer === undefined && !isTooOld)
      offerFinal(node.pool, node.mempool.early, from, lane, arrival);
    if (final.has(id)) continue;
    // Add the transaction to any proposed block that is waiting for it. Such a proposal may have arrived while the
    // store was being queried.
    if (node.mempool.wants.byId.get(id)?.needed && got(node.mempool.wants, id)) supplyBody(context, id, tx);
    if (signer !== undefined || isTooOld || (!isAllowed && isChangePooled(node, tx))) continue;
    // P40: check the namespace again. During the lookup, an amendment may have enabled sealed transactions, which
    // reserves a namespace for the validators.
    if (isReserved(node.table.params, tx)) continue;
    // If a buffered transaction waits for a predecessor that is already final, request the transaction again at once.
    // The response names its current predecessor. Example: the peer's order is A, B, C, and only B is final. C must
    // then wait for A.
    // If the peer names B a second time, the peer is behind. This node then asks again only after the next block.
    const isNewOrphan = isAfterFinal && awaitedBy(node.mempool.early, from, id) !== predecessor;
    const outcome = offer(node.pool, node.mempool.early, from, lane, arrival);
    if (outcome === "held" && isNewOrphan) orphans.push(id);
    isFull ||= outcome === "full";
    if (outcome === "added") added.push(id);
  }
  // The mempool's queue (lane) for this peer is full, so do not request the peer's other announced transactions.
  if (isFull) forgetAnnounced(node.mempool.wants, from);
  // If the peer has disconnected meanwhile, drop those of its transactions that could not enter the mempool yet.
  if (node.peers.has(from)) requestAgain(context, from, orphans);
  else node.mempool.early.delete(from);
  onPooled(context, from, added, toAll ? [] : added);
  releaseEarly(context);
  poolChanged(context);
}

/**
 * Moves transactions that were waiting for a predecessor into the mempool, if the predecessor has arrived. Call this
 * function after transactions have entered the mempool or have been finalized.
 */
export function releaseEarly(context: Context): void {
  const { pool, peers } = context.node;
  const { early } = context.node.mempool;
  for (const [from, arrivals] of release(pool, early, (peer) => laneOf(peers.get(peer)))) {
    const ids = arrivals.map(({ id }) => id);
    onPooled(
      context,
      from,
      ids,
      ids.filter((_, at) => !arrivals[at]?.toAll),
    );
  }
  for (const from of early.keys()) requestGaps(context, from);
}

/**
 * P23: how often {@link requestGaps} may send a request to one peer. The peer rate-limits all messages from this node,
 * and this rate leaves most of that allowance for other requests.
 */
const GAP_RATE = { burst: 16, perSecond: 4 } as const;

/**
 * Asks a peer for its "gaps". Example: the peer has sent B, and says that A must come first. B stays buffered until
 * this same peer delivers A. If the mempool already has A from another peer, A is a gap.
 *
 * Sends no request if every buffered transaction of the peer is also in the mempool or in a proposed block. Such
 * transactions can become final anyway.
 */
function requestGaps(context: Context, from: PeerId): void {
  const { pool, peers } = context.node;
  const { early } = context.node.mempool;
  const { assembly } = context.node.blocks;
  const [held, peer] = [early.get(from), peers.get(from)];
  if (held === undefined || peer === undefined || held.gaps.size === 0) return;
  if (!takeToken(peer.gapAsks, GAP_RATE, context.now.monotonicMs)) return;
  if ([...held.arrivals.keys()].some((id) => !pool.laneOf.has(id) && bodyIn(assembly, id) === undefined))
    requestAgain(context, from, takeGaps(pool, early, from, laneOf(peer)));
}

/**
 * Requests the orphans from their senders again. Runs after a block has become final.
 *
 * An orphan is a buffered transaction whose predecessor is final. An even earlier transaction may still be pending, and
 * the sender's response then names that transaction as the new predecessor.
 */
export function requestOrphans(context: Context): void {
  for (const [from, ids] of takeOrphans(context.node.mempool.early)) requestAgain(context, from, ids);
}

/**
 * Asks a peer to resend transactions that this node already has. The response names each transaction's current
 * predecessor.
 *
 * Sends at most one message, and drops the IDs that do not fit. An honest peer's orphans always fit, because each queue
 * of its mempool causes at most one orphan.
 */
function requestAgain(context: Context, from: PeerId, ids: readonly TxId[]): void {
  if (ids.length > 0) sendTo(context, [from], { type: "want", ids: ids.slice(0, IDS_PER_MESSAGE_MAX) });
}

/**
 * Handles a peer's transactions that have just entered the mempool: stops requesting them, and schedules their
 * forwarding if needed.
 * @param unspread the subset of `ids` that the peer has not sent to every validator
 */
function onPooled(context: Context, from: PeerId, ids: readonly TxId[], unspread: readonly TxId[]): void {
  const { node } = context;
  if (node.mempool.wants.byId.size > 0) for (const id of ids) got(node.mempool.wants, id);
  // Forward the transactions to the validators only if they came from an observer. A validator broadcasts the
  // transactions that clients submit to it, so the other validators already have those.
  if ((node.peers.get(from)?.seat ?? null) === null) for (const id of unspread) node.mempool.outbox.push(id);
  scheduleForward(context);
  if (ids.length > 0) trace(context, { type: "pooled", ids, own: false });
}

export function onAnnounce(context: Context, from: PeerId, ids: readonly TxId[]): void {
  const { node, out } = context;
  if (!mayDeliver(node, node.peers.get(from)) || !hasWindow(node)) return;
  const announced = new Set(ids);
  // This node may have buffered a transaction B from this peer, because the peer has not yet delivered B's predecessor
  // A. If the peer now announces A, request A even if the mempool has A from another peer, because B waits until this
  // peer delivers A. Repeat any earlier request for A, because that request or its response may have been lost.
  for (const id of announced) noteGap(node.pool, node.mempool.early, from, id);
  requestGaps(context, from);
  // Request a buffered transaction again if the peer no longer announces its predecessor. That predecessor may be final
  // or expired at the peer, and would then never arrive. The response names the current predecessor.
  const isOrphan = (id: TxId): boolean => {
    const awaited = awaitedBy(node.mempool.early, from, id);
    return awaited !== null && !announced.has(awaited) && !isHeld(node.mempool.early, from, awaited);
  };
  const unknown = [...announced].filter(
    (id) => !node.pool.laneOf.has(id) && (!isHeld(node.mempool.early, from, id) || isOrphan(id)),
  );
  if (unknown.length > 0 && mayLookUp(node, from, loadOf(unknown)))
    out.push({ type: "lookUp", ids: unknown, purpose: { type: "announce", from } });
}

/**
 * P23: adds a new store lookup, of weight `load`, to the peer's lookups in progress, and returns true. If the peer has
 * already reached its limit, adds nothing and returns false.
 */
function mayLookUp({ peers }: NodeState, from: PeerId, load: number, max = LOOK_UPS_PER_PEER_MAX): boolean {
  const peer = peers.get(from);
  if (peer === undefined || peer.lookUps >= max) return false;
  peer.lookUps += load;
  return true;
}

/**
 * Returns the weight of a store lookup: 1, plus 1 for every 32 KiB of IDs and transactions held in memory until the
 * lookup finishes. `LOOK_UPS_PER_PEER_MAX` limits the total weight of a peer's pending lookups.
 */
export const loadOf = (ids: readonly TxId[], txs: readonly Transaction[] = []): number =>
  1 + Math.floor(txs.reduce((sum, tx) => sum + encodedTxBytes(tx), 64 * ids.length) / LOOK_UP_BYTES);

const LOOK_UP_BYTES = 32 * 1024;

export function onAnnouncedLookedUp(
  { node }: Context,
  from: PeerId,
  ids: readonly TxId[],
  places: readonly (TxPlace | null)[],
): void {
  const { byId, announced } = node.mempool.wants;
  // Request only as many transactions as fit into the mempool's queue (lane) for this peer. The peer will announce the
  // remaining transactions again.
  let room = roomIn(node.pool, laneOf(node.peers.get(from))) - (announced.get(from) ?? 0);
  for (const [i, id] of ids.entries())
    if (places[i] === null && (byId.has(id) || room-- > 0)) want(node.mempool.wants, id, [from], false);
  node.wantsChanged = true;
}

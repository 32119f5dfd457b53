/**
 * P31: the validator's side of a validator set change (standIn.ts is the newcomer's side). A validator receives
 * newcomers' requests for a seat, and forwards them to its peers. It approves a request in any of these cases:
 * - The seat's current validator is absent.
 * - The seat's current validator is handing the seat to the newcomer.
 * - The operator has offered the seat to the newcomer.
 *
 * An operator can vouch for a newcomer, which declares trust in the newcomer's keys. If the vouch covers the requested
 * seat, the approval carries the flag `vouched` and counts as manual. Otherwise the approval is automatic.
 */

import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { remember } from "@/lib/base/recent";
import { takeToken } from "@/lib/base/tokenBucket";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { ChangeId, PublicKey, Seat } from "@/lib/protocol/chain/ids";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import {
  type Approval,
  changeIdOf,
  type SeatChange,
  type SeatMessage,
  type VouchScope,
  validateChange,
} from "@/lib/protocol/chain/seatChange";
import { VOUCHES_MAX } from "@/lib/protocol/chain/standing";
import { heightsUntilIdle } from "@/lib/protocol/consensus/clock";
import { isOwn, ownIds } from "@/lib/protocol/mempool/pool";
import {
  approvalObstacle,
  type Context,
  leaveIdleMode,
  neighbours,
  seatedPeers,
  sendTo,
  trace,
} from "@/lib/validator/machine/state/context";
import type { SeatingPurpose } from "@/lib/validator/machine/state/effect";
import { isStranded } from "@/lib/validator/machine/state/logRoom";
import {
  isNewApproval,
  motionChangeOf,
  motionChangesOf,
  noteRequests,
  requestsOf,
  scopeAfter,
} from "@/lib/validator/machine/state/requestState";
import {
  ASK_FORWARD_RATE,
  ASK_HEIGHTS_MAX,
  LAG_MAX,
  type SeatRequest,
} from "@/lib/validator/machine/state/seatingState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { isAway, POLL_MS, renewAbsence, silentSince, updateAbsenceWatch, votingSeats } from "./absence";
import { repeatApproval, signApproval } from "./approvals";
import { isAskedBy, keepAsk, keysOf } from "./asks";
import { endReplaced } from "./ending";
import { awaitsHistory } from "./historyHold";
import { askForRemoval, consentedAsk, renewOwnAsk, submitOwn } from "./standIn";

/**
 * The UI shows a validator as absent if it has sent no vote or Status message for this long. The value exceeds one
 * minute because an idle validator sends a message only once a minute.
 */
const AWAY_SHOWN_MS = 90_000;

/** Stores a seat request whose signature has been verified, and forwards it to the other peers if it is new. */
export function onAsk(context: Context, from: PeerId | null, message: Extract<SeatMessage, { type: "ask" }>): void {
  const { node } = context;
  const { asks } = node.bySeat;
  const { change, consent } = message;
  const id = changeIdOf(node.table.networkId, change);
  if (asks.has(id)) return;
  // Keep only the latest request of each newcomer. Forwarded requests can arrive out of order, so the request with the
  // highest expiry height counts as the latest.
  const earlier = [...asks].filter(([, ask]) => isOfSame(ask.change, change));
  // Removal requests are unsigned, so a peer could forge one and pretend to relay it. A stored removal request is
  // therefore replaced only by one that comes directly from the validator being removed.
  const supersedes = (held: SeatChange): boolean => held.type === "remove" || held.until >= change.until;
  const isFirstHand = from === null || isAskedBy(node.peers.get(from), change);
  if (!isFirstHand && earlier.some(([, ask]) => supersedes(ask.change))) return;
  for (const [other] of earlier) asks.delete(other);
  if (earlier.length === 0) inviteAgain(context, change);
  // P23: a request above the rate limit is "quiet": this node stores the request but does not forward it. A newcomer
  // does not depend on forwarding, because the newcomer resends its request to every validator that can approve it.
  const isQuiet = from !== null && !takeToken(node.seating.relayed, ASK_FORWARD_RATE, context.now.monotonicMs);
  keepAsk(node, { id, change, consent, approvals: new Map(), ...(isQuiet && { isQuiet }) });
  if (!isQuiet) {
    sendTo(context, othersThan(context, from), message);
    // Postpone idle mode, because a newcomer must wait several blocks for its approval. `leaveIdleMode` sends a Status
    // to every peer, so skip the call if idle mode is already postponed as far as possible.
    if (node.core.idleFrom < node.core.current.height + heightsUntilIdle(node.table)) leaveIdleMode(context);
  }
  reportStandIns(context);
  reviewAsks(context);
}

const othersThan = (context: Context, from: PeerId | null): PeerId[] =>
  neighbours(context).filter((peer) => peer !== from);

const isOfSame = (a: SeatChange, b: SeatChange): boolean =>
  a.type === "remove" || b.type === "remove"
    ? a.type === b.type && a.seat === b.seat
    : a.newcomer.signingKey === b.newcomer.signingKey;

export function onApproval(context: Context, from: PeerId | null, id: ChangeId, approval: Approval): void {
  const { seating, bySeat } = context.node;
  const [ask, ofMotion] = [bySeat.asks.get(id), motionChangeOf(seating, id)];
  // P41: a motion is an operator's request for an amendment or a removal. This validator sends only its own approval of
  // a motion. It forwards no others, because the motion's supporters are connected to each other.
  if (ofMotion !== undefined && approval.vouched && isNewApproval(ofMotion, approval)) {
    ofMotion.approvals.set(approval.seat, approval);
    if (from === null) repeatApproval(context, ofMotion, seatedPeers(context));
    seating.requests.needsReview ||= ofMotion.approvals.size === context.node.table.q;
  }
  if (ask === undefined || !isNewApproval(ask, approval)) return;
  ask.approvals.set(approval.seat, approval);
  // Do not forward approvals of a quiet request (one that exceeded the rate limit in `onAsk`). `repeatAsks` still sends
  // this validator's own approval.
  if (!ask.isQuiet) sendTo(context, othersThan(context, from), { type: "approval", id, approval });
  reportStandIns(context);
  reviewAsks(context);
  submitOwn(context, ask);
}

/** Approves every pending seat request that now meets the conditions for approval, and schedules the next check. */
export function reviewAsks(context: Context): void {
  const { node, out } = context;
  // This validator tracks absent validators only while it is connected to a quorum. Check that condition again, because
  // a validator set change can alter it even if no link has opened or closed.
  updateAbsenceWatch(node, context.now.monotonicMs);
  for (const ask of node.bySeat.asks.values()) {
    const kind = approvalKindFor(context, ask);
    if (kind === null || node.core.seat === null || awaitsHistory(node, ask)) continue;
    const unsigned = { seat: node.core.seat, vouched: kind === "vouched" };
    if (isNewApproval(ask, unsigned) && !awaitsOwn(node, ask)) signApproval(context, ask, unsigned);
  }
  renewOwnAsk(context);
  renewRemoval(context);
  // If the table replaces absent validators (`awayMs` is set), keep the `seating` timer running even with no pending
  // request. Without the timer, a long time could pass between two inputs, and absence.ts would wrongly conclude that
  // this process had been suspended.
  const isIdle = node.bySeat.asks.size === 0 && !node.table.params.awayMs && requestsOf(node.seating).length === 0;
  if (node.seating.timerScheduled || isIdle) return;
  node.seating.timerScheduled = true;
  out.push({ type: "schedule", timer: { type: "seating" }, delayMs: POLL_MS });
}

/**
 * Resends this validator's own seat request, approvals and invitations. A peer may have missed these messages because
 * the peer connected later, or because it was still using an earlier validator set.
 */
export function repeatAsks(context: Context): void {
  const { seating, bySeat } = context.node;
  const to = neighbours(context);
  for (const ask of bySeat.asks.values()) {
    const { id, change, consent } = ask;
    if (seating.own?.id === id) sendTo(context, to, { type: "ask", change, consent });
    repeatApproval(context, ask, to);
    inviteAgain(context, change);
  }
  for (const open of motionChangesOf(seating)) repeatApproval(context, open, seatedPeers(context));
}

/**
 * P41: sends a new request to remove this validator's seat, if the operator wants to leave without a successor and no
 * valid request exists. A request is lost in a restart, becomes invalid when the validator set changes, and expires at
 * a fixed height.
 */
function renewRemoval(context: Context): void {
  const { node } = context;
  const { seating, table, core } = node;
  if (seating.leaving?.successor !== null || core.seat === null || quorum(table.n - 1) >= table.q) return;
  if (seating.own?.before === table.setHash && seating.own.until > core.tip.height) return;
  const ask = askForRemoval(node, core.seat);
  if (ask !== null) onAsk(context, null, ask);
}

/**
 * P31: decides whether this validator approves a validator set change. Returns:
 * - `vouched`, a manual approval, if the operator has vouched for the newcomer to take this seat.
 * - `vouched` also if a validator has requested its own removal.
 * - `unvouched`, an automatic approval, if any other newcomer replaces an absent or departing validator.
 * - null if this validator does not approve the change.
 */
function approvalKindFor(context: Context, { change, approvals }: SeatRequest): "vouched" | "unvouched" | null {
  const { node, now } = context;
  const { seating, core } = node;
  if (core.seat === null || core.mode.type !== "active" || !isPossible(context, change)) return null;
  const signingKey = change.type === "remove" ? null : change.newcomer.signingKey;
  const isAsked = change.seat === core.seat ? seating.leaving?.successor === signingKey : approvals.has(change.seat);
  if (signingKey === null) return isAsked ? "vouched" : null;
  const scope = seating.vouches.get(signingKey);
  if (scope === change.seat) return "vouched";
  if (change.type !== "replace" || !(isAsked || isAway(node, change.seat, now.monotonicMs))) return null;
  return scope === "any" || (scope === "handover" && isAsked) ? "vouched" : "unvouched";
}

/**
 * P32: true if this validator must delay its approval of its own removal or replacement. It waits until the
 * transactions that clients submitted to it are final, because its disk may hold the only copy. Only the transactions
 * that were pending at the first call count, so new submissions cannot delay the handover forever.
 */
function awaitsOwn(node: NodeState, ask: SeatRequest): boolean {
  const { core, pool } = node;
  if (ask.change.type === "add" || ask.change.seat !== core.seat) return false;
  ask.awaited = (ask.awaited ?? ownIds(pool)).filter((id) => isOwn(pool, id) && !isStranded(node, id));
  return ask.awaited.length > 0;
}

/** True if the change meets the preconditions for any approval, whether automatic or requested by the user. */
function isPossible(context: Context, change: SeatChange): boolean {
  const { node } = context;
  const { table, core, seating, peers } = node;
  const next = core.tip.height + 1;
  if (validateChange(table, change, next) !== undefined || change.until > core.tip.height + ASK_HEIGHTS_MAX)
    return false;
  if (approvalObstacle(context, change.type === "add" ? null : change.seat) !== undefined) return false;
  const n = table.n + (change.type === "add" ? 1 : change.type === "remove" ? -1 : 0);
  const staying = votingSeats(node).filter((seat) => change.type === "add" || seat !== change.seat).length;
  // A quorum of the new validator set must be online. If the new set has four or more seats, the current validators
  // that stay must form that quorum without the newcomer. With fewer seats a quorum needs every seat, so the newcomer
  // counts too.
  if (staying + (change.type !== "remove" && n < 4 ? 1 : 0) < quorum(n)) return false;
  // Allow a removal only if it lowers the quorum size, so that the table tolerates as many offline validators as before
  // (P2). For example, 5 validators (quorum 4) may become 4 (quorum 3), but 4 may not become 3 (still quorum 3).
  if (change.type === "remove") return quorum(n) < table.q;
  const { newcomer } = change;
  const here = [...peers.values()].some(
    ({ key, network, height }) =>
      key === newcomer.signingKey && network === "ours" && height + LAG_MAX >= core.tip.height,
  );
  // Approve only if this validator first saw the newcomer's keys at least f + 2 blocks ago. This delay prevents the
  // newcomer from choosing keys that would win the upcoming proposer draws (P3).
  const since = seating.knownSince.get(keysOf(newcomer));
  return here && since !== undefined && core.tip.height - since >= faultyMax(table.n) + 2;
}

/** Tells the UI that the seat requests have changed, and lists the validators that the UI should show as absent. */
export function reportStandIns(context: Context): void {
  const { node, now } = context;
  const away = node.table.validators.flatMap((_, seat) => {
    const sinceMs = silentSince(node, seat);
    const forMs = sinceMs === null ? 0 : Math.round(now.monotonicMs - sinceMs);
    return forMs >= AWAY_SHOWN_MS ? [{ seat, forMs }] : [];
  });
  trace(context, { type: "standIns", away });
}

/**
 * Records that the operator vouches for a newcomer, which means that the operator trusts the newcomer's keys. The vouch
 * replaces the operator's earlier requests about the same newcomer or seat.
 */
export function onVouch(context: Context, key: PublicKey, scope: VouchScope): void {
  const { core, seating } = context.node;
  endReplaced(context.node, { type: "vouch", key, scope });
  remember(seating.vouches, key, scope, VOUCHES_MAX);
  noteRequests(seating, { type: "vouch", key, scope });
  // Vouching for a newcomer to take this validator's own seat means that this validator leaves.
  if (scope === core.seat) return onLeave(context, key);
  if (typeof scope === "number") {
    if (seating.leaving?.successor === key) seating.leaving = null;
    invite(context, key, scope);
  }
  reportStandIns(context);
  reviewAsks(context);
}

/**
 * Handles the user's decision to give up this validator's seat. The decision replaces any earlier decision to leave.
 * Invites the successor to take the seat, or requests the removal of the seat if `successor` is null.
 */
export function onLeave(context: Context, successor: PublicKey | null): void {
  const { node } = context;
  const { seating } = node;
  const { seat } = node.core;
  if (seat === null) return;
  seating.leaving = { successor };
  noteRequests(seating, { type: "leave", successor });
  for (const [key, scope] of seating.vouches) if (scope === seat && key !== successor) seating.vouches.delete(key);
  // Drop any earlier request to remove this seat. Otherwise this node could still submit that removal after the user
  // has named a successor.
  seating.own = null;
  if (successor !== null) invite(context, successor, seat);
  const ask = successor === null ? askForRemoval(node, seat) : null;
  if (ask !== null) onAsk(context, null, ask);
  reportStandIns(context);
  reviewAsks(context);
}

/** Handles the result of a `signSeating` effect: this node's signature on its own seat request or on an approval. */
export function onSeatingSigned(context: Context, purpose: SeatingPurpose, signature: Bytes): void {
  const { node } = context;
  if (purpose.type === "consent") {
    const ask = consentedAsk(node, purpose.change, signature);
    if (ask !== null) onAsk(context, null, ask);
  } else if (purpose.seat === node.core.seat) {
    const { id, seat, vouched } = purpose;
    onApproval(context, null, id, { seat, vouched, signature });
  }
}

/** Repeats the invitation if the newcomer is requesting a different seat from the one that the user assigned to it. */
function inviteAgain(context: Context, change: SeatChange): void {
  if (change.type === "remove") return;
  const { signingKey } = change.newcomer;
  const { seating, core } = context.node;
  const given = seating.leaving?.successor === signingKey ? core.seat : seating.vouches.get(signingKey);
  if (typeof given === "number" && given !== change.seat) invite(context, signingKey, given);
}

/**
 * Updates the absence tracking and the vouches after a validator set change, which may renumber the seats. If the
 * operator has vouched for a newcomer to replace a specific validator, the vouch moves to that validator's new seat
 * number. The vouch ends if that validator has left.
 */
export function renewSeating({ node, now }: Context, before: ChainConfig): void {
  const { seating, table } = node;
  renewAbsence(node, before, now.monotonicMs);
  for (const [key, scope] of seating.vouches) {
    const seat = scopeAfter(scope, before, table);
    if (seat === null) seating.vouches.delete(key);
    else seating.vouches.set(key, seat);
  }
  if (seating.requests.expiries.size > 0) noteRequests(seating);
  seating.requests.needsReview = true;
}

function invite(context: Context, key: PublicKey, seat: Seat): void {
  const to = neighbours(context).filter((peer) => context.node.peers.get(peer)?.key === key);
  sendTo(context, to, { type: "invite", seat });
}

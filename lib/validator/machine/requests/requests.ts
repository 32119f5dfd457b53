/**
 * P41: accepts, stores and expires the operator's requests, and exchanges standings with the peers. A request is a
 * vouch (trust in a newcomer's keys), a request to leave, a revival, or a motion (an amendment or a removal). A
 * standing is the message in which a node reports its software release and its operator's requests.
 */

import type { PeerId } from "@/lib/base/peer";
import { takeToken } from "@/lib/base/tokenBucket";
import { changeIdOf } from "@/lib/protocol/chain/seatChange";
import { MOTIONS_MAX, type Motion, motionIdOf, type Standing } from "@/lib/protocol/chain/standing";
import { replaces } from "@/lib/protocol/chain/subjects";
import { type Context, feed, neighbours, sendTo } from "@/lib/validator/machine/state/context";
import type { OperatorRequest } from "@/lib/validator/machine/state/effect";
import { mayRead } from "@/lib/validator/machine/state/readers";
import {
  lifetimeMsOf,
  noteRequests,
  requestIdOf,
  requestsOf,
  scopeAfter,
  VOUCH_NEWS_RATE,
  vouchedKeys,
} from "@/lib/validator/machine/state/requestState";
import type { Neighbour, NodeState } from "@/lib/validator/machine/state/state";
import type { Request, StoredRequests } from "@/lib/validator/records/requests";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { endAmendedSubjects, endOvertaken, endReplaced, isFulfilled, replacedBy, retract } from "./ending";
import { correctedBy, pumpMotions, signedAndValid, validateMotion } from "./motions";
import { boundOf, extendReach, heldSeat, lostUntilOf, pumpRevival, requestRevival, validateRevival } from "./reviving";
import { reportStandIns, reviewAsks } from "./seating";

/** Returns the reason why this node refuses its operator's request, or undefined. */
export function validateRequest(node: NodeState, request: OperatorRequest): string | undefined {
  if (node.core.mode.type === "stopped") return "this validator has halted at a fork for good: create a new table";
  if (heldSeat(node) === null) return "got a node without a seat, want a validator";
  return request.type === "revive"
    ? validateRevival(node, request.tipId, request.without)
    : validateMotionRequest(node, request);
}

function validateMotionRequest(node: NodeState, motion: Motion): string | undefined {
  const replaced = replacedBy(node, { type: "motion", motion });
  const isPresent = isFulfilled(node, motion);
  const isReversal = isPresent && correctedBy(node, motion).length > 0;
  // Accept a motion that asks for the table's current values, if the motion replaces earlier requests. Such a motion
  // changes nothing itself. It is a way for the operator to withdraw those earlier requests.
  if (isPresent && !isReversal && replaced.length > 0) return undefined;
  const { motions } = node.seating.requests;
  const error = isReversal ? undefined : validateMotion(node, motion);
  const kept = motions.size - replaced.filter(({ type }) => type === "motion").length;
  if (error !== undefined || kept < MOTIONS_MAX || motions.has(motionIdOf(motion))) return error;
  return `got more than ${MOTIONS_MAX} amendments and removals at a time, want one withdrawn first`;
}

export function onRequest(context: Context, request: OperatorRequest): void {
  if (validateRequest(context.node, request) !== undefined) return;
  if (request.type === "revive") requestRevival(context, request.without);
  else addMotion(context.node, request);
  reviewAsks(context);
}

function addMotion(node: NodeState, motion: Motion): void {
  const { motions } = node.seating.requests;
  const request = { type: "motion", motion } as const;
  endReplaced(node, request);
  const corrects = correctedBy(node, motion);
  if (isFulfilled(node, motion) && corrects.length === 0) return;
  const id = motionIdOf(motion);
  motions.set(id, { motion, corrects, open: motions.get(id)?.open ?? null });
  noteRequests(node.seating, request);
}

/**
 * Runs after every input. Expires requests, advances the revival and the motions, and stores and announces any changes.
 * @param hasMoved true if the tip has changed, or the seating timer has fired
 */
export function pumpRequests(context: Context, hasMoved: boolean): void {
  const { node, now } = context;
  const { requests } = node.seating;
  if (hasMoved) for (const [id, atMs] of requests.expiries) if (atMs <= now.wallMs) retract(node, id);
  const promise = pumpRevival(context);
  const { lostUntil = 0, bound = null } = requests.told ?? {};
  const isFloorNews = lostUntilOf(node) !== lostUntil || boundOf(node) !== bound;
  if (hasMoved || requests.needsReview) pumpMotions(context);
  if (!requests.needsReview && !isFloorNews) return requests.isVouchHeld ? announceStanding(context) : undefined;
  requests.needsReview = false;
  if (requests.isChanged) store(context, promise);
  announceStanding(context);
  reportStandIns(context);
}

/**
 * Sends this node's standing (its software version and its operator's requests) to the peers, if the standing has
 * changed. A change that affects only the vouches is rate-limited by `VOUCH_NEWS_RATE`. Above that rate, the function
 * sets `isVouchHeld`, and a later call sends the standing.
 */
function announceStanding(context: Context): void {
  const { node, now } = context;
  const { requests } = node.seating;
  const { told, vouchNews } = requests;
  const standing = standingOf(node);
  // Send nothing if the standing equals the last broadcast one (`told`), unless the rate limit has delayed a broadcast.
  // During the delay, the vouches may have changed from A to B and back to A. A peer that connected meanwhile may have
  // received B, and must be told A.
  if (!requests.isVouchHeld && (told === null ? isBlank(standing) : isSame(standing, told))) return;
  requests.isVouchHeld = false;
  if (told !== null && isSame({ ...standing, vouched: told.vouched }, told)) {
    requests.isVouchHeld = !takeToken(vouchNews, VOUCH_NEWS_RATE, now.monotonicMs);
    if (requests.isVouchHeld) return;
  }
  sendStanding(context, neighbours(context));
  requests.told = standing;
}

const isSame = (a: Standing, b: Standing | undefined): boolean => JSON.stringify(a) === JSON.stringify(b);

/**
 * Writes the operator's requests to the store. A revival request includes this validator's report (reviving.ts).
 * @param promise the revival data to store, if this validator has just promised a plan or resumed voting. It shares the
 * write with the requests, so that a crash cannot pair one revival's promise with another revival's report.
 */
function store({ node, now, out }: Context, promise: WriteBatch | undefined): void {
  const { requests } = node.seating;
  const items = requestsOf(node.seating).map((request) => ({
    request,
    expiresAtMs: requests.expiries.get(requestIdOf(request)) ?? Math.floor(now.wallMs) + lifetimeMsOf(request),
  }));
  requests.expiries.clear();
  for (const { request, expiresAtMs } of items) requests.expiries.set(requestIdOf(request), expiresAtMs);
  requests.isChanged = false;
  requests.writes++;
  const corrections = {
    signed: signedAndValid(node).map(({ change }) => change),
    motions: [...requests.motions].map(([id, { corrects }]) => ({ id, corrects })),
  };
  const batch = { ...promise, requests: { setFrom: node.table.from, items, ignoringOlder: [], corrections } };
  out.push({ type: "write", batch, vote: null, purpose: { type: "requests" } });
}

export function onRequestsStored({ seating: { requests } }: NodeState): void {
  if (--requests.writes === 0) requests.isPromising = false;
  requests.needsReview = true;
}

/**
 * Restores the operator's requests after a restart. Ends each request that a validator set change has fulfilled or made
 * obsolete, because the node may have stopped before it could do so.
 */
export function restoreRequests(node: NodeState, { setFrom, items, ignoringOlder, corrections }: StoredRequests): void {
  const { seating, table, sets } = node;
  const before = { validators: sets.find(({ from }) => from === setFrom)?.seats ?? [] };
  for (const { request, expiresAtMs } of items) {
    const id = requestIdOf(request);
    seating.requests.expiries.set(id, expiresAtMs);
    if (request.type === "leave") seating.leaving = { successor: request.successor };
    else if (request.type === "revive") {
      seating.requests.revival = { report: request.report, promised: request.promised };
      extendReach(node);
    } else if (request.type === "motion") {
      const corrects = corrections?.motions.find((motion) => motion.id === id)?.corrects ?? [];
      seating.requests.motions.set(id, { motion: request.motion, corrects, open: null });
    } else {
      const scope = scopeAfter(request.scope, before, table);
      if (scope !== null) seating.vouches.set(request.key, scope);
    }
  }
  seating.requests.signed =
    corrections?.signed.map((change) => ({ id: changeIdOf(table.networkId, change), change })) ?? [];
  if (ignoringOlder === undefined) migrate(node);
  endOvertaken(node, setFrom);
  // If the validator set has changed, store the requests again under the current set. The next restart then does not
  // check them against the same set changes a second time.
  if (setFrom !== table.from && items.length > 0) noteRequests(seating);
  seating.requests.needsReview = true;
}

/**
 * Ends the outdated requests in a record that was stored by version 1.2.0. That version kept a request even after a
 * later request had replaced it. All requests in such a record have the same lifetime, so their expiry times show which
 * request came later.
 */
function migrate(node: NodeState): void {
  const { seating, table } = node;
  const expiryOf = (request: Request) => seating.requests.expiries.get(requestIdOf(request)) ?? 0;
  const held = requestsOf(seating).sort((a, b) => expiryOf(a) - expiryOf(b));
  for (const [at, earlier] of held.entries())
    if (held.slice(at + 1).some((later) => replaces(later, earlier, table.validators)))
      retract(node, requestIdOf(earlier));
  endAmendedSubjects(node);
}

function standingOf(node: NodeState): Standing {
  const { requests } = node.seating;
  return {
    type: "standing",
    release: requests.release,
    lostUntil: lostUntilOf(node),
    vouched: heldSeat(node) === null ? [] : vouchedKeys(node.seating),
    motions: [...requests.motions.values()].map(({ motion }) => motion),
    revival: requests.revival && requests.isPromising ? { ...requests.revival, promised: null } : requests.revival,
    bound: boundOf(node),
  };
}

const isBlank = ({ lostUntil, vouched, motions, revival, bound }: Standing): boolean =>
  lostUntil === 0 && vouched.length + motions.length === 0 && revival === null && bound === null;

export function sendStanding(context: Context, peers: readonly PeerId[]): void {
  sendTo(context, peers, standingOf(context.node));
}

/**
 * Resends this node's standing (its software version and its operator's requests). A peer may have missed the message,
 * for example because the peer had no read access to the table at the time (P42).
 */
export function repeatStanding(context: Context): void {
  if (context.node.seating.requests.told !== null) sendStanding(context, neighbours(context));
}

/**
 * Records a peer's standing (its software version and its operator's requests). An observer's standing is recorded too,
 * because this node may be behind, and may learn later that the sender is a validator.
 */
export function onStanding(context: Context, from: PeerId, standing: Standing): void {
  const { node } = context;
  const peer = node.peers.get(from);
  if (peer === undefined || isSame(standing, peer.standing)) return;
  const hasVouched = standing.vouched.some((key) => !peer.standing?.vouched.includes(key));
  const shutOut = hasVouched ? nonReaders(context) : [];
  peer.standing = standing;
  peer.motionIds = standing.motions.map(motionIdOf);
  if (peer.seat === null) return;
  node.seating.requests.needsReview = true;
  const admitted = shutOut.filter((id) => isNewReader(node, node.peers.get(id)));
  greetReaders(context, admitted);
}

export const nonReaders = (context: Context): readonly PeerId[] =>
  neighbours(context).filter((id) => !mayRead(context.node, context.node.peers.get(id)));

/**
 * P42: sends this node's height to the peers that have just gained read access to the table. A peer gains access when
 * this node's operator vouches for it (declares trust in its keys). `announceStanding` separately sends those peers the
 * operator's requests.
 * @param shutOut the peers that had no read access before the operator's request
 */
export function greetAdmitted(context: Context, shutOut: readonly PeerId[]): void {
  const { node } = context;
  for (const peer of shutOut) if (mayRead(node, node.peers.get(peer))) feed(context, { type: "tellHeight", peer });
}

/**
 * P23: true if the peer now has read access to the table, and should be told this node's height. Returns true at most
 * once for each peer and height. A validator's vouch grants read access, so a faulty validator could otherwise trigger
 * endless messages by withdrawing and repeating its vouch.
 */
function isNewReader(node: NodeState, peer: Neighbour | undefined): boolean {
  const { height } = node.core.current;
  if (peer === undefined || peer.greetedAt === height || !mayRead(node, peer)) return false;
  peer.greetedAt = height;
  return true;
}

/**
 * P42: sends this node's height and standing to the peers, if the table restricts read access (`readers`). A peer that
 * has only just gained access has received neither.
 * @param peers the recipients; all peers by default. When handling a message, pass only the peers whose access it may
 * have changed. One message must not trigger a broadcast (P23).
 */
export function greetReaders(context: Context, peers: readonly PeerId[] = neighbours(context)): void {
  if (context.node.table.params.readers === undefined) return;
  for (const peer of peers) feed(context, { type: "tellHeight", peer });
  sendStanding(context, peers);
}

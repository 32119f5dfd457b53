/**
 * P13: learns from a peer's Status, and responds with the messages that the peer lacks. A validator continues to
 * respond after it has decided a height, so that slower peers can decide too.
 */

import type { PeerId } from "@/lib/base/peer";
import { eraStart, roundInEra } from "@/lib/protocol/chain/era";
import type { Round } from "@/lib/protocol/chain/ids";
import { bitmapHas, type Status } from "@/lib/protocol/chain/status";
import type { Vote } from "@/lib/protocol/chain/votes";
import { heightsUntilIdle } from "@/lib/protocol/consensus/clock";
import { bundleOf } from "@/lib/protocol/consensus/proposal";
import { postponeIdle } from "@/lib/protocol/consensus/rounds";
import { noteLag } from "@/lib/protocol/consensus/speed/silent";
import { type PeerState, STATUS_RESPONSES_PER_SECOND_MAX } from "@/lib/protocol/consensus/state";
import { changePeer, editState, emit, roundOf, type StepContext } from "@/lib/protocol/consensus/stepContext";
import { recordPeerCertificate, votesOf } from "@/lib/protocol/consensus/tally";
import { haltIfForked } from "./fork";
import { isRecovering, noteFinalHeight } from "./memory";
import { latestAttested } from "./revival";

export function onStatus(context: StepContext, from: PeerId, status: Status): void {
  const { current } = context.state;
  if (status.tipCertificate !== null && haltIfForked(context, status.tipCertificate)) return; // P24
  if (status.tipCertificate !== null && status.height - 1 === current.height)
    recordPeerCertificate(context, status.tipCertificate);
  if (status.height > current.height)
    emit(context, { type: "behind", peer: from, height: status.height - 1, round: status.tipCertificate?.round ?? 0 });
  if (status.height === current.height && status.attestation !== null)
    recordPeerCertificate(context, status.attestation);
  learnIdleFrom(context, status);
  const peer = context.state.peers.get(from);
  if (peer === undefined) return;
  if (peer.seat !== null && !isRecovering(status)) noteLag(context, peer.seat, status.height);
  // P17: a validator's reported height counts only if the Status proves it with the tip's finality certificate. At
  // height 1 there is no such certificate yet.
  if (peer.seat !== null && (status.tipCertificate !== null || status.height === 1))
    noteFinalHeight(context, peer.seat, status);
  respondToStatus(context, from, status);
}

/** Sends the messages that the peer lacks. Unlike `onStatus`, this function learns nothing from the Status. */
export function respondToStatus(context: StepContext, from: PeerId, status: Status): void {
  const { current, peers } = context.state;
  const peer = peers.get(from);
  if (peer === undefined || status.height > current.height) return;
  const isLevel = status.height === current.height;
  if (mayRespond(context, from, peer, isLevel ? "level" : "behind")) respond(context, from, status);
  // The round's commitment (VRF proof) is sent even if the peer has exceeded the rate limit, because the proposer
  // cannot propose without the commitment. This response is cheap: a commitment is about as short as a Status.
  else if (isLevel && !status.seen.commitment) sendCommitment(context, from, status.round);
}

/**
 * P14: adopts the peer's `idleFrom` (the first height at which idle mode is allowed) if it is higher than this node's.
 *
 * This node caps the peer's value, because the value is untrusted. The cap is `heightsUntilIdle` above the peer's
 * height or this node's height, whichever is higher. An honest peer needs no more: on activity, such as a transaction
 * or a new connection, the peer sets `idleFrom` to its own height plus `heightsUntilIdle`. A lying peer can prevent
 * idle mode, but can do no other harm.
 */
function learnIdleFrom(context: StepContext, { height, idleFrom }: Status): void {
  const { current } = context.state;
  const heights = heightsUntilIdle(context.table);
  // If the peer is far behind, count its Status as activity at this node's own height, which postpones idle mode. The
  // code below cannot have that effect, because this node has already reached such a peer's `idleFrom`.
  if (height + heights <= current.height) postponeIdle(context, current.height);
  const believed = Math.min(idleFrom, Math.max(height, current.height) + heights);
  // The capped value can be lower than this node's `idleFrom`, which must not decrease.
  if (believed > context.state.idleFrom) editState(context).idleFrom = believed;
}

/**
 * Returns true if the rate limit allows a response to this peer's Status, and then counts that response. Status
 * messages of a lower height (`behind`) and of the current height (`level`) have separate limits, so that a peer that
 * has just caught up still gets the messages that it missed at the current height.
 */
function mayRespond(context: StepContext, id: PeerId, peer: PeerState, kind: keyof PeerState["answeredAtMs"]): boolean {
  const { monotonicMs } = context.now;
  const recent = peer.answeredAtMs[kind].filter((at) => monotonicMs - at < 1_000);
  if (recent.length >= STATUS_RESPONSES_PER_SECOND_MAX) return false;
  changePeer(context, id, { answeredAtMs: { ...peer.answeredAtMs, [kind]: [...recent, monotonicMs] } });
  return true;
}

function respond(context: StepContext, to: PeerId, status: Status): void {
  const { current, tipCertificate } = context.state;
  // P43: if the peer's tip is from an earlier era (range of rounds) than this node's tip, a revival lies between the
  // two tips. That revival may have abandoned the peer's tip. So send this node's finality certificate for the height
  // of the peer's tip, which shows the peer whether the two chains differ there.
  if (status.tipCertificate !== null && status.tipCertificate.round < eraStart(tipCertificate?.round ?? 0))
    emit(context, { type: "serveDecision", peer: to, height: status.height - 1 });
  if (status.height < current.height) return emit(context, { type: "serveDecision", peer: to, height: status.height });
  // This node may know that the block is final and still lack its transactions. The peer gets the certificate anyway,
  // because the peer may have the transactions (P12).
  if (current.decision !== null)
    emit(context, { type: "send", to, message: { type: "certificate", certificate: current.decision.certificate } });
  const attested = latestAttested(context.state);
  if (attested !== null && attested.round > (status.attestation?.round ?? -1))
    emit(context, { type: "send", to, message: { type: "certificate", certificate: attested } });
  for (const [round, at] of current.rounds)
    if (at.nullifyCertificate !== null && !bitmapHas(status.nullified, roundInEra(round)))
      emit(context, { type: "send", to, message: { type: "certificate", certificate: at.nullifyCertificate } });
  sendRound(context, to, status.round, status.seen);
  // Also send the proposal of this node's round, because the certificates sent above will move the peer into that
  // round. Otherwise the peer would have to ask with another Status, which the rate limit might leave unanswered.
  if (status.round < current.round) sendRound(context, to, current.round, NOTHING_SEEN);
  // P5: if this validator has already broadcast its commitment for the next height (`ahead`), it sends that commitment
  // again, because the peer may not have been connected at the time of the broadcast.
  const ahead = context.state.ahead?.commitment ?? null;
  if (ahead !== null) emit(context, { type: "send", to, message: { type: "commitment", commitment: ahead } });
  sendVotes(context, to, status);
}

const NOTHING_SEEN = { commitment: false, proposal: false };

/**
 * If this node has the round's proposal and the peer has not seen it, sends the proposal, which includes the
 * commitment. Otherwise, if this node has the commitment and the peer has not seen that, sends the commitment alone.
 */
function sendRound(
  context: StepContext,
  to: PeerId,
  round: Round,
  seen: Pick<Status["seen"], "commitment" | "proposal">,
): void {
  const bundle = seen.proposal ? null : bundleOf(context, round);
  if (bundle !== null) emit(context, { type: "send", to, message: { type: "proposal", bundle } });
  else if (!seen.commitment) sendCommitment(context, to, round);
}

function sendCommitment(context: StepContext, to: PeerId, round: Round): void {
  const { commitment } = roundOf(context, round);
  if (commitment !== null) emit(context, { type: "send", to, message: { type: "commitment", commitment } });
}

/**
 * Sends the votes that the peer may lack:
 * - This validator's own votes, of the peer's round and of every round that the peer has not reported as nullified.
 * - Other validators' votes of the peer's round, once this validator is in a later round or its round has timed out.
 *   Two validators without a link get each other's votes only in this way (P26).
 */
function sendVotes(context: StepContext, to: PeerId, { round, nullified, seen }: Status): void {
  const { current } = context.state;
  const at = roundOf(context, round);
  const forwards = round < current.round || current.phase.deadlinePassed;
  const lacking = (["attest", "nullify", "finality"] as const).flatMap((type) =>
    votesOf(at, type).filter(
      (vote) => !seen[type].includes(vote.seat) && (forwards || vote.seat === context.state.seat),
    ),
  );
  const ofOtherRounds = current.own.flatMap((vote): Vote[] =>
    vote.type !== "propose" && vote.round !== round && !bitmapHas(nullified, roundInEra(vote.round)) ? [vote] : [],
  );
  for (const vote of [...ofOtherRounds, ...lacking])
    emit(context, { type: "send", to, message: { type: "vote", vote } });
}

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
 * P14: raises this node's `idleFrom` to the peer's value. `idleFrom` is the first height at which idle mode is allowed.
 *
 * The peer's value is untrusted, so it is capped at max(peer's height, this node's height) + `heightsUntilIdle`. That
 * is enough for any activity that the peer has seen itself. A lying peer can prevent idle mode, but can do no other harm.
 */
function learnIdleFrom(context: StepContext, { height, idleFrom }: Status): void {
  const { current } = context.state;
  const heights = heightsUntilIdle(context.table);
  // Postpone idle mode if the peer is far behind. Adopting that peer's `idleFrom` would not be enough, because this
  // node has already reached that height.
  if (height + heights <= current.height) postponeIdle(context, current.height);
  const believed = Math.min(idleFrom, Math.max(height, current.height) + heights);
  // The capped value can be lower than this node's `idleFrom`, which must not decrease.
  if (believed > context.state.idleFrom) editState(context).idleFrom = believed;
}

/**
 * Applies the rate limit on responses to a peer's Status. If a response is allowed, counts it and returns true.
 *
 * There are two separate limits: one while the peer is at a lower height (`behind`), and one while it is at this node's
 * height (`level`). A peer that used up the first limit to catch up can thus still get the messages of the current
 * height.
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
  // P43: if the peer's tip is from an earlier era than this node's tip, send this node's finality certificate for the
  // height of the peer's tip. An era is a range of round numbers (era.ts), and only a revival starts a new one. That
  // revival may have abandoned the peer's tip. The certificate shows the peer whether it has a different block.
  if (status.tipCertificate !== null && status.tipCertificate.round < eraStart(tipCertificate?.round ?? 0))
    emit(context, { type: "serveDecision", peer: to, height: status.height - 1 });
  if (status.height < current.height) return emit(context, { type: "serveDecision", peer: to, height: status.height });
  // P12: if this height has a finality certificate, send it, even if this node is still waiting for the block's
  // transactions. The peer may already have the transactions, and can then finish the height.
  if (current.decision !== null)
    emit(context, { type: "send", to, message: { type: "certificate", certificate: current.decision.certificate } });
  const attested = latestAttested(context.state);
  if (attested !== null && attested.round > (status.attestation?.round ?? -1))
    emit(context, { type: "send", to, message: { type: "certificate", certificate: attested } });
  for (const [round, at] of current.rounds)
    if (at.nullifyCertificate !== null && !bitmapHas(status.nullified, roundInEra(round)))
      emit(context, { type: "send", to, message: { type: "certificate", certificate: at.nullifyCertificate } });
  sendRound(context, to, status.round, status.seen);
  // If the peer is in an earlier round, also send the proposal of this node's round. The certificates above will move
  // the peer into that round. The peer then needs no second Status, whose response the rate limit might block.
  if (status.round < current.round) sendRound(context, to, current.round, NOTHING_SEEN);
  // P5: if this validator has already broadcast its commitment for the next height (`ahead`), it sends that commitment
  // again, because the peer may not have been connected at the time of the broadcast.
  const ahead = context.state.ahead?.commitment ?? null;
  if (ahead !== null) emit(context, { type: "send", to, message: { type: "commitment", commitment: ahead } });
  sendVotes(context, to, status);
}

const NOTHING_SEEN = { commitment: false, proposal: false };

/**
 * Sends the round's proposal, if this node has it and the peer has not seen it. A proposal includes the round's
 * commitment (VRF proof). If no proposal is sent and the peer has not seen the commitment, sends the commitment alone.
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
 * - This validator's own votes of the peer's round.
 * - This validator's own votes of any other round, unless the peer has that round's nullify certificate.
 * - Other validators' votes of the peer's round, but only if this validator is in a later round or has timed out. Two
 *   validators without a direct connection get each other's votes only in this way (P26).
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

/**
 * The voting rules (P5, P7 to P12). A validator decides one height at a time, in numbered rounds. A certificate is a
 * quorum of matching votes of one round. The right column names the function that implements each rule.
 *
 *   Upon entering a round as its committer:                                                 commit (P5)
 *     broadcast a VRF proof, the commitment, unless it was sent early. Its output draws the round's proposer.
 *   Upon a commitment that draws this validator:                                            propose (P7)
 *     propose the block of the latest attest certificate again, or a fresh block if there is no such certificate.
 *     Every round after the attested one (for a fresh block, every earlier round) must have a nullify certificate.
 *   Upon the round's first proposal, if it is valid and those certificates justify it:      attest (P8)
 *     vote to attest it, unless this validator has already voted in the round or knows its attest certificate.
 *   Upon an attest certificate for the current round, and its valid block:                  voteForFinality (P9)
 *     vote for finality, unless this validator has voted to nullify the round.
 *   Upon a finality certificate for any round of the height:                                decide (P12)
 *     the block is final. The next height begins once this validator has the whole block.
 *   Upon the deadline, a silent leader that is skipped, or f + 1 votes to nullify:          nullify (P10, P44)
 *     vote to nullify the round, unless this validator has voted for finality in it.
 *   Upon a nullify certificate for the current or a later round:                            enterByCertificate (P11)
 *     enter the round after the nullified one.
 *   Upon an attest certificate for a later round:                                           enterByCertificate (P11)
 *     enter that round.
 *   Upon an attest certificate for the current round, and no decision in time:              enterByCertificate (P11)
 *     enter the next round.
 *
 * `commit`, `propose` and `attest` wait for the end of the round's clearing phase (P14). `commit` and `propose` do not
 * fire after the deadline. Two further rules enter a round without a certificate: `enterRoundAgreedByRevival` (P43) and
 * `restartRoundAfterIdle` (P14).
 *
 * Safety: no honest validator votes both for finality and to nullify in one round, so no round has both a finality and
 * a nullify certificate. A proposal may skip only nullified rounds, so once a block is final, no later round can attest
 * a different block.
 *
 * A rule whose condition holds changes the state and emits effects. `settle` then tries all rules again, in the order
 * of `fireOne`, until none applies. A rule does not send this validator's commitment, proposal or vote itself. The rule
 * asks the runtime for a proof, a block or a write, and runtimeReplies.ts then sends the message.
 */

import { assert } from "@/lib/base/assert";
import { type Certificate, certificateKey } from "@/lib/protocol/chain/certificate";
import { committerOf, proposerOf } from "@/lib/protocol/chain/delegation";
import { eraOf, eraStart, roundInEra } from "@/lib/protocol/chain/era";
import type { BlockId, Round, Seat } from "@/lib/protocol/chain/ids";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { type NullifyReason, REASON, type SlotMessage, slotOf, type Unsigned } from "@/lib/protocol/chain/votes";
import { awaitsDecryptionAnswers, isValid } from "./blocks";
import { deadlineMs, graceMs } from "./clock";
import { earlyMs, objectionTo, UNJUSTIFIED } from "./objections";
import { isSkipped, latestAttested, revivalAt } from "./recovery/revival";
import { sendStatus } from "./recovery/status";
import { enterRound, schedule } from "./rounds";
import { isSkippingSilentLeader } from "./speed/silent";
import { shareWithPeers } from "./speed/spread";
import { finalityIn, type RoundState, type State } from "./state";
import {
  currentRound,
  editHeight,
  editOwnRound,
  editPhase,
  editRound,
  emit,
  note,
  roundOf,
  type StepContext,
} from "./stepContext";
import { votesOf } from "./tally";

/** The limit on rule firings per input. Each rule fires a few times at most, so more firings mean an endless loop. */
const FIRINGS_MAX = 2 * ROUNDS_MAX;

export function settle(context: StepContext): void {
  for (let firings = 0; context.state.mode.type !== "stopped" && fireOne(context); firings++)
    assert(firings < FIRINGS_MAX, "the rules settle");
}

/**
 * Fires the first rule whose condition holds. Returns true if a rule has fired, and has therefore changed the context.
 * The rules are called directly, not in a loop, so that the compiler can inline them.
 */
function fireOne(context: StepContext): boolean {
  if (decide(context) || enterRoundAgreedByRevival(context)) return true;
  if (enterByCertificate(context) || restartRoundAfterIdle(context)) return true;
  const seat = votingSeat(context.state);
  if (seat === null) return false;
  const at = currentRound(context);
  return (
    voteForFinality(context, seat, at) ||
    attest(context, seat, at) ||
    nullify(context, seat, at) ||
    commit(context, seat, at) ||
    propose(context, seat, at)
  );
}

/** P5: the round's committer asks the runtime for its commitment, the VRF proof whose output selects the proposer. */
function commit(context: StepContext, seat: Seat, { commitment, mine }: RoundState): boolean {
  const { tip, current, ahead } = context.state;
  const { height, round, phase } = current;
  if (phase.clearing || phase.deadlinePassed || mine.hasProved) return false;
  if (committerOf(context.table, height, round) !== seat || commitment !== null) return false;
  if (roundInEra(round) === 0 && ahead?.height === height) return false; // The commitment was already requested early.
  editOwnRound(context, round).hasProved = true;
  emit(context, { type: "prove", height, round, seed: tip.seed });
  return true;
}

/** P7: the round's proposer builds a new block, or proposes the latest attested block again ("carries" it). */
function propose(context: StepContext, seat: Seat, at: RoundState): boolean {
  const { commitment, mine, received, attestCertificate } = at;
  const { current, poolWaiting } = context.state;
  const { height, round, phase } = current;
  if (phase.clearing || phase.deadlinePassed || mine.hasProposed || commitment === null) return false;
  if (attestCertificate !== null || received !== null || proposerOf(context.table, commitment.beta) !== seat)
    return false;
  const highest = latestAttested(context.state, round);
  if (!allNullified(context.state, highest?.round ?? null, round)) return false;
  if (highest === null) {
    if (poolWaiting === 0 && !phase.idleOver) return false;
    editOwnRound(context, round).hasProposed = true;
    emit(context, { type: "build", height, round, commitment, wallMs: context.now.wallMs });
    return true;
  }
  if (!isValid(context, highest.blockId)) return false;
  editOwnRound(context, round).hasProposed = true;
  persistProposal(context, seat, highest.blockId, highest.round);
  return true;
}

/**
 * P8: a validator attests the round's proposal if the block is valid, and if the validator has the certificates of
 * earlier rounds that permit this proposal (`isJustified`).
 */
function attest(context: StepContext, seat: Seat, at: RoundState): boolean {
  const { received, mine, attestCertificate } = at;
  const { current } = context.state;
  const { height, round, phase } = current;
  if (phase.clearing || received === null) return false;
  if (mine.hasAttested || mine.resolved !== null || attestCertificate !== null) return false;
  const { proposal, from, statusSent } = received;
  if (!isJustified(context, proposal.carriedFrom, proposal.blockId)) {
    if (statusSent || from === null || !context.state.peers.has(from)) return false;
    editRound(context, round).received = { ...received, statusSent: true };
    sendStatus(context, from); // The response brings the missing certificates (P13).
    return true;
  }
  if (!isValid(context, proposal.blockId)) return false;
  if (proposal.carriedFrom === null && !hasTimelyTimestamp(context, proposal.blockId)) return false;
  // P38: on a table with sealed transactions, a new block needs the runtime's permission before this validator attests
  // it. For example, the runtime may wait until this validator's decryption shares for earlier blocks are on the chain.
  // A re-proposed block needs no permission, because it may be the only block that can still become final at this
  // height.
  if (proposal.carriedFrom === null && awaitsDecryptionAnswers(context, proposal.blockId)) return false;
  editOwnRound(context, round).hasAttested = true;
  persist(context, { type: "attest", height, round, seat, blockId: proposal.blockId }, [proposal.blockId]);
  return true;
}

/** P9: once a quorum has attested the block, a validator votes to make it final. */
function voteForFinality(context: StepContext, seat: Seat, { attestCertificate, mine }: RoundState): boolean {
  const { height, round } = context.state.current;
  if (attestCertificate === null || mine.resolved !== null || !isValid(context, attestCertificate.blockId))
    return false;
  editOwnRound(context, round).resolved = "finality";
  persist(context, { type: "finality", height, round, seat, blockId: attestCertificate.blockId }, []);
  return true;
}

/**
 * P12: a finality certificate of any round decides the height. Once all of the block's transactions have arrived, this
 * rule asks the runtime to store the block.
 */
function decide(context: StepContext): boolean {
  const { current } = context.state;
  if (current.decision === null) {
    const certificate = finalityIn(current);
    if (certificate === null) return false;
    editHeight(context).decision = { certificate, decideEmitted: false };
    return true;
  }
  const { certificate, decideEmitted } = current.decision;
  const verdict = current.blocks.get(certificate.blockId)?.verdict;
  // A final block is invalid here only if the chain has forked at a lower height (P24). The block then has the wrong
  // parent. This node does not store the block, and waits for a peer to prove the fork with certificates.
  const isForked = typeof verdict === "object" && verdict.code === "wrong-parent";
  assert(isForked || typeof verdict !== "object", "a block that a quorum made final is valid here");
  if (decideEmitted || !isValid(context, certificate.blockId)) return false;
  editHeight(context).decision = { certificate, decideEmitted: true };
  emit(context, { type: "decide", blockId: certificate.blockId, certificate });
  return true;
}

/** P10, P44: a validator votes that the round has failed. */
function nullify(context: StepContext, seat: Seat, at: RoundState): boolean {
  const { height, round, phase } = context.state.current;
  if (at.mine.resolved !== null) return false;
  const skips = isSkippingSilentLeader(context.table, context.state);
  if (!(phase.deadlinePassed || skips || hasHonestNullifyVote(context, at))) return false;
  const reason = phase.deadlinePassed || skips ? reasonOf(context) : REASON.followed;
  reportWhyNotAttested(context, at);
  editOwnRound(context, round).resolved = "nullify";
  persist(context, { type: "nullify", height, round, seat, reason }, []);
  if (skips) commitEarlyForNextRound(context, seat);
  return true;
}

function reasonOf(context: StepContext): NullifyReason {
  const { commitment, received, mine } = currentRound(context);
  if (mine.hasAttested) return REASON.noQuorum;
  if (received !== null) {
    const verdict = context.state.current.blocks.get(received.proposal.blockId)?.verdict;
    return verdict === "checking" ? REASON.bodyMissing : REASON.invalidProposal;
  }
  return commitment === null ? REASON.noCommitment : REASON.noProposal;
}

/**
 * P11: enters the highest round that the known certificates allow. If the current round has an attest certificate but
 * no decision, first waits for the finality votes (the grace period), and then enters the next round.
 */
function enterByCertificate(context: StepContext): boolean {
  const { current } = context.state;
  if (current.decision !== null) return false;
  let nullified: Certificate | null = null;
  let attested: Certificate | null = null;
  for (const at of current.rounds.values()) {
    if (at.nullifyCertificate && at.nullifyCertificate.round >= (nullified?.round ?? current.round))
      nullified = at.nullifyCertificate;
    if (at.attestCertificate && at.attestCertificate.round > (attested?.round ?? current.round))
      attested = at.attestCertificate;
  }
  if (nullified !== null && nullified.round >= (attested?.round ?? 0))
    return enter(context, nullified.round + 1, "nullified", nullified);
  if (attested !== null) return enter(context, attested.round, "attested", attested);
  const { phase } = current;
  const here = currentRound(context).attestCertificate;
  if (here === null) return false;
  // The round has an attest certificate, but no decision. Two timers limit the wait for finality votes: the grace
  // period and the round's deadline.
  // - If no validator has voted to nullify, wait for both timers. The finality votes are probably just delayed by
  //   transaction traffic.
  // - If any validator has voted to nullify, leave the round as soon as either timer fires.
  const isInDoubt =
    currentRound(context).mine.resolved === "nullify" || votesOf(currentRound(context), "nullify").length > 0;
  const isOver = isInDoubt ? phase.graceOver || phase.deadlinePassed : phase.graceOver && phase.deadlinePassed;
  if (isOver) return enter(context, current.round + 1, "grace", here);
  if (phase.graceScheduled) return false;
  editPhase(context).graceScheduled = true;
  schedule(context, "grace", graceMs(context.table, current));
  return true;
}

/**
 * P14: when idle mode (one empty block a minute) ends, enters the current round again, which restarts the round's
 * timers. Without the restart, the time spent idle would count against the round's deadline, and the round could time
 * out at once.
 */
function restartRoundAfterIdle(context: StepContext): boolean {
  const { current, idleFrom } = context.state;
  if (!current.phase.inIdleMode || current.decision !== null || current.height >= idleFrom) return false;
  enterRound(context, current.round, "idleEnded");
  return true;
}

/**
 * P43: enters the round in which voting resumes after a revival, the agreed restart of a table whose validators have
 * lost too many stored votes. The round is chosen so that no validator can have voted in it before.
 */
function enterRoundAgreedByRevival(context: StepContext): boolean {
  const { current } = context.state;
  const revival = revivalAt(context.state, current.height);
  if (!revival?.isOpen || current.round >= revival.round || current.decision !== null) return false;
  enterRound(context, revival.round, "restart");
  return true;
}

function enter(
  context: StepContext,
  round: Round,
  cause: "nullified" | "attested" | "grace",
  certificate: Certificate,
): boolean {
  if (eraOf(round) !== eraOf(certificate.round)) return false; // P23: all 8,192 rounds are used up (era.ts).
  shareWithPeers(context, { type: "certificate", certificate }, round, "entry"); // P13
  enterRound(context, round, cause);
  return true;
}

/** Our seat if it may vote at the current height, otherwise null (P16, P17, P43). */
export function votingSeat(state: State): Seat | null {
  const { seat, mode, voteFloor, current } = state;
  const revival = revivalAt(state, current.height);
  if (revival !== undefined && (!revival.isOpen || current.round < revival.round)) return null;
  return mode.type === "active" && current.height >= voteFloor && current.decision === null ? seat : null;
}

/**
 * P8: true if this validator has the certificates that justify the proposal:
 * - A new block needs a nullify certificate for every earlier round.
 * - A re-proposed block needs the attest certificate of round `carriedFrom`, and a nullify certificate for every round
 *   between that round and the current one.
 */
function isJustified(context: StepContext, carriedFrom: Round | null, blockId: BlockId): boolean {
  const { current } = context.state;
  if (carriedFrom !== null && roundOf(context, carriedFrom).attestCertificate?.blockId !== blockId) return false;
  return allNullified(context.state, carriedFrom, current.round);
}

/**
 * True if every round between `after` and `until` is nullified. Both bounds are exclusive. A round counts as nullified
 * if it has a nullify certificate, or if a revival has skipped it.
 * @param after the round in which a re-proposed block was attested, or null for a new block. With null, the check
 *   covers every earlier round that might have decided the height.
 */
function allNullified(state: State, after: Round | null, until: Round): boolean {
  const { height, rounds } = state.current;
  const revival = revivalAt(state, height);
  const finalRound = revival?.height === height ? revival.finalRound : null;
  for (let round = after === null ? eraStart(finalRound ?? until) : after + 1; round < until; round++) {
    // Jumps past all rounds that the revival has skipped, because there can be too many to check one by one.
    if (revival !== undefined && isSkipped(state, round)) round = revival.round - 1;
    else if (!rounds.get(round)?.nullifyCertificate) return false;
  }
  return true;
}

/**
 * P15: true if the block's timestamp is acceptable now. If the timestamp will become acceptable before the deadline,
 * schedules a timer so that the rules check it again at that time.
 */
function hasTimelyTimestamp(context: StepContext, blockId: BlockId): boolean {
  const { current } = context.state;
  const { table, now } = context;
  const early = earlyMs(context, blockId);
  if (early <= 0) return true;
  const leftMs = current.enteredAtMs + deadlineMs(table, current, current.round) - now.monotonicMs;
  if (early < leftMs && !current.phase.holdScheduled) {
    editPhase(context).holdScheduled = true;
    schedule(context, "hold", early);
  }
  return false;
}

/** True if f + 1 validators have voted to nullify the round, so that at least one of them is honest. */
const hasHonestNullifyVote = ({ table }: StepContext, { nullifications }: RoundState): boolean =>
  nullifications.filter(Boolean).length > table.f;

/**
 * Emits a note (an event for the trace and the web UI) that says why this validator has not attested a valid block. For
 * an invalid block, blocks.ts emits the note.
 */
function reportWhyNotAttested(context: StepContext, { received, mine, attestCertificate }: RoundState): void {
  if (
    received === null ||
    mine.hasAttested ||
    attestCertificate !== null ||
    !isValid(context, received.proposal.blockId)
  )
    return;
  const { height, round, blockId, carriedFrom } = received.proposal;
  const objection = isJustified(context, carriedFrom, blockId)
    ? carriedFrom === null && objectionTo(context, blockId)
    : UNJUSTIFIED;
  if (objection) note(context, { type: "refused", height, round, blockId, ...objection });
}

/**
 * P44: called when this validator skips a round with a silent leader. If this validator is the next round's committer,
 * it makes that round's commitment (VRF proof) now, before the round begins. The commitment then travels at the same
 * time as the nullify votes, which saves one message delay.
 */
function commitEarlyForNextRound(context: StepContext, seat: Seat): void {
  const { tip, current } = context.state;
  const [height, round] = [current.height, current.round + 1];
  if (committerOf(context.table, height, round) !== seat || roundOf(context, round).commitment !== null) return;
  editOwnRound(context, round).hasProved = true;
  emit(context, { type: "prove", height, round, seed: tip.seed });
}

export function persistProposal(context: StepContext, seat: Seat, blockId: BlockId, carriedFrom: Round | null): void {
  const { height, round } = context.state.current;
  persist(context, { type: "propose", height, round, seat, blockId, carriedFrom }, [blockId]);
}

/**
 * P16: asks the runtime to store a vote or proposal. The same write stores the certificates of that round and of
 * earlier rounds, unless they are already stored.
 */
function persist(context: StepContext, vote: Unsigned<SlotMessage>, blocks: readonly BlockId[]): void {
  const { current } = context.state;
  const basis: Certificate[] = [];
  for (const [round, at] of current.rounds) {
    if (round > vote.round) continue;
    for (const certificate of [at.attestCertificate, at.nullifyCertificate])
      if (certificate !== null && !current.durable.has(certificateKey(certificate))) basis.push(certificate);
  }
  if (basis.length > 0) editHeight(context).durable = new Set([...current.durable, ...basis.map(certificateKey)]);
  emit(context, { type: "persist", slot: slotOf(vote), vote, certificates: basis, blocks });
}

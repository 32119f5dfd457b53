/**
 * P43: how a revival changes the voting rules. A revival is the agreed restart of a table whose validators have lost
 * too many stored votes to form a quorum. The participants jump to a round in which no validator can have voted, so
 * that validators that have lost memory may vote again. The protocol for agreeing on that round is in
 * lib/validator/machine/requests/reviving.ts.
 */

import type { AttestationCertificate, Certificate } from "@/lib/protocol/chain/certificate";
import { eraStart } from "@/lib/protocol/chain/era";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import type { Revival } from "@/lib/protocol/chain/standing";
import { highestAttested, type State } from "@/lib/protocol/consensus/state";
import { editHeight, editRound, editState, note, type StepContext } from "@/lib/protocol/consensus/stepContext";

/**
 * The revival that applies at this height, if any. A revival always applies at `revival.height`. If a participant had
 * voted to finalize a block there (`finalRound`), that block may have become final. Validators may then have cast and
 * forgotten votes at the next height, so the revival applies there too.
 */
export function revivalAt({ revival }: Pick<State, "revival">, height: Height): Revival | undefined {
  if (revival === undefined) return undefined;
  return height === revival.height || (height === revival.height + 1 && revival.finalRound !== null)
    ? revival
    : undefined;
}

/**
 * The first round of the newest era that this node knows of. An era is a range of round numbers. A revival starts a new
 * era if final blocks may be lost in it. The node knows of an era from any of three rounds:
 * - its current round
 * - the round in which a revival has resumed voting
 * - the round that has decided the current height
 */
export function firstRoundOf(state: State): Round {
  const { height, round, decision } = state.current;
  const revival = revivalAt(state, height);
  return eraStart(Math.max(round, revival?.isOpen ? revival.round : 0, decision?.certificate.round ?? 0));
}

/**
 * True if a message belongs to a branch of the chain that a revival has abandoned. Such a message is for a height above
 * the tip, and its round lies before the newest era that this node knows of (see `firstRoundOf`).
 */
export const isGivenUp = (state: State, { height, round }: { readonly height: Height; readonly round: Round }) =>
  height >= state.current.height && round < firstRoundOf(state);

/**
 * True if the certificate belongs to a branch that a revival has abandoned. The result is false for an attest
 * certificate at the revival's height, because a proposer may need that certificate to re-propose a block that was
 * attested before the revival.
 */
export const isCertificateGivenUp = (state: State, certificate: Certificate): boolean =>
  isGivenUp(state, certificate) && !(certificate.type === "attest" && certificate.height === state.revival?.height);

/**
 * Forgets the current height's decision if that decision is from an earlier era (range of round numbers) than `round`.
 * A later era means that a revival has taken place, and every copy of the decided block may be lost. The decision stays
 * only if this node has the block and is already storing it.
 */
export function dropEarlierDecision(context: StepContext, round: Round): void {
  const { decision, rounds } = context.state.current;
  if (decision === null || decision.decideEmitted || decision.certificate.round >= eraStart(round)) return;
  editHeight(context).decision = null;
  for (const [at, { finalityCertificate }] of rounds)
    if (finalityCertificate !== null) editRound(context, at).finalityCertificate = null;
}

/** True if a revival has skipped this round of the current height, so it counts as nullified without a certificate. */
export function isSkipped(state: State, round: Round): boolean {
  const { height } = state.current;
  const revival = revivalAt(state, height);
  if (!revival?.isOpen || round >= revival.round) return false;
  return height > revival.height || round > (revival.finalRound ?? -1);
}

/**
 * The attest certificate with the highest round below `below`. Rounds that a revival has skipped are ignored, because
 * their blocks may be lost.
 */
export const latestAttested = (state: State, below = Number.POSITIVE_INFINITY): AttestationCertificate | null =>
  highestAttested(state.current, (round) => round < below && !isSkipped(state, round));

/**
 * Records a revival. A revival has two steps. First the validator promises to take part, and does not vote. Once all
 * participants have promised, the revival is open (`isOpen`), and the validator may vote again.
 * @param seat this validator's seat, which an open revival restores. `state.seat` may be null by then: at a table with
 *   at most 3 seats, a validator that loses its stored votes becomes an observer (P17).
 */
export function onRevival(context: StepContext, revival: Revival, seat: Seat): void {
  const state = editState(context);
  state.revival = revival;
  if (!revival.isOpen) return;
  dropEarlierDecision(context, revival.round);
  state.seat = seat;
  state.hasLostSeat = false;
  state.voteFloor = revival.height;
  state.mode = { type: "active" };
  note(context, { type: "voting" });
}

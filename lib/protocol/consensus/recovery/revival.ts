/**
 * P43: how a revival changes the voting rules. A revival is the agreed restart of a table that cannot form a quorum,
 * because too many of its validators have lost their stored votes. The participants jump to a round in which no
 * validator can have voted yet. In that round they can all vote without contradicting a forgotten vote. The protocol
 * for agreeing on the round is in lib/validator/machine/requests/reviving.ts.
 */

import type { AttestationCertificate, Certificate } from "@/lib/protocol/chain/certificate";
import { eraStart } from "@/lib/protocol/chain/era";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import type { Revival } from "@/lib/protocol/chain/standing";
import { highestAttested, type State } from "@/lib/protocol/consensus/state";
import { editHeight, editRound, editState, note, type StepContext } from "@/lib/protocol/consensus/stepContext";

/**
 * Returns the revival (the agreed restart of a stuck table) if its rules apply at `height`. They apply:
 * - At `revival.height`, always.
 * - At the next height, if a participant had cast a finality vote at `revival.height` (`finalRound` is set). The block
 *   may then have become final, so validators may have voted at the next height too, and lost those votes.
 */
export function revivalAt({ revival }: Pick<State, "revival">, height: Height): Revival | undefined {
  if (revival === undefined) return undefined;
  return height === revival.height || (height === revival.height + 1 && revival.finalRound !== null)
    ? revival
    : undefined;
}

/**
 * Returns the first round of the newest era that this node knows of. An era is a range of 8,192 round numbers. A
 * revival starts a new era if it might abandon final blocks. The highest of these rounds determines the newest era:
 * - this node's current round
 * - the round in which an open revival resumed the voting
 * - the round of the current height's finality certificate
 */
export function firstRoundOf(state: State): Round {
  const { height, round, decision } = state.current;
  const revival = revivalAt(state, height);
  return eraStart(Math.max(round, revival?.isOpen ? revival.round : 0, decision?.certificate.round ?? 0));
}

/**
 * True if a message belongs to a branch of the chain that a revival has abandoned. Such a message is for a height above
 * the tip, and its round is from before the newest era ({@link firstRoundOf}).
 */
export const isGivenUp = (state: State, { height, round }: { readonly height: Height; readonly round: Round }) =>
  height >= state.current.height && round < firstRoundOf(state);

/**
 * True if the certificate belongs to a branch that a revival has abandoned. Attest certificates at the revival's height
 * are exempt, because a proposer may need one to re-propose a block from before the revival.
 */
export const isCertificateGivenUp = (state: State, certificate: Certificate): boolean =>
  isGivenUp(state, certificate) && !(certificate.type === "attest" && certificate.height === state.revival?.height);

/**
 * Forgets the current height's finality certificate if the certificate is from an earlier era than `round`. Only a
 * revival starts a new era, and that revival may have abandoned the certified block. The block may no longer exist
 * anywhere, so this node must stop waiting for it. Does nothing if this node is already storing the block.
 */
export function dropEarlierDecision(context: StepContext, round: Round): void {
  const { decision, rounds } = context.state.current;
  if (decision === null || decision.decideEmitted || decision.certificate.round >= eraStart(round)) return;
  editHeight(context).decision = null;
  for (const [at, { finalityCertificate }] of rounds)
    if (finalityCertificate !== null) editRound(context, at).finalityCertificate = null;
}

/**
 * True if a revival has jumped over this round of the current height. Such a round counts as nullified, although it has
 * no nullify certificate.
 */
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
 * Records a revival, which has two steps. First the validator promises to take part, and does not vote. Once all
 * participants have promised, the revival is open (`isOpen`), and the validator may vote again.
 * @param seat the seat that this validator gets back when the revival opens. `state.seat` cannot supply it: at a table
 *   with at most 3 seats, losing the stored votes sets `state.seat` to null (P17).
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

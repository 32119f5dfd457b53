/**
 * P43: what a revival changes in the rules. The participants jump to a round in which no validator can have voted, so those
 * that have lost memory may vote again. lib/validator/machine/requests/reviving.ts agrees on that round.
 */

import type { AttestationCertificate, Certificate } from "@/lib/protocol/chain/certificate";
import { eraStart } from "@/lib/protocol/chain/era";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import type { Revival } from "@/lib/protocol/chain/standing";
import { highestAttested, type State } from "@/lib/protocol/consensus/state";
import { editHeight, editRound, editState, note, type StepContext } from "@/lib/protocol/consensus/stepContext";

/** If the revival's height may have been decided before, the next one may have forgotten votes too. */
export function revivalAt({ revival }: Pick<State, "revival">, height: Height): Revival | undefined {
  if (revival === undefined) return undefined;
  return height === revival.height || (height === revival.height + 1 && revival.finalRound !== null)
    ? revival
    : undefined;
}

/** The first round of the newest era in which this node has entered a round, opened a revival or seen its height decided. */
export function firstRoundOf(state: State): Round {
  const { height, round, decision } = state.current;
  const revival = revivalAt(state, height);
  return eraStart(Math.max(round, revival?.isOpen ? revival.round : 0, decision?.certificate.round ?? 0));
}

/** True if a message for a height above the tip is of an earlier era. It belongs to a branch that a revival has given up. */
export const isGivenUp = (state: State, { height, round }: { readonly height: Height; readonly round: Round }) =>
  height >= state.current.height && round < firstRoundOf(state);

/** The same for a certificate. The block that a revival keeps was attested in the era before. */
export const isCertificateGivenUp = (state: State, certificate: Certificate): boolean =>
  isGivenUp(state, certificate) && !(certificate.type === "attest" && certificate.height === state.revival?.height);

/** Forgets a decision of an era before this round's, unless its block is being stored. No peer may have that block any more. */
export function dropEarlierDecision(context: StepContext, round: Round): void {
  const { decision, rounds } = context.state.current;
  if (decision === null || decision.decideEmitted || decision.certificate.round >= eraStart(round)) return;
  editHeight(context).decision = null;
  for (const [at, { finalityCertificate }] of rounds)
    if (finalityCertificate !== null) editRound(context, at).finalityCertificate = null;
}

/** Whether this round of the current height counts as nullified without a certificate. */
export function isSkipped(state: State, round: Round): boolean {
  const { height } = state.current;
  const revival = revivalAt(state, height);
  if (!revival?.isOpen || round >= revival.round) return false;
  return height > revival.height || round > (revival.finalRound ?? -1);
}

/** The highest attestation certificate below a round, except in rounds that a revival has passed over, whose blocks may be lost. */
export const latestAttested = (state: State, below = Number.POSITIVE_INFINITY): AttestationCertificate | null =>
  highestAttested(state.current, (round) => round < below && !isSkipped(state, round));

/** @param seat a validator of a small table has given up its seat when it lost memory (P17) */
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

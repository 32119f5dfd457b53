/**
 * P43: what a revival changes in the rules. The participants jump to a round in which no validator can have voted, so those
 * that have lost memory may vote again. lib/validator/machine/requests/reviving.ts agrees on that round.
 */
import type { AttestationCertificate } from "@/lib/protocol/chain/certificate";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import type { Revival } from "@/lib/protocol/chain/standing";
import { highestAttested, type State } from "@/lib/protocol/consensus/state";
import { editState, note, type StepContext } from "@/lib/protocol/consensus/stepContext";

/** If the revival's height may have been decided before, the next one may have forgotten votes too. */
export function revivalAt({ revival }: Pick<State, "revival">, height: Height): Revival | undefined {
  if (revival === undefined) return undefined;
  return height === revival.height || (height === revival.height + 1 && revival.finalRound !== null)
    ? revival
    : undefined;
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
  state.seat = seat;
  state.hasLostSeat = false;
  state.voteFloor = revival.height;
  state.mode = { type: "active" };
  note(context, { type: "voting" });
}

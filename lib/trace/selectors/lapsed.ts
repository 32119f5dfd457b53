/** Which seats have stopped voting, judged by the rounds alone. Links cannot tell, because a paused validator keeps them. */
import { isAtStandstill, presentRound } from "@/lib/trace/phase";
import type { RoundView, View } from "@/lib/trace/view";
import { failureOf } from "./failure";
import { failedRounds } from "./rounds";

export function hasLapsed(view: View, seat: number): boolean {
  // P44: validators mark a silent leader themselves.
  if (view.seat !== null) return view.seats[seat]?.silence !== undefined;
  const voters = stalledVoters(view);
  return voters === null ? hasMissedTurn(view, seat) : !voters.includes(seat);
}

/** P13: after the deadline, validators answer a Status with each other's votes. It is sent half a round later. */
const FORWARDED_AT = 1.5;
const RESPONSE_MS = 2_000;

/** The seats that have voted to end a round that is long overdue; null if the round is not. */
export function stalledVoters(view: View): readonly number[] | null {
  const round = presentRound(view);
  if (round === undefined || isAtStandstill(view)) return null;
  if (view.at < round.enteredAt + FORWARDED_AT * round.deadlineMs + RESPONSE_MS) return null;
  return [...round.nullified, ...round.finality].map(({ seat }) => seat);
}

/** Whether a recent round has failed for want of this seat, and nothing of the seat was seen since. */
function hasMissedTurn(view: View, seat: number): boolean {
  const from = Math.max(view.seatedFrom, view.decided[0]?.height ?? view.height);
  const failed = [...view.failed, ...failedRounds(view).map((it) => ({ ...it, height: view.height }))];
  const missed = failed.findLast((it) => it.height >= from && failureOf(view, it).seat === seat);
  if (missed === undefined || (view.seats[seat]?.votedAt ?? 0) >= missed.height) return false;
  // P44: a skipped validator's mark ends when the validator is heard again, even if its votes are too late to count.
  if (missed.skipped !== undefined && view.seats[seat]?.silence === undefined) return false;
  const isSince = ({ height }: { readonly height: number }) => height >= missed.height;
  const hasCommitted = ({ committer, drawn }: RoundView) => committer === seat && drawn !== null;
  return (
    !view.decided.filter(isSince).some(hasCommitted) &&
    !view.blocks.filter(isSince).some(({ proposer, signers }) => proposer === seat || signers?.includes(seat))
  );
}

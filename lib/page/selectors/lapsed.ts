/** Which seats have stopped voting, judged by the rounds alone. Links cannot tell, because a paused validator keeps them. */
import { currentRound, presentUnknown } from "@/lib/trace/phase";
import type { RoundView, View } from "@/lib/trace/view";
import { failureOf } from "./rounds";

export function hasLapsed(view: View, seat: number): boolean {
  // P44: validators mark a silent leader themselves.
  if (view.seat !== null) return view.seats[seat]?.silence !== undefined;
  const round = currentRound(view);
  if (round === undefined || presentUnknown(view) !== null || view.mode.type === "paused") return false;
  if (view.at < round.enteredAt + round.deadlineMs + RELAY_MS) return hasMissedTurn(view, seat);
  return !round.nullified.some((vote) => vote.seat === seat) && !round.finality.some((vote) => vote.seat === seat);
}

/** P13: after the deadline validators pass on each other's votes. An observer allows them this long. */
const RELAY_MS = 3_000;

/** Whether a recent round has failed for want of this seat, and nothing of the seat was seen since. */
function hasMissedTurn(view: View, seat: number): boolean {
  const from = Math.max(view.seatedFrom, view.decided[0]?.height ?? view.height);
  const missed = view.failed.findLast((it) => it.height >= from && failureOf(view, it).seat === seat);
  if (missed === undefined || (view.seats[seat]?.votedAt ?? 0) >= missed.height) return false;
  const isSince = ({ height }: { readonly height: number }) => height >= missed.height;
  const hasCommitted = ({ committer, drawn }: RoundView) => committer === seat && drawn !== null;
  return (
    !view.decided.filter(isSince).some(hasCommitted) &&
    !view.blocks.filter(isSince).some(({ proposer, signers }) => proposer === seat || signers?.includes(seat))
  );
}

/** The line about the last failed round, or about the round that cannot end. */

import { countOf } from "@/lib/base/format";
import { hasTimedOut, presentRound } from "@/lib/trace/phase";
import { failureOf } from "@/lib/trace/selectors/failure";
import { atStart } from "@/lib/trace/selectors/names";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { lastFailed, seatName, skippedAt } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";

export interface FailureStory {
  readonly height: number;
  readonly round: number;
  /** "no commitment from Ada.", or whole sentences if the round is stuck. */
  readonly text: string;
  /** True if it is the current round, which cannot end without a quorum. */
  readonly isStuck: boolean;
}

/**
 * The last failed round; null if this tab has seen none.
 * @param paused the seats that this page knows to be paused
 * @param isStalled true without a quorum. A round that has timed out then counts, because it cannot end.
 */
export function failureStory(now: View, paused: readonly number[] = [], isStalled = false): FailureStory | null {
  const stalled = isStalled ? timedOutRound(now) : null;
  const last = stalled ?? lastFailed(now);
  if (last === null) return null;
  const { height, round } = last;
  const view = asOf(now, height);
  const { words, cause, seat } = failureOf(now, round);
  const note = seat !== null && paused.includes(seat) ? ` ${atStart(seatName(view, seat))} is paused.` : "";
  const needed = countOf(now.table?.q ?? 0, "validator votes", "validators vote");
  const text = stalled === null ? `${words}.${note}` : `${atStart(cause)}${note} The round cannot end until ${needed}.`;
  return { height, round: round.round, text, isStuck: stalled !== null };
}

/** For a tab that has seen no round fail, as after a reload: the last failure that its blocks prove, if any. */
export function describeUnseenFailure(view: View): string | null {
  const block = view.blocks.findLast(({ height, finalRound }) => (finalRound ?? 0) > skippedAt(view, height));
  return block === undefined ? null : `A round of #${block.height} failed, but this tab has no recording of it.`;
}

function timedOutRound(view: View): ReturnType<typeof lastFailed> {
  const round = presentRound(view);
  return round?.nullified.length && hasTimedOut(view, round) ? { height: view.height, round } : null;
}

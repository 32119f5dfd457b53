/** The rounds that failed of late, and whose silence it was. */
import { countOf } from "@/lib/base/format";
import { movedSeat } from "@/lib/trace/seating";
import { failureOf } from "@/lib/trace/selectors/failure";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { failedRounds, isFailure, seatName } from "@/lib/trace/selectors/rounds";
import type { RoundView, View } from "@/lib/trace/view";

export interface Silences {
  /** Rounds of the newest blocks and of the current height, the current round not counted. */
  readonly rounds: number;
  readonly failed: number;
  /** Rounds that ended at once, because their leader was silent (P44). */
  readonly skipped: number;
  /** Most rounds first. */
  readonly causes: readonly Cause[];
}

export interface Cause {
  /** Null: no single seat failed to act, or its validator has left the table. */
  readonly seat: number | null;
  readonly words: string;
  readonly rounds: number;
}

/** "2 of the last 50 rounds failed" */
export function describeFailed({ rounds, failed, skipped }: Omit<Silences, "causes">): string {
  if (skipped > 0)
    return `${describeFailed({ rounds, failed, skipped: 0 })}, and ${countOf(skipped, "was", "were")} skipped`;
  if (rounds === 1) return failed === 0 ? "The last round did not fail" : "The last round failed";
  return `${failed === 0 ? "None" : failed} of the last ${countOf(rounds, "round")} failed`;
}

export function silencesOf(view: View): Silences {
  const since = view.blocks[0]?.height ?? view.height;
  const here = failedRounds(view);
  const before = view.blocks.reduce((sum, { finalRound }) => sum + (finalRound ?? 0), 0);
  const seen: readonly (RoundView & { readonly height?: number })[] = [
    ...view.failed.filter(({ height }) => height >= since),
    ...here,
  ];
  // By name, since a seat may have had several owners.
  const counts = new Map<string, Cause>();
  for (const round of seen) {
    const { seat } = failureOf(view, round);
    const then = round.height === undefined ? view : asOf(view, round.height);
    const words = seat === null ? "too few signatures" : seatName(then, seat);
    const present = seat === null ? null : movedSeat(then.table, seat, view.table);
    counts.set(words, { seat: present, words, rounds: (counts.get(words)?.rounds ?? 0) + 1 });
  }
  const causes = [...counts.values()];
  const ended = Math.max(before + here.length, seen.length);
  const skipped = seen.filter((round) => !isFailure(round)).length;
  const unseen = ended - seen.length;
  if (unseen > 0) causes.push({ seat: null, words: "not seen here", rounds: unseen });
  return {
    rounds: ended + view.blocks.length,
    failed: ended - skipped,
    skipped,
    causes: causes.toSorted((a, b) => b.rounds - a.rounds),
  };
}

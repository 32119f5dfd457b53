/** The starts of rounds in the trace, which the scrubber shows and jumps to. */
import { currentRound } from "./phase";
import type { TraceEvent } from "./trace";
import type { View } from "./view";

export interface RoundMark {
  /** The event by which the round was entered. */
  readonly seq: number;
  readonly at: number;
  readonly height: number;
  readonly round: number;
  /** True if the round before it, at the same height, was nullified and not skipped. */
  readonly afterFailure: boolean;
  /** P44: the round has ended at once, because its leader was silent. */
  readonly isSkipped?: true;
}

/** The mark of the round in which a history begins. */
export function marksAt(base: View): readonly RoundMark[] {
  const { seq, at, height } = base;
  const round = currentRound(base)?.round;
  return round === undefined ? [] : [{ seq, at, height, round, afterFailure: false }];
}

/** Adds a mark if the event starts a round, and notes a skip; else returns the same array. */
export function pushMark(marks: readonly RoundMark[], event: TraceEvent): readonly RoundMark[] {
  const last = marks.at(-1);
  if (event.type === "skipped" && last !== undefined) return marks.with(-1, { ...last, isSkipped: true });
  if (event.type !== "entered" || event.cause === "roused") return marks;
  const { seq, at, height, round, cause } = event;
  return [...marks, { seq, at, height, round, afterFailure: cause === "nullified" && !last?.isSkipped }];
}

/**
 * The mark that a step from `seq` leads to, if any.
 * @param step 1: forward; −1: back, first to the start of the current round, then to the one before
 */
export function nextMark(
  marks: readonly RoundMark[],
  seq: number,
  step: 1 | -1,
  isWanted: (mark: RoundMark) => boolean = () => true,
): RoundMark | undefined {
  return step === 1
    ? marks.find((mark) => mark.seq > seq && isWanted(mark))
    : marks.findLast((mark) => mark.seq < seq && isWanted(mark));
}

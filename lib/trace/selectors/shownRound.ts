/**
 * The round that the ring, its sentences and the top bar show. Votes take milliseconds, so a finished round lingers
 * during the next clearing phase, in which nothing else happens. At a pace too fast to follow, it stays until the next
 * round has finished.
 */
import { currentRound, isAtStandstill, presentUnknown, skippedNow } from "@/lib/trace/phase";
import type { BlockSummary } from "@/lib/trace/trace";
import type { FailedRoundView, RoundView, View } from "@/lib/trace/view";
import { failedRounds, isFailure } from "./rounds";

export interface ShownRound extends FailedRoundView {
  /** Null while it is in progress. */
  readonly outcome: "final" | "failed" | null;
}

/** Undefined while the tab does not know the table's present. */
export function shownRound(view: View, lingers: boolean): ShownRound | undefined {
  if (presentUnknown(view) !== null) return undefined;
  const finished = lingers ? lastFinished(view) : undefined;
  const round = finished ?? currentRound(view);
  if (round === undefined) return undefined;
  const height = finished?.height ?? view.height;
  const block = view.blocks.at(-1);
  if (block?.height === height && block.finalRound === round.round)
    return { ...round, height, finality: withSigners(round, block), outcome: "final" };
  return { ...round, height, outcome: finished === undefined ? null : "failed" };
}

/** A certificate may bring votes that did not arrive one by one. */
const withSigners = ({ finality }: RoundView, { signers, finalAtMs }: BlockSummary): RoundView["finality"] => [
  ...finality,
  ...(signers ?? [])
    .filter((seat) => !finality.some((it) => it.seat === seat))
    .map((seat) => ({ seat, at: finalAtMs })),
];

/** Passes over skipped rounds (P44), which end with or before their draw, and over a round of other validators (P28). */
function lastFinished(view: View): FailedRoundView | undefined {
  const { height, tip, decided, seatedFrom } = view;
  if (tip.height >= height) return undefined;
  const failed = failedRounds(view).findLast(isFailure);
  if (failed !== undefined) return { ...failed, height };
  const last = decided.at(-1);
  return last?.height === tip.height && last.height >= seatedFrom ? last : undefined;
}

/**
 * A commitment that is sent when the clearing phase ends has this long to arrive, and so have the votes that skip a silent
 * proposer. The headline then changes only once.
 */
const MESSAGE_MS = 400;

/** A viewer cannot follow rounds that are shorter than this even without transactions. */
const FOLLOWED_MIN_MS = 500;
/** At such a pace, a round that lasts this long is idle or stuck, and is shown. */
const OVERLONG_MS = 1_500;

/**
 * Milliseconds for which the finished round still lingers; 0 if none does.
 * @param isFullSpeed false if the viewer steps through events or has slowed time, and so can follow any pace
 */
export function lingerMs(view: View, nowMs: number, isFullSpeed = true): number {
  const [finished, current] = [lastFinished(view), currentRound(view)];
  if (finished === undefined || current === undefined) return 0;
  if (isAtStandstill(view) || presentUnknown(view) !== null) return 0;
  const after = finished.height === view.height ? finished.round : -1;
  const next = view.rounds.find(({ round, enteredAt }) => round > after && enteredAt > 0) ?? current;
  const params = view.table?.params;
  if (isFullSpeed && params !== undefined && params.clearingMs + params.idleMs < FOLLOWED_MIN_MS)
    return Math.max(0, next.enteredAt + OVERLONG_MS - nowMs);
  if (current.proposal !== null) return 0;
  const isUnsettled = current.drawn === null || skippedNow(view) !== undefined;
  return Math.max(0, current.enteredAt + current.clearingMs + (isUnsettled ? MESSAGE_MS : 0) - nowMs);
}

/** The rounds of its height that ended before it. */
export const roundsBefore = (view: View, { height, round }: ShownRound): readonly RoundView[] =>
  (height === view.height ? failedRounds(view) : view.failed.filter((it) => it.height === height)).filter(
    (it) => it.round < round,
  );

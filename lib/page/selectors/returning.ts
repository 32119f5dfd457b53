/** Summarises what happened while the tab was hidden. */
import { countOf } from "@/lib/base/words";
import { currentRound } from "@/lib/trace/phase";
import type { View } from "@/lib/trace/view";
import { skippedAt } from "./rounds";

export interface Absence {
  readonly awayMs: number;
  readonly blocks: number;
  /** Rounds that failed meanwhile, as far as known. */
  readonly failedRounds: number;
  /** Whether those are all: for old blocks, and blocks that are final by descent, the round is unknown. */
  readonly isExact: boolean;
}

/** Shorter absences are not reported. */
const AWAY_MIN_MS = 20_000;
const MINUTE_MS = 60_000;

export interface Departure {
  readonly atMs: number;
  /** Of the last final block. */
  readonly height: number;
  /** The round at the next height; earlier ones had failed already. */
  readonly round: number;
}

export const departureFrom = (view: View, atMs: number): Departure => ({
  atMs,
  height: view.tip.height,
  round: roundsOver(view),
});

/** @returns null if there is nothing to report */
export function absenceSince({ atMs, height, round }: Departure, view: View, nowMs: number): Absence | null {
  const awayMs = nowMs - atMs;
  if (awayMs < AWAY_MIN_MS) return null;
  const blocks = Math.max(0, view.tip.height - height);
  const missed = view.blocks.filter((block) => block.height > height);
  const ends = missed.map((block) => ({ height: block.height, failed: block.finalRound }));
  ends.push({ height: view.tip.height + 1, failed: roundsOver(view) });
  const failedRounds = ends.reduce((sum, end) => {
    const before = end.height === height + 1 ? round : 0;
    return sum + Math.max(0, (end.failed ?? 0) - before - skippedAt(view, end.height));
  }, 0);
  if (blocks === 0 && failedRounds === 0) return null;
  return { awayMs, blocks, failedRounds, isExact: missed.length >= blocks && ends.every((end) => end.failed !== null) };
}

/** Rounds that are over at the height above the tip. */
const roundsOver = (view: View): number => (view.height === view.tip.height + 1 ? (currentRound(view)?.round ?? 0) : 0);

export function absenceWords({ awayMs, blocks, failedRounds, isExact }: Absence): string {
  const away = awayMs < MINUTE_MS ? `${Math.floor(awayMs / 1_000)} s` : `${Math.round(awayMs / MINUTE_MS)} min`;
  const made = `This tab was hidden for ${away}: ${countOf(blocks, "block")}`;
  if (!isExact && failedRounds === 0) return `${made}; how many rounds failed is not known here.`;
  return `${made}, ${isExact ? "" : "at least "}${countOf(failedRounds, "failed round")}.`;
}

/**
 * Searches the history before the list of newest events, in memory and in the archive, newest first. One search reads a
 * bounded number of segments; the next one continues from there.
 */

import type { History } from "@/lib/trace/history";
import type { TraceEvent } from "@/lib/trace/trace";

/** Events found in one search. */
export const FOUND_AT_ONCE_MAX = 1_000;
/** Segments read in one search, of 1 000 events each: about a second. */
export const PIECES_AT_ONCE_MAX = 50;
/** Older events displayed at most: about 10 MB. */
export const OLDER_EVENTS_MAX = 20_000;

export interface Older {
  /** Oldest first. */
  readonly found: readonly TraceEvent[];
  /** The first event that was searched. */
  readonly from: number;
  /** The archive no longer has the events before it. */
  readonly isLost: boolean;
}

/** @param before only events with lower numbers are searched */
export async function searchOlder(
  history: Pick<History, "range" | "pieceBefore">,
  before: number,
  isWanted: (event: TraceEvent) => boolean,
): Promise<Older> {
  let older: Older = { found: [], from: before, isLost: false };
  for (let pieces = 0; pieces < PIECES_AT_ONCE_MAX && older.from > history.range().first; pieces++) {
    const piece = await history.pieceBefore(older.from);
    // The archive has dropped the segment, or another session has begun.
    if (piece === null) return { ...older, isLost: true };
    older = { found: [...piece.events.filter(isWanted), ...older.found], from: piece.base.seq + 1, isLost: false };
    if (older.found.length >= FOUND_AT_ONCE_MAX) break;
  }
  return older;
}

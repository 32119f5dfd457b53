/**
 * P22: tracks the blocks that were skipped and are not backfilled yet, as one span of heights that contains them all.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { Span } from "@/lib/validator/records/blocks";

/**
 * Extends the span of heights that await backfill by the blocks that the node skips: those above the tip and below
 * `until`.
 */
export const withSkipped = (missing: Span | null, tipHeight: Height, until: Height): Span => ({
  from: missing?.from ?? tipHeight + 1,
  until,
});

/**
 * Returns what is left of the span `missing` once all blocks in the span `whole` are backfilled. The missing span
 * shrinks only from its upper end: [10, 50) without [30, 50) is [10, 30). If the node skipped more blocks during the
 * backfill, `missing` has grown beyond the end of `whole`, and is returned unchanged.
 */
export function withoutWhole(missing: Span | null, whole: Span | null): Span | null {
  if (missing === null || whole === null || whole.until < missing.until) return missing;
  const until = Math.min(missing.until, whole.from);
  return missing.from < until ? { from: missing.from, until } : null;
}

/**
 * P22: a node that is far behind skips blocks, and downloads them later (backfill). This file tracks the blocks that
 * are still missing, as a single span of heights that contains them all.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { Span } from "@/lib/validator/records/blocks";

/**
 * Adds newly skipped blocks to `missing`, the span of heights that await backfill. The skipped blocks are those above
 * `tipHeight` and below `until`.
 */
export const withSkipped = (missing: Span | null, tipHeight: Height, until: Height): Span => ({
  from: missing?.from ?? tipHeight + 1,
  until,
});

/**
 * Returns the heights that still await backfill. `missing` is the span that awaited backfill so far, and `whole` is a
 * span whose blocks are now all stored. `missing` shrinks only from its upper end: [10, 50) without [30, 50) is
 * [10, 30).
 *
 * If `missing` ends above `whole`, it is returned unchanged. That happens if the node skipped more blocks during the
 * backfill.
 */
export function withoutWhole(missing: Span | null, whole: Span | null): Span | null {
  if (missing === null || whole === null || whole.until < missing.until) return missing;
  const until = Math.min(missing.until, whole.from);
  return missing.from < until ? { from: missing.from, until } : null;
}

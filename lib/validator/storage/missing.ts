/**
 * P22: tracks the blocks that were skipped and are not backfilled yet, as one span of heights that contains them all.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { Span } from "@/lib/validator/records/blocks";

/** Returns the missing span after the blocks between the tip and `until` were skipped. */
export const withSkipped = (missing: Span | null, tipHeight: Height, until: Height): Span => ({
  from: missing?.from ?? tipHeight + 1,
  until,
});

/**
 * Returns the missing span after all blocks of `whole` were backfilled. The span shrinks only from its upper end, and
 * only if `whole` reaches that end, because more blocks may have been skipped in the meantime.
 */
export function withoutWhole(missing: Span | null, whole: Span | null): Span | null {
  if (missing === null || whole === null || whole.until < missing.until) return missing;
  const until = Math.min(missing.until, whole.from);
  return missing.from < until ? { from: missing.from, until } : null;
}

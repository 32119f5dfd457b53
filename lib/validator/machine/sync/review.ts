/**
 * P22: schedules the review, a background check of stored certificates.
 * Sync verifies only the last certificate in each batch of blocks, so the others may be missing or forged. To verify
 * that a block is final, clients need a valid certificate at least every 16 blocks. The review finds longer runs of
 * blocks without one, and downloads certificates while the peers that hold them are still connected.
 * The node keeps the review's schedule only in memory. After a restart, it downloads a missing certificate when a
 * client reads the block.
 */
import { doubled } from "@/lib/base/doubled";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Context } from "@/lib/validator/machine/state/context";
import type { Job, Review } from "@/lib/validator/machine/state/historyState";
import type { Span } from "@/lib/validator/records/blocks";
import { BACKGROUND_DELAY_MS } from "./backfill";

/**
 * The maximum number of height ranges in each of the lists `waiting` and `lacking` (P23). Adjacent ranges are merged,
 * so the lists are normally short.
 */
const SPANS_MAX = 256;
/** The maximum delay before missing certificates are requested again. The delay doubles after each failed attempt. */
const RETRY_MAX_MS = 300_000;

/** Schedules a check of the certificates in this range of heights, whose blocks were downloaded from a peer. */
export function reviewLater({ node, now }: Context, span: Span): void {
  const { review } = node.history;
  const from = Math.max(span.from, node.kept.height);
  if (from >= span.until && from > span.from) return;
  merge(review.waiting, { ...span, from });
  review.dueMs ??= now.monotonicMs + BACKGROUND_DELAY_MS;
}

/**
 * When the retry delay has passed, schedules another check of the height ranges whose certificates are still missing.
 */
export function retryLacking(context: Context): void {
  const { review } = context.node.history;
  if (review.retryAtMs === null || context.now.monotonicMs < review.retryAtMs) return;
  review.retryAtMs = null;
  for (const span of review.lacking.splice(0)) reviewLater(context, span);
}

/**
 * Plans the next certificate check after a job has finished.
 * @param proven the highest block that the job has covered with a valid certificate; null if the job found no
 * certificate
 */
export function onReviewed({ node, now }: Context, { task, beganMs }: Job, proven: Height | null): void {
  const { review } = node.history;
  const nowMs = now.monotonicMs;
  const next = proven === null ? task.from + task.count : proven + 1;
  if (proven === null) merge(review.lacking, { from: task.from, until: next });
  // Remove the checked heights from the first range in `review.waiting`, the queue of unchecked heights. Use the
  // queue's current contents, because that range may have been extended or dropped while the job was running.
  const [first] = review.waiting;
  if (first?.from === task.from) review.waiting.splice(0, 1, ...(next < first.until ? [{ ...first, from: next }] : []));
  // Pause for as long as the job took, so that these checks run at most half of the time and do not starve consensus.
  review.dueMs = review.waiting.length > 0 ? nowMs + (nowMs - beganMs) : null;
  if (review.dueMs === null && review.retryAtMs === null) planRetry(review, nowMs);
}

function planRetry(review: Review, nowMs: number): void {
  const delayMs = doubled(Math.max(BACKGROUND_DELAY_MS, review.retryDelayMs), RETRY_MAX_MS);
  review.retryDelayMs = review.lacking.length === 0 ? 0 : delayMs;
  if (review.lacking.length > 0) review.retryAtMs = nowMs + delayMs;
}

/**
 * Appends a range of heights to the list, or merges it into the list's last range if the two are adjacent or overlap.
 * If the list is full, drops the oldest range.
 */
function merge(spans: Span[], span: Span): void {
  const last = spans.at(-1);
  if (last !== undefined && span.from <= last.until + 1 && last.from <= span.until + 1)
    spans[spans.length - 1] = { from: Math.min(last.from, span.from), until: Math.max(last.until, span.until) };
  else if (spans.push(span) > SPANS_MAX) spans.shift();
}

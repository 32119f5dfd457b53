/**
 * P19: a `SentLog` tracks the transactions and blocks that this node has sent on one link and that may still be in
 * transit, so that the node does not send them again. Each transmission of a transaction or block is called a copy.
 * Links are reliable, so a second copy would only make the link's send queue longer.
 *
 * Peers do not acknowledge transactions. This node therefore estimates when a copy arrives, assuming a very slow link.
 * If the peer keeps requesting a transaction, the node treats the copy as lost. A `SentLog` is plain data that only the
 * functions in this file change.
 */
import { remember } from "@/lib/base/recent";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";

export interface SentLog {
  readonly copies: Map<TxId | BlockId, Copy>;
  /** The monotonic time at which a very slow link would have delivered everything that was sent so far. */
  drainedAtMs: number;
  /**
   * The time from which `copies` may be cleared. It is later than `drainedAtMs`, because the link may be even slower
   * than assumed. If the peer then requests a transaction again, this node must still know that it has sent a copy.
   */
  keptUntilMs: number;
}

interface Copy {
  /**
   * The predecessor that this node stated when it sent the transaction: the ID of the pending transaction just before
   * it in the same mempool queue (lane). Null if there was no such transaction, and undefined if this node could not
   * name it.
   */
  readonly after: TxId | null | undefined;
  untilMs: number;
  readonly isRepeated: boolean;
}

/** The assumed speed of a link: 200 kbit/s, as when five links share an uplink of 1 Mbit/s. */
const SLOW_BYTES_PER_MS = 25;
/**
 * A copy counts as in transit only if its estimated queueing time is at least this long. A faster copy arrives before
 * the peer would request it. If a request comes anyway, the peer really lacks the item, and this node sends it again.
 */
const QUEUED_MIN_MS = 150;
/**
 * The cap on the estimated queueing time. The estimate assumes a slow link, so without the cap, a fast and busy link
 * would seem to have hours of data queued.
 */
export const QUEUED_MAX_MS = 15_000;
/**
 * How long this node ignores a peer's requests for a transaction that may be in transit, counted from the first ignored
 * request. If the peer still requests the transaction after this time, the copy counts as lost, and this node sends
 * another. For example, the peer may have dropped the first copy because a buffer was full.
 */
export const LOST_AFTER_MS = 3_000;
/** P23: the maximum number of entries in a link's `copies`. That many entries take about 2 MB of memory. */
const COPIES_MAX = 16_384;

export const createSentLog = (): SentLog => ({
  copies: new Map(),
  drainedAtMs: Number.NEGATIVE_INFINITY,
  keptUntilMs: 0,
});

export function noteSent(log: SentLog, id: TxId | BlockId, after: Copy["after"], bytes: number, nowMs: number): void {
  if (nowMs >= log.keptUntilMs) {
    log.copies.clear();
    log.keptUntilMs = nowMs + QUEUED_MAX_MS;
  }
  const queuedMs = Math.min(QUEUED_MAX_MS, Math.max(0, log.drainedAtMs - nowMs) + bytes / SLOW_BYTES_PER_MS);
  log.drainedAtMs = nowMs + queuedMs;
  const isRepeated = log.copies.has(id);
  // The send queue seems short, so set `untilMs` to now: this node serves any later request at once. Still record the
  // copy, so that the next copy counts as a repeat. The link can be slower than estimated if other links fill the
  // uplink.
  if (queuedMs < QUEUED_MIN_MS) {
    remember(log.copies, id, { after, untilMs: nowMs, isRepeated }, COPIES_MAX);
    return;
  }
  log.keptUntilMs = log.drainedAtMs + QUEUED_MAX_MS;
  // Ignore requests for this ID until the copy has probably arrived. If this is not the first copy, the link is
  // probably slower than assumed, so ignore the requests for twice as long.
  const untilMs = nowMs + (isRepeated ? Math.min(QUEUED_MAX_MS, 2 * queuedMs) : queuedMs);
  remember(log.copies, id, { after, untilMs, isRepeated }, COPIES_MAX);
}

/**
 * True if this node should respond to a peer's request for a transaction or block. The node ignores the request while
 * an earlier copy may still be in transit. `isNews` and `isUrgent` can each justify a second copy anyway.
 * @param isNews a callback that is called with the predecessor that the earlier copy named ({@link Copy.after}). The
 *   callback must return true if this node would now name a different predecessor for the transaction.
 * @param isUrgent whether a consensus round depends on the transaction
 */
export function takeRequest(
  log: SentLog,
  id: TxId | BlockId,
  nowMs: number,
  isNews: (after: Copy["after"]) => boolean,
  isUrgent = false,
): boolean {
  const copy = log.copies.get(id);
  if (copy === undefined || nowMs >= copy.untilMs) return true;
  // Ignore the request if this node has already sent two copies. If neither has arrived, the link is slow, and a third
  // copy would only slow it further.
  if (copy.isRepeated) return false;
  if (isUrgent || isNews(copy.after)) return true;
  copy.untilMs = Math.min(copy.untilMs, nowMs + LOST_AFTER_MS);
  return false;
}

/**
 * P19: tracks the transactions and blocks that this node has sent on one link and that may still be in transit. Links
 * are reliable, so a second copy would only lengthen the queue that delays the first. No message acknowledges a
 * transaction, so the log assumes a very slow link, and treats a transaction as lost if the peer keeps requesting it.
 * The log is plain data that only these functions change.
 */
import { remember } from "@/lib/base/recent";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";

export interface SentLog {
  readonly copies: Map<TxId | BlockId, Copy>;
  /** The monotonic time at which a very slow link would have delivered everything. */
  drainedAtMs: number;
  /**
   * When `copies` may be cleared. This is later than `drainedAtMs`, so that even on a link that is slower than assumed,
   * the log notices when a transaction is sent a second time.
   */
  keptUntilMs: number;
}

interface Copy {
  /**
   * The predecessor (the transaction before this one in its origin's order) that was sent with this copy. Null means
   * `none`, and undefined means `unknown`.
   */
  readonly after: TxId | null | undefined;
  untilMs: number;
  readonly isRepeated: boolean;
}

/** The assumed speed of a link, 200 kbit/s. That is the speed of one of five links that share an uplink of 1 Mbit/s. */
const SLOW_BYTES_PER_MS = 25;
/**
 * If a copy's estimated queueing time is shorter than this, later requests for it are never ignored. Such a copy
 * arrives before the peer would send a request for it.
 */
const QUEUED_MIN_MS = 150;
/** The cap on the estimated queueing time. Without it, a fast link under load would seem to be hours behind. */
export const QUEUED_MAX_MS = 15_000;
/**
 * If this node has ignored a request, and the peer requests the same transaction again this much later, the first copy
 * counts as lost. For example, the peer may have dropped that copy because a buffer was full.
 */
export const LOST_AFTER_MS = 3_000;
/** P23: the maximum number of tracked copies, which take about 2 MB of memory per link. */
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
  // The queue is short, so a later request for this ID will be served. The copy is still recorded, so that a second
  // copy is recognized as a repeat: the link may be slower than it seems, if other links fill the shared uplink.
  if (queuedMs < QUEUED_MIN_MS) {
    remember(log.copies, id, { after, untilMs: nowMs, isRepeated }, COPIES_MAX);
    return;
  }
  log.keptUntilMs = log.drainedAtMs + QUEUED_MAX_MS;
  // The need for a second copy suggests a link that is slower than assumed.
  const untilMs = nowMs + (isRepeated ? Math.min(QUEUED_MAX_MS, 2 * queuedMs) : queuedMs);
  remember(log.copies, id, { after, untilMs, isRepeated }, COPIES_MAX);
}

/**
 * Decides whether to respond to a peer's request for a transaction or block. False means that the request is ignored,
 * because an earlier copy may still be in transit.
 * @param isNews takes the predecessor that was sent with the earlier copy. Returns true if this node would now name a
 * different predecessor, so that the peer may need a new copy.
 * @param isUrgent whether a round depends on the transaction, which justifies one more copy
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
  // A link that has delivered neither of two copies is slow, and a third would only slow it further.
  if (copy.isRepeated) return false;
  if (isUrgent || isNews(copy.after)) return true;
  copy.untilMs = Math.min(copy.untilMs, nowMs + LOST_AFTER_MS);
  return false;
}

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
   * When `copies` may be cleared. This is later than `drainedAtMs`, because the link may be even slower than assumed.
   * On such a link the peer requests a transaction again, and `copies` must still show that it was already sent.
   */
  keptUntilMs: number;
}

interface Copy {
  /**
   * The ID that this node named as the transaction's predecessor when it sent this copy. The predecessor is the
   * previous pending transaction in the same mempool queue (lane). Null means that no predecessor was pending.
   * Undefined means that this node could not name the predecessor.
   */
  readonly after: TxId | null | undefined;
  untilMs: number;
  readonly isRepeated: boolean;
}

/** The assumed speed of a link, 200 kbit/s. That is the speed of one of five links that share an uplink of 1 Mbit/s. */
const SLOW_BYTES_PER_MS = 25;
/**
 * A sent transaction counts as in transit only if its estimated time in the send queue is at least this long. With a
 * shorter queue, the transaction arrives before the peer would request it. A request then means that the peer really
 * lacks the transaction, so this node sends it again.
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
  // If the estimated send queue is short, later requests for this ID are served at once. Record the copy anyway, so
  // that a second copy is recognized as a repeat. The peer may well request a second copy: if other links fill the
  // shared uplink, this link is slower than estimated.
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
 * Decides whether to respond to a peer's request for a transaction or block. Returns false if the request should be
 * ignored, because an earlier copy may still be in transit.
 * @param isNews called with the predecessor (the transaction that must come first) that the earlier copy named. It
 *   returns true if this node would now name a different predecessor, which justifies one more copy.
 * @param isUrgent whether a round depends on the transaction, which also justifies one more copy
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

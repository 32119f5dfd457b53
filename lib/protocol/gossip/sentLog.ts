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
   * If the peer then requests a transaction again, the log must still know that this node has already sent it.
   */
  keptUntilMs: number;
}

interface Copy {
  /**
   * The ID that this node named as the transaction's predecessor when it sent this copy. The predecessor is the
   * previous transaction that was submitted to the same node. Null means that no predecessor was pending, and undefined
   * means that this node did not know the predecessor.
   */
  readonly after: TxId | null | undefined;
  untilMs: number;
  readonly isRepeated: boolean;
}

/** The assumed speed of a link, 200 kbit/s. That is the speed of one of five links that share an uplink of 1 Mbit/s. */
const SLOW_BYTES_PER_MS = 25;
/**
 * The shortest estimated time in the send queue for which a sent transaction counts as in transit. With a shorter
 * queue, the transaction arrives before the peer would request it. If the peer requests it anyway, the peer really
 * lacks it, so this node sends it again.
 */
const QUEUED_MIN_MS = 150;
/**
 * The cap on the estimated queueing time. The estimate assumes a slow link, so without the cap, a fast and busy link
 * would seem to have hours of data queued.
 */
export const QUEUED_MAX_MS = 15_000;
/**
 * The time after which a sent transaction counts as lost, measured from the first request for it that this node has
 * ignored because the transaction might be in transit. If the peer still requests the transaction after this time, this
 * node sends it again. For example, the peer may have dropped it because a buffer was full.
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
  // The estimated send queue is short, so do not ignore later requests for this ID. Still record the ID, so that this
  // node notices if it sends the ID a second time. That can happen if other links fill the shared uplink, which makes
  // this link slower than estimated.
  if (queuedMs < QUEUED_MIN_MS) {
    remember(log.copies, id, { after, untilMs: nowMs, isRepeated }, COPIES_MAX);
    return;
  }
  log.keptUntilMs = log.drainedAtMs + QUEUED_MAX_MS;
  // Ignore requests for this ID until the data has probably arrived. If this node has sent the same ID before, the link
  // is probably slower than assumed, so ignore them for twice as long.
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
  // This node has already sent the ID twice. If neither copy has arrived, the link is slow, and a third copy would only
  // slow it further.
  if (copy.isRepeated) return false;
  if (isUrgent || isNews(copy.after)) return true;
  copy.untilMs = Math.min(copy.untilMs, nowMs + LOST_AFTER_MS);
  return false;
}

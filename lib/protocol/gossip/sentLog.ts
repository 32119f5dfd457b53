/**
 * P19: the transactions and blocks that may still be on their way over one link. Links are reliable, so another copy would only lengthen
 * the queue that delays the first. No message acknowledges a transaction, so the log assumes a very slow link, and believes a
 * peer that keeps asking. Plain data that only these functions change.
 */
import { remember } from "@/lib/base/recent";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";

export interface SentLog {
  readonly copies: Map<TxId | BlockId, Copy>;
  /** The monotonic time at which a very slow link would have delivered everything. */
  drainedAtMs: number;
  /** The copies outlast that time, so that a repetition on an even slower link is still known as one. */
  keptUntilMs: number;
}

interface Copy {
  /** The predecessor that it named: null for none, and undefined for `unknown`. */
  readonly after: TxId | null | undefined;
  untilMs: number;
  readonly isRepeated: boolean;
}

/** 200 kbit/s: one of five links that share an uplink of 1 Mbit/s. */
const SLOW_BYTES_PER_MS = 25;
/** With less in its queue, a link delivers a transaction before the peer can miss it. */
const QUEUED_MIN_MS = 150;
/** A fast link under load would otherwise seem to be hours behind. */
export const QUEUED_MAX_MS = 15_000;
/** A peer that still asks this long after an ignored request has lost the transaction, for example to a full buffer. */
export const LOST_AFTER_MS = 3_000;
/** P23: about 2 MB of memory for a link. */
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
  // Such a copy holds back no request. It still counts, because other links can have filled the shared uplink.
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
 * Whether a request gets the transaction.
 * @param isNews whether the peer may need a copy that names another predecessor than this one
 * @param isUrgent whether a round depends on it, which is worth one more copy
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

/**
 * Replay protection for the dial messages of one sender. They take several routes and so may arrive twice or out of order;
 * a sliding window over sequence numbers, as in RFC 6347 §4.1.2.6, accepts each once and none older than the window.
 */

/** A sender numbers its dial messages to all recipients together: 63 dials are about 200 dial messages, and as many again if all are repeated. */
const WINDOW = 1_024;

export interface ReplayWindow {
  highest: number;
  /** Accepted numbers within WINDOW below `highest`. */
  readonly seen: Set<number>;
}

export const createReplayWindow = (): ReplayWindow => ({ highest: -1, seen: new Set() });

/** Accepts `seq` if it is new and inside the window. */
export function isFirst(window: ReplayWindow, seq: number): boolean {
  if (seq <= window.highest - WINDOW || window.seen.has(seq)) return false;
  window.seen.add(seq);
  if (seq > window.highest) {
    window.highest = seq;
    if (window.seen.size > WINDOW) forget(window);
  }
  return true;
}

function forget(window: ReplayWindow): void {
  for (const seq of window.seen) if (seq <= window.highest - WINDOW) window.seen.delete(seq);
}

/** Exponential backoff with jitter, so that many tabs that were disconnected together do not reconnect together. */
import { doubled } from "@/lib/base/doubled";

export interface BackoffDeps {
  /** Calls back once after `delayMs`; returns how to cancel. */
  schedule(callback: () => void, delayMs: number): () => void;
  /** 0 ≤ x < 1. */
  random(): number;
}

export interface Backoff {
  /** Schedules an attempt after the next pause, at least `leastMs`. Replaces a pending one. */
  again(attempt: () => void, leastMs?: number): void;
  /** After a success: restarts with the shortest pause and cancels a pending attempt. */
  reset(): void;
}

const FIRST_MS = 500;
/** Usually the event stream notices first that the server is back; this matters where the stream is blocked. */
const LONGEST_MS = 15_000;

export function createBackoff({ schedule, random }: BackoffDeps): Backoff {
  let ceilingMs = FIRST_MS;
  let cancel = (): void => {};
  return {
    again(attempt, leastMs = 0) {
      cancel();
      cancel = schedule(attempt, Math.max(leastMs, ceilingMs * (0.5 + random() / 2)));
      ceilingMs = doubled(ceilingMs, LONGEST_MS);
    },
    reset() {
      cancel();
      ceilingMs = FIRST_MS;
    },
  };
}

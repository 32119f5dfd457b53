/** Decides whether a copy of a table, such as its archive or its Ethereum chain, is current. */
import { setTimeout as sleep } from "node:timers/promises";

export interface Pace {
  /** Whether the copy has every block that was known at some time in the last {@link TRAILING_MS}. */
  isCurrent(): boolean;
  /**
   * Resolves to false if the copy is not current after this time, or once `isHopeless`. Callers that wait resume in the order
   * of their calls.
   */
  wait(ms: number, isHopeless?: () => boolean): Promise<boolean>;
}

/** On a busy table a copy may never be exactly level, and one block can take seconds to execute. */
export const TRAILING_MS = 5_000;
/** A request waits this long for a copy that is starting or behind. */
export const CATCH_UP_MS = 10_000;
const POLL_MS = 10;

/**
 * The heights are read only when a caller asks, so the first response after a pause may be false until the next block is copied.
 * @param newest the height of the table's newest block; null while it is unknown
 * @param copied null while the copy does not exist
 */
export function createPace(newest: () => number | null, copied: () => number | null): Pace {
  let target: { readonly height: number; readonly knownMs: number } | null = null;
  let levelMs = Number.NEGATIVE_INFINITY;
  let look: Promise<void> | null = null;

  function isCurrent(): boolean {
    const [known, height, nowMs] = [newest(), copied(), performance.now()];
    if (known === null || height === null) [target, levelMs] = [null, Number.NEGATIVE_INFINITY];
    else if (height >= known) [target, levelMs] = [null, nowMs];
    else if (target === null || height >= target.height) {
      levelMs = target?.knownMs ?? levelMs;
      target = { height: known, knownMs: nowMs };
    }
    return nowMs - levelMs <= TRAILING_MS;
  }

  return {
    isCurrent,
    async wait(ms, isHopeless) {
      for (const untilMs = performance.now() + ms; !isCurrent(); await look) {
        if (performance.now() >= untilMs || isHopeless?.()) return false;
        look ??= sleep(POLL_MS).then(() => {
          look = null;
        });
      }
      return true;
    },
  };
}

/**
 * Watches the free space on the disk. New transactions are refused well before it is full, so that votes still fit
 * (P22). Browsers only estimate, so the estimate is read again and again and leaves a margin. Chromium 156 reports 10
 * GiB more than a page uses, whatever the disk has: there only a failed write tells that it is full.
 */
import type { Clock } from "@/lib/validator/runtime/timers";
import type { Store } from "@/lib/validator/storage/store";

/** An estimate may walk over all files of the origin. */
const POLL_MS = 10_000;
/** A table in idle mode stores one empty block a minute, so it needs only one estimate in this many. */
const IDLE_EVERY = 6;
/** The last tenth is kept free, and of a large disk so many bytes: room for the blocks and votes of several days. */
const KEPT_FRACTION = 0.1;
const KEPT_BYTES = 256 * 2 ** 20;

/** From this part of the quota on, storage is short: a tab starts to prune, well before it must refuse transactions. */
const SHORT_FRACTION = 0.75;

const UNKNOWN = { usedBytes: 0, quotaBytes: null };

/** Reports at once and then every ten seconds, or every minute while idle; returns how to stop. */
export function watchDisk(
  store: Pick<Store, "usage">,
  clock: Clock,
  emit: (full: boolean, isShort: boolean) => void,
  isIdle = (): boolean => false,
): () => void {
  let stopped = false;
  let cancel = (): void => {};
  async function poll(): Promise<void> {
    // Without an estimate, only a failed write tells that the disk is full.
    const { usedBytes, quotaBytes } = await store.usage().catch(() => UNKNOWN);
    if (stopped) return;
    if (quotaBytes === null) emit(false, false);
    else emit(isAlmostFull(usedBytes, quotaBytes), usedBytes >= SHORT_FRACTION * quotaBytes);
    wait(IDLE_EVERY - 1);
  }
  function wait(skipsLeft: number): void {
    cancel = clock.schedule(POLL_MS, () => (skipsLeft > 0 && isIdle() ? wait(skipsLeft - 1) : void poll()));
  }
  void poll();
  return () => {
    stopped = true;
    cancel();
  };
}

/** Whether a node refuses new transactions at this usage. */
export const isAlmostFull = (usedBytes: number, quotaBytes: number): boolean =>
  quotaBytes - usedBytes <= Math.min(KEPT_FRACTION * quotaBytes, KEPT_BYTES);

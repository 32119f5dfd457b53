/** Runs the steps of a worker's job in slices, so that the worker answers requests in between. */
import { sleep } from "@/lib/base/sleep";

const SLICE_MS = 50;

/** @param step returns true if more work is left */
export function createSlices(step: () => boolean, afterSlice: () => void) {
  let isPaused = false;
  let isClosed = false;
  /** An exception of the first slice is thrown. One of a later slice is an unhandled rejection, which ends the worker too. */
  function run(): void {
    if (isPaused || isClosed) return;
    // After an exception the flag stays set, so no step follows a failed one.
    isPaused = true;
    const untilMs = performance.now() + SLICE_MS;
    let hasMore = true;
    while (hasMore && !isClosed && performance.now() < untilMs) hasMore = step();
    isPaused = hasMore;
    afterSlice();
    if (hasMore)
      void sleep(0).then(() => {
        isPaused = false;
        run();
      });
  }
  return {
    run,
    close(): void {
      isClosed = true;
    },
  };
}

/**
 * Runs a worker's requests in order, and pauses between them for its other messages and its timers. A port delivers in
 * order, so without this a new block would wait behind every expensive call that has arrived before it.
 */

/** Long enough that the transactions of many requests share one write. */
const SLICE_MS = 20;

export function createBacklog(): (job: () => void) => void {
  const jobs: (() => void)[] = [];
  function work(): void {
    const untilMs = performance.now() + SLICE_MS;
    while (jobs.length > 0 && performance.now() < untilMs) jobs.shift()?.();
    if (jobs.length > 0) setImmediate(work);
  }
  return (job) => {
    if (jobs.push(job) === 1) setImmediate(work);
  };
}

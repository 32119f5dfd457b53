/** Runs a long job of a worker in slices, so that the worker answers requests in between. */

const SLICE_MS = 50;

export function createSlices() {
  let isClosed = false;
  /** An exception of the first slice is thrown. One of a later slice is an unhandled rejection, which ends the worker too. */
  function run(job: Iterator<void>): void {
    for (const untilMs = performance.now() + SLICE_MS; performance.now() < untilMs; )
      if (isClosed || job.next().done) return;
    void new Promise((resume) => setTimeout(resume)).then(() => run(job));
  }
  return {
    run,
    close(): void {
      isClosed = true;
    },
  };
}

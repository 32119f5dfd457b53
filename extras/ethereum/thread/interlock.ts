/**
 * Keeps a worker from being terminated inside libsql, whose native code would then abort the whole process. The worker
 * marks its calls in shared memory, and makes no further call once the other thread wants to terminate it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Worker } from "node:worker_threads";

export type Interlock = Int32Array<SharedArrayBuffer>;

const INSIDE = 1;
const STOPPING = 2;
const POLL_MS = 5;

export const createInterlock = (): Interlock => new Int32Array(new SharedArrayBuffer(4));

/** Runs in the worker. Calls must not be nested. */
export function uninterrupted<T>(interlock: Interlock, call: () => T): T {
  const isStopping = (Atomics.or(interlock, 0, INSIDE) & STOPPING) !== 0;
  try {
    // In a worker this ends only the thread.
    return isStopping ? process.exit(0) : call();
  } finally {
    Atomics.and(interlock, 0, ~INSIDE);
  }
}

export async function terminate(worker: Worker, interlock: Interlock): Promise<void> {
  // A worker that has ended has the thread ID -1, and may have left its mark.
  while ((Atomics.or(interlock, 0, STOPPING) & INSIDE) !== 0 && worker.threadId >= 0) await sleep(POLL_MS);
  await worker.terminate();
}

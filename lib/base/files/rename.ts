/**
 * Renames and removes with retries. Windows refuses both while a virus scanner or an indexer has a file open, and so does
 * a Windows folder that another system has mounted. graceful-fs retries neither synchronously nor if the target exists,
 * and Node's `maxRetries` applies only to recursive removals.
 */
import { renameSync, rmSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";

/** About a second in all, because the synchronous variant blocks its thread. */
const PAUSES_MS = [10, 20, 40, 80, 160, 320, 640];
const REFUSALS = ["EPERM", "EACCES", "EBUSY"];
/** On Windows a removed file stays in its folder until the last program has closed it. */
const TREE_REFUSALS = [...REFUSALS, "ENOTEMPTY"];
const FILE = { force: true };
const TREE = { recursive: true, force: true };

export const renameWithRetry = (from: string, to: string): Promise<void> => retry(() => rename(from, to));
export const renameWithRetrySync = (from: string, to: string): void => retrySync(() => renameSync(from, to));

/** A missing file is no error. */
export const removeFile = (path: string): Promise<void> => retry(() => rm(path, FILE));
export const removeFileSync = (path: string): void => retrySync(() => rmSync(path, FILE));

/** Removes a folder with its content, or a file. A missing path is no error. */
export const removeTree = (path: string): Promise<void> => retry(() => rm(path, TREE), TREE_REFUSALS);
export const removeTreeSync = (path: string): void => retrySync(() => rmSync(path, TREE), TREE_REFUSALS);

async function retry(act: () => Promise<void>, refusals = REFUSALS): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await act();
    } catch (error) {
      await sleep(pauseMsAfter(error, attempt, refusals));
    }
  }
}

function retrySync(act: () => void, refusals = REFUSALS): void {
  for (let attempt = 0; ; attempt++) {
    try {
      act();
      return;
    } catch (error) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMsAfter(error, attempt, refusals));
    }
  }
}

/** @throws the fault, if it is not worth another attempt */
function pauseMsAfter(error: unknown, attempt: number, refusals: readonly string[]): number {
  const { code = "" } = error as NodeJS.ErrnoException;
  const pauseMs = PAUSES_MS[attempt];
  if (pauseMs === undefined || !refusals.includes(code)) throw error;
  return pauseMs;
}

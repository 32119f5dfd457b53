/** Lets a node that starts on a full disk wait for space, and pass its liveness check meanwhile. */
import { setTimeout } from "node:timers/promises";

const POLL_MS = 1_000;

/**
 * Returns the option `awaitSpace` of a headless session.
 * @param ended resolves when the command is told to stop
 * @param warn called once, with a sentence
 */
export function awaitingSpace(ended: Promise<unknown>, warn: (detail: string) => void): () => Promise<boolean> {
  let hasWarned = false;
  let isEnded = false;
  void ended.then(() => {
    isEnded = true;
  });
  return async () => {
    if (!hasWarned) warn("the disk is full, and the process starts as soon as there is space");
    hasWarned = true;
    await setTimeout(POLL_MS);
    return !isEnded;
  };
}

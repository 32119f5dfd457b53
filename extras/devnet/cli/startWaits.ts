/** How a devnet waits while it starts. On a busy machine any step can be slow, so all steps have the same generous limit. */
import { messageOf } from "@/lib/base/messageOf";
import { sleep } from "@/lib/base/sleep";

/** A step takes a second on an idle machine, and a hundred times as long beside a build or a large test suite. */
export const STEP_MS_MAX = 180_000;
const PAUSE_MS = 20;

/**
 * Repeats `look` until it finds something. An exception counts as nothing found.
 * @throws Error with the last exception's message when the time is over, or when `signal` is aborted
 */
export async function until<T>(what: string, poll: () => Promise<T | null | false>, signal?: AbortSignal): Promise<T> {
  let cause = "";
  for (const endMs = Date.now() + STEP_MS_MAX; !signal?.aborted && Date.now() < endMs; ) {
    try {
      const found = await poll();
      if (found) return found;
      cause = "";
    } catch (error) {
      cause = ` The last error was: ${messageOf(error)}`;
    }
    await sleep(PAUSE_MS);
  }
  throw new Error(`It has waited ${STEP_MS_MAX / 1_000} s for ${what}.${cause}`);
}

/** Starts and stops a watch, and makes sure that the program notices when an error has ended it. */
import { sleep } from "@/lib/base/sleep";
import { onAbort } from "./abort";
import { RoundtableError } from "./error";
import type { WatchOptions } from "./options";

/**
 * @param run resolves after the signal has aborted, and rejects with the error that ends the watch
 * @returns a function that stops the watch
 */
export function supervise(
  { onError, signal: given }: Pick<WatchOptions, "onError" | "signal">,
  run: (signal: AbortSignal) => Promise<void>,
): () => void {
  const stopped = new AbortController();
  const { signal } = stopped;
  const stop = (): void => stopped.abort();
  const unlisten = onAbort(given, stop);
  signal.addEventListener("abort", unlisten);

  async function report(thrown: unknown): Promise<void> {
    if (signal.aborted) return;
    const error = endingError(thrown);
    await onError?.(error);
    // An `onError` that rejects a promise leaves it to the awaiting code to stop the watch.
    await sleep(0);
    // Nobody handles this rejection, on purpose: a program that only logs must not go on with stale state.
    if (!signal.aborted) throw error;
  }

  if (!signal.aborted) void run(signal).catch(report).finally(unlisten);
  return stop;
}

/** The program may have applied a part of the block before the exception, so the watch must not deliver that block again. */
export const withoutRetry =
  (onBlock: WatchOptions["onBlock"]): WatchOptions["onBlock"] =>
  async (block) => {
    try {
      await onBlock(block);
    } catch (error) {
      throw endingError(error);
    }
  };

/** `retryable` tells a program that the watch goes on, so this error never has it. */
function endingError(error: unknown): RoundtableError {
  if (error instanceof RoundtableError && !error.retryable) return error;
  const detail = `an exception ended the watch: ${error instanceof Error ? error.message : String(error)}`;
  return Object.assign(new RoundtableError("watch-failed", detail), { cause: error });
}

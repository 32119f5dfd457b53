/** Repeats a request to a validator that cannot answer it yet. */
import { onAbort } from "@/lib/client/abort";
import { NodeError } from "@/lib/client/nodeError";
import type { Session } from "./session";

/** A block may become readable without an event: after backfill, a repair, or the end of a pause. */
const RETRY_MS = 1_000;

/** Repeats a task after each final block, until the task has a result. Rejects with the signal's reason. */
export async function until<T>(
  { onEvent }: Pick<Session, "onEvent">,
  signal: AbortSignal | undefined,
  task: () => Promise<T | undefined>,
): Promise<T> {
  for (;;) {
    signal?.throwIfAborted();
    let wake = (): void => undefined;
    const news = new Promise<void>((resolve) => {
      wake = resolve;
    });
    // Subscribes first, so that a block that becomes final during the task is not missed.
    const [timer, ...stops] = [setTimeout(wake, RETRY_MS), onEvent("final", wake), onAbort(signal, wake)] as const;
    try {
      const result = await task();
      if (result !== undefined) return result;
      await news;
    } finally {
      clearTimeout(timer);
      for (const stop of stops) stop();
    }
  }
}

/** A handler for `catch` that turns a NodeError with one of these codes into "no result yet". */
export const ignoring =
  (...codes: readonly string[]) =>
  (error: unknown): undefined => {
    if (!(error instanceof NodeError && codes.includes(error.code))) throw error;
  };

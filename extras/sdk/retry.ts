/** When a failed request is sent again. */
import { doubled } from "@/lib/base/doubled";
import { onAbort, throwIfAborted } from "@/lib/client/abort";
import { RoundtableError } from "@/lib/client/error";

type Wait = (ms: number) => Promise<void>;

/**
 * Tries again while the error says that this may help and there is time. `not-final` goes to the caller at once, because
 * it is the response to a question about a future height.
 * @param wait ends the retries if it throws
 */
export async function persist<T>(
  timeoutMs: number,
  attempt: (untilMs: number) => Promise<T>,
  onRetry?: (error: Error) => void,
  wait: Wait = pause,
  isRetried = (error: unknown): boolean => !hasCode(error, "not-final"),
): Promise<T> {
  const untilMs = Date.now() + timeoutMs;
  for (let failed = 0; ; failed++) {
    try {
      return await attempt(untilMs);
    } catch (error) {
      const waitMs = waitAfter(error, failed);
      if (waitMs === null || !isRetried(error) || Date.now() + waitMs >= untilMs) throw error;
      onRetry?.(error as RoundtableError);
      await wait(waitMs);
      // After a computer has slept no time is left, and the next attempt would only say that.
      if (Date.now() >= untilMs) throw error;
    }
  }
}

/** Repeats a task of several requests while the gateway is behind. Each request has its own retries for other errors. */
export const whileStale = <T>(
  timeoutMs: number,
  task: () => Promise<T>,
  onRetry?: (error: Error) => void,
  wait?: Wait,
): Promise<T> => persist(timeoutMs, task, onRetry, wait, (error) => hasCode(error, "stale"));

export const hasCode = (error: unknown, code: string): error is RoundtableError =>
  error instanceof RoundtableError && error.code === code;

/** Milliseconds until the next attempt: growing to 5 s, or as the server asked. Null if a retry cannot help. */
export function waitAfter(error: unknown, attempt: number): number | null {
  if (!(error instanceof RoundtableError) || !error.retryable) return null;
  const grownMs = doubled(100, 5_000, attempt);
  return Math.max(asked.get(error) ?? 0, grownMs * (0.75 + Math.random() / 4));
}

/** A watch that is asked to wait for longer tries again after an hour. */
const ASKED_MS_MAX = 3_600_000;
const asked = new WeakMap<RoundtableError, number>();

/** Notes how long the server asked the client to wait after this error. */
export function withWait(error: RoundtableError, waitMs: number | null): RoundtableError {
  if (waitMs !== null) asked.set(error, Math.min(waitMs, ASKED_MS_MAX));
  return error;
}

/** Resolves after `ms`, or as soon as the signal is aborted. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((done) => {
    let unlisten: (() => void) | undefined;
    const end = (): void => {
      clearTimeout(timer);
      unlisten?.();
      done();
    };
    const timer = setTimeout(end, signal?.aborted ? 0 : ms);
    if (!signal?.aborted) unlisten = onAbort(signal, end);
  });
}

/** Resolves after `ms`. @throws RoundtableError `aborted` as soon as the signal is aborted */
export async function pauseOrAbort(ms: number, signal: AbortSignal | undefined): Promise<void> {
  throwIfAborted(signal);
  await pause(ms, signal);
  throwIfAborted(signal);
}

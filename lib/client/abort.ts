/** How the SDK listens to an `AbortSignal`, and the error of an aborted call. */
import { RoundtableError } from "./error";

/** Starts the task unless the signal has aborted. Rejects as soon as the signal aborts, even if the task goes on. */
export function untilAborted<T>(signal: AbortSignal | undefined, task: () => Promise<T>): Promise<T> {
  if (signal === undefined) return task();
  return new Promise((resolve, reject) => {
    throwIfAborted(signal);
    const running = task();
    const unlisten = onAbort(signal, () => reject(aborted(signal)));
    running.finally(unlisten).then(resolve, reject);
  });
}

export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw aborted(signal);
}

const aborted = ({ reason }: AbortSignal): RoundtableError =>
  Object.assign(new RoundtableError("aborted", "the call's signal has aborted"), { cause: reason });

/** Node 20 warns of a leak at a signal's eleventh listener, and a program may give one signal to thousands of calls. */
const listening = new WeakMap<AbortSignal, Set<() => void>>();

function dispatch(this: AbortSignal): void {
  for (const listener of listening.get(this) ?? []) listener();
  listening.delete(this);
}

/** Calls `listener` when the signal aborts, or at once if it has. @returns a function that stops listening */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal?.aborted) listener();
  if (signal === undefined || signal.aborted) return () => undefined;
  const listeners = listening.get(signal) ?? new Set();
  listening.set(signal, listeners.add(listener));
  signal.addEventListener("abort", dispatch, { once: true });
  return () => {
    listeners.delete(listener);
    if (listeners.size === 0) signal.removeEventListener("abort", dispatch);
  };
}

/** Runs a task with a signal that aborts when either of these does. Safari 16 has no such function. */
export async function withEither<T>(
  first: AbortSignal,
  second: AbortSignal | undefined,
  task: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (second === undefined) return task(first);
  const either = new AbortController();
  const stops = [first, second].map((signal) => onAbort(signal, () => either.abort(signal.reason)));
  try {
    return await task(either.signal);
  } finally {
    for (const stop of stops) stop();
  }
}

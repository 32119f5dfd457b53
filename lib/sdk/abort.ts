/** How the SDK listens to an `AbortSignal`. */

/** Node 20 warns of a leak at a signal's eleventh listener, and a program may give one signal to thousands of calls. */
const listening = new WeakMap<AbortSignal, Set<() => void>>();

function dispatch(this: AbortSignal): void {
  for (const listener of listening.get(this) ?? []) listener();
}

/** Calls `listener` when the signal aborts, or at once if it has. @returns a function that stops listening */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal?.aborted) listener();
  if (signal === undefined || signal.aborted) return () => undefined;
  const listeners = listening.get(signal) ?? new Set();
  listening.set(signal, listeners.add(listener));
  signal.addEventListener("abort", dispatch);
  return () => {
    listeners.delete(listener);
    if (listeners.size === 0) signal.removeEventListener("abort", dispatch);
  };
}

/** An asynchronous React effect. `biome.json` lists this hook, so the linter checks its dependencies. */
import { type DependencyList, useEffect, useState } from "react";

/** One run of a task. The run ends when a dependency changes or the component unmounts. */
interface Run {
  readonly signal: AbortSignal;
  /** Calls `cleanUp` when the run ends, or at once if it has ended. */
  readonly onEnd: (cleanUp: () => void) => void;
}

/**
 * Runs `task` as an effect. A result or rejection that arrives after the end of its run is dropped.
 * @param onError receives a rejection; without it, every rejection stays unhandled
 * @returns the last result other than `undefined`, which may belong to earlier dependencies
 */
export function useAsync<T>(
  task: (run: Run) => Promise<T>,
  dependencies: DependencyList,
  onError?: (reason: unknown) => void,
): T | undefined {
  const [last, setLast] = useState<T>();
  useEffect(() => {
    const end = new AbortController();
    const { signal } = end;
    const onEnd: Run["onEnd"] = (cleanUp) =>
      signal.aborted ? cleanUp() : signal.addEventListener("abort", () => cleanUp());
    void task({ signal, onEnd }).then(
      (result) => signal.aborted || result === undefined || setLast(() => result),
      onError && ((reason: unknown) => signal.aborted || onError(reason)),
    );
    return () => end.abort();
    // biome-ignore lint/correctness/useExhaustiveDependencies: The linter checks the list at each call of this hook.
  }, dependencies);
  return last;
}

/**
 * Timers that run together: those due in the same millisecond share one browser timer. With separate timers a browser
 * may draw a frame between two of them, and each frame has a fixed cost.
 */

export interface Timers {
  /** Returns a function that cancels the timer. */
  after(delayMs: number, run: () => void): () => void;
}

/** @param start starts a native timer and returns a function that cancels it */
export function createTimers(dateMs: () => number, start: (run: () => void, delayMs: number) => () => void): Timers {
  interface Group {
    readonly runs: Set<() => void>;
    readonly stop: () => void;
  }
  const groups = new Map<number, Group>();

  function begin(dueMs: number, delayMs: number): Group {
    const runs = new Set<() => void>();
    const runAll = () => {
      groups.delete(dueMs);
      for (const run of runs) runApart(run, start);
    };
    return { runs, stop: start(runAll, delayMs) };
  }

  return {
    after(delayMs, run) {
      const nowMs = dateMs();
      const dueMs = Math.ceil(nowMs + Math.max(0, delayMs));
      const group = groups.get(dueMs) ?? begin(dueMs, dueMs - nowMs);
      groups.set(dueMs, group);
      // The same function may be scheduled twice.
      const own = () => run();
      group.runs.add(own);
      return () => {
        if (!group.runs.delete(own) || group.runs.size > 0 || groups.get(dueMs) !== group) return;
        groups.delete(dueMs);
        group.stop();
      };
    },
  };
}

/** An exception in one function is reported as if it had its own timer, and the others still run. */
function runApart(run: () => void, start: (run: () => void, delayMs: number) => () => void): void {
  try {
    run();
  } catch (error) {
    start(() => {
      throw error;
    }, 0);
  }
}

/** The timers of this page. */
export const pageTimers = createTimers(Date.now, (run, delayMs) => {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
});

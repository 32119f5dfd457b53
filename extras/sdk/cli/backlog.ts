/** Lets `submit` send further lines while it waits for earlier ones to become final. */

export interface Backlog {
  /** Runs the task after the earlier ones. Resolves when the caller may add another, or rejects if a task has failed. */
  add(lineCount: number, task: () => Promise<void>): Promise<void>;
  /** Resolves when every task has succeeded. */
  drained(): Promise<void>;
  /** Rejects as soon as a task fails, and otherwise never settles. */
  readonly failure: Promise<never>;
}

/** @param linesMax `add` waits while the unfinished tasks have more lines than this */
export function createBacklog(linesMax: number): Backlog {
  const unfinished: Promise<void>[] = [];
  let last = Promise.resolve();
  let lines = 0;
  let fail = (_error: unknown): void => {};
  const failure = new Promise<never>((_, reject) => {
    fail = reject;
  });
  failure.catch(() => undefined);
  return {
    async add(lineCount, task) {
      lines += lineCount;
      last = last.then(task).then(() => {
        lines -= lineCount;
        void unfinished.shift();
      });
      last.catch(fail);
      unfinished.push(last);
      while (lines > linesMax) await unfinished[0];
    },
    drained: () => last,
    failure,
  };
}

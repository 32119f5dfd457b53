/** A temporary folder and the processes that use it. Closing the workspace kills the processes and removes the folder. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { atExit } from "./cleanup";
import { type Started, startProcess } from "./process";

export interface Workspace {
  readonly folder: string;
  readonly start: typeof startProcess;
  /** Ends the processes that have been started so far, by default with SIGKILL. The folder stays. */
  endAll(signal?: NodeJS.Signals): Promise<void>;
  close(): Promise<void>;
}

/** @param name becomes part of the folder's name */
export function openWorkspace(name: string): Workspace {
  const folder = mkdtempSync(join(tmpdir(), `roundtable-${name}-`));
  // A process that is still ending may write to the folder.
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  const forget = atExit(remove);
  const running = new Set<Started>();
  async function endAll(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    await Promise.all(Array.from(running, (each) => each.end(signal)));
  }
  return {
    folder,
    start(...args) {
      const started = startProcess(...args);
      running.add(started);
      void started.ended.then(() => running.delete(started));
      return started;
    },
    endAll,
    async close() {
      await endAll();
      forget();
      remove();
    },
  };
}

export async function withWorkspace<T>(name: string, use: (workspace: Workspace) => Promise<T>): Promise<T> {
  const workspace = openWorkspace(name);
  try {
    return await use(workspace);
  } finally {
    await workspace.close();
  }
}

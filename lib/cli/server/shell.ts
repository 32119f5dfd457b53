/**
 * Notices when the process that has started a server is killed: npm, or a test's worker. A killed process does not kill
 * its children, so the server would keep its port.
 */
import { once } from "node:events";
import { setInterval } from "node:timers/promises";
import { PROCESSES } from "@/lib/base/files/processes";
import { OWNED_VARIABLE } from "@/lib/base/owned";

/** The shell in which npm runs this process; undefined if npm did not start it. */
const SHELL_PID = process.env.npm_lifecycle_event === undefined ? undefined : process.ppid;
/** Short enough that the port is free by the time a user restarts the server by hand. */
const SHELL_CHECK_MS = 500;

/** Resolves when npm's shell has exited, or when the owner has closed the standard input. */
export async function shellEnded(signal?: AbortSignal): Promise<void> {
  if (process.env[OWNED_VARIABLE] !== undefined) {
    process.stdin.resume().unref?.();
    if (!process.stdin.closed) await once(process.stdin, "close", { signal });
    return;
  }
  if (SHELL_PID === undefined) return new Promise(() => {});
  for await (const _ of setInterval(SHELL_CHECK_MS, undefined, { ref: false, signal })) {
    // On Windows, an orphan keeps the id of its parent.
    if (process.ppid !== SHELL_PID || !PROCESSES.isRunning(SHELL_PID)) return;
  }
}

/** Notices when npm is killed. A killed shell does not kill its children, so a server would keep its port. */
import { setInterval } from "node:timers/promises";

/** The shell in which npm runs this process; undefined if npm did not start it. */
const SHELL_PID = process.env.npm_lifecycle_event === undefined ? undefined : process.ppid;
/** Short enough that the port is free by the time a user restarts the server by hand. */
const SHELL_CHECK_MS = 500;

/** Resolves when npm's shell has exited. */
export async function shellEnded(signal?: AbortSignal): Promise<void> {
  if (SHELL_PID === undefined) return new Promise(() => {});
  for await (const _ of setInterval(SHELL_CHECK_MS, undefined, { ref: false, signal })) {
    if (process.ppid !== SHELL_PID) return;
  }
}

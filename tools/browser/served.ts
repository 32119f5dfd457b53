/** Serves the production build on a separate port, using the same code as `npm start`. */

import type { ChildProcess } from "node:child_process";
import { resolve } from "node:path";
import { removeTreeSync } from "@/lib/base/files/rename";
import { ROOT, scriptArgs } from "@/lib/cli/tools";
import { freePort } from "@/tools/harness/ports";
import { responds, startProcess } from "@/tools/harness/process";

export interface Served {
  readonly url: string;
  readonly process: ChildProcess;
  stop(): Promise<void>;
  /** Kills the server with SIGKILL, so that it cannot close its connections cleanly. */
  kill(): Promise<void>;
}

/** The server may have to build first, which takes a minute or more on a slow machine. */
const READY_MS = 240_000;

/**
 * @param more environment variables to add to those of this process
 * @param checkout the folder of the release to serve
 * @throws Error if the server does not respond; the server has then printed the reason
 */
export async function serveBundle(
  port?: number,
  more: Readonly<Record<string, string>> = {},
  checkout = ROOT,
): Promise<Served> {
  const chosen = port ?? (await freePort());
  const url = `http://localhost:${chosen}`;
  // Servers of tests share the checkout, and must not inherit each other's tables.
  const data = resolve(checkout, ".data/tests", String(chosen));
  const env = { GATEWAY_DATA: data, ...more, PORT: String(chosen), HOSTNAME: "127.0.0.1" };
  const program = scriptArgs("start", checkout);
  const server = startProcess(process.execPath, program, { cwd: checkout, env, stdout: "ignore" });
  const end = async (signal: "SIGTERM" | "SIGKILL"): Promise<void> => {
    await server.end(signal);
    // The port was chosen at random, so the gateway data for this port will never be used again.
    if (port === undefined) removeTreeSync(data);
  };
  try {
    await server.until("the server's first response", () => responds(`${url}/api/health`), READY_MS);
  } catch (error) {
    await end("SIGKILL");
    throw error;
  }
  return { url, process: server.child, stop: () => end("SIGTERM"), kill: () => end("SIGKILL") };
}

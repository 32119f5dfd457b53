/** Serves the production build on a separate port, using the same code as `npm start`. */
import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { endWithUs } from "@/lib/cli/children";
import { programArgs, QUIET_ENV, ROOT } from "@/lib/cli/tools";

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
  // Servers of tests share the checkout, and must not inherit each other's tables. Earlier releases ignore the variable.
  const data = resolve(checkout, checkout === ROOT ? ".data/tests" : ".data/gateway", String(chosen));
  const env = { ...QUIET_ENV, GATEWAY_DATA: data, ...more, PORT: String(chosen), HOSTNAME: "127.0.0.1" };
  // Earlier releases can be started only in this way.
  const earlier = ["--import", "tsx", resolve(checkout, "lib/cli/start.ts")];
  const program = checkout === ROOT ? programArgs("lib/cli/commands/start.ts") : earlier;
  const options: SpawnOptions = { cwd: checkout, env, stdio: ["ignore", "ignore", "inherit"] };
  const child = endWithUs(spawn(process.execPath, program, options));
  for (const endMs = Date.now() + READY_MS; !(await isReady(url)); ) {
    if (child.exitCode !== null || child.signalCode !== null)
      throw new Error(`The server ended before it responded, with ${child.signalCode ?? `code ${child.exitCode}`}.`);
    if (Date.now() > endMs) {
      child.kill("SIGKILL");
      throw new Error(`The server did not respond within ${READY_MS / 1_000} s.`);
    }
    await pause(100);
  }
  const end = async (signal: "SIGTERM" | "SIGKILL"): Promise<void> => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const gone = once(child, "exit");
    child.kill(signal);
    await gone;
    // The port was chosen at random, so the gateway data for this port will never be used again.
    if (port === undefined) rmSync(data, { recursive: true, force: true });
  };
  return { url, process: child, stop: () => end("SIGTERM"), kill: () => end("SIGKILL") };
}

async function isReady(url: string): Promise<boolean> {
  try {
    return (await fetch(`${url}/api/health`)).ok;
  } catch {
    return false;
  }
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  return port;
}

/** Runs the table of the API benchmarks: the web server with its gateway, and four headless validator processes. */
import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { present } from "@/lib/base/assert";
import { whenWeEnd } from "@/lib/cli/children";
import { QUIET_ENV } from "@/lib/cli/tools";
import type { Client } from "@/lib/sdk/api";
import { freePort } from "@/tools/browser/served";
import { commandIn, importSdk } from "./package";

/** Where a client sends its requests. */
export interface Endpoint {
  /** The table's URL, which ends in `/api/v1/tables/CODE`. */
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

export interface RunningTable {
  readonly gateway: Endpoint;
  readonly webServer: Endpoint;
  readonly serverPid: number;
  readonly validatorPid: number;
  /** Creates an SDK client for the gateway's port. Call it at most once. */
  client(): Promise<Client>;
}

const VALIDATORS = ["a", "b", "c", "d"];
/** A measurement starts when this block is final. By then, all links are open. */
const READY_HEIGHT = 12;
const START_MS = 60_000;
const POLL_MS = 250;

/** Starts a new table, calls `use`, and then ends the processes and deletes their data. */
export async function withTable<T>(packageFolder: string, use: (table: RunningTable) => Promise<T>): Promise<T> {
  const [port, gatewayPort] = await Promise.all([freePort(), freePort()]);
  const [server, gateway] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${gatewayPort}`];
  // Without a key, the rate limit of one address would refuse the load.
  const key = randomBytes(16).toString("hex");
  const headers = { "content-type": "application/json", authorization: `Bearer ${key}` };
  const processes = createProcesses(commandIn(packageFolder), {
    PORT: String(port),
    HOSTNAME: "127.0.0.1",
    GATEWAY_PORT: String(gatewayPort),
    GATEWAY_HOST: "127.0.0.1",
    STUN_PORT: "0",
    DATABASE_URL: "",
    API_KEYS: `bench=${key}`,
  });
  try {
    const serverPid = processes.start("start");
    await processes.untilOk(`${server}/api/health`);
    const code = await createRoom(server, headers);
    const [validatorPid] = VALIDATORS.map((name) =>
      processes.start("validator", "--room", code, "--server", server, "--data", name, "--name", name),
    );
    const path = `/api/v1/tables/${code}`;
    await processes.untilOk(`${gateway}${path}/blocks/${READY_HEIGHT}`);
    return await use({
      gateway: { url: gateway + path, headers },
      webServer: { url: server + path, headers },
      serverPid,
      validatorPid: present(validatorPid, "a validator"),
      client: async () =>
        (await importSdk(packageFolder, processes.folder)).createClient({ url: gateway, table: code, key }),
    });
  } finally {
    await processes.stop();
  }
}

async function createRoom(server: string, headers: Endpoint["headers"]): Promise<string> {
  const body = JSON.stringify({ seats: VALIDATORS.length, preset: "fast", api: true });
  const response = await fetch(`${server}/api/rooms`, { method: "POST", headers, body });
  const { code, detail } = (await response.json()) as { readonly code: string; readonly detail?: string };
  if (!response.ok) throw new Error(`The server did not create the table: ${detail}`);
  return code;
}

/** Each command gets its own process group, so that its child (a gateway or a supervised validator) ends with it. */
function createProcesses(command: string, variables: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-api-"));
  const env = { ...QUIET_ENV, ...variables };
  const children: ChildProcess[] = [];
  const isRunning = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode === null && signalCode === null;
  function end(): void {
    for (const { pid } of children) if (pid !== undefined) killGroup(pid);
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
  whenWeEnd(end);
  return {
    folder,
    /** Returns the process ID. */
    start(...args: readonly string[]): number {
      const child = spawn(process.execPath, [command, ...args], {
        cwd: folder,
        env,
        stdio: ["ignore", "ignore", "inherit"],
        detached: true,
      });
      children.push(child);
      return present(child.pid, "the ID of a started process");
    },
    async untilOk(url: string): Promise<void> {
      for (const endMs = Date.now() + START_MS; Date.now() < endMs; await pause(POLL_MS)) {
        if (!children.every(isRunning)) throw new Error(`A process of the table ended before ${url} responded.`);
        if ((await fetch(url).catch(() => null))?.ok) return;
      }
      throw new Error(`${url} did not respond within ${START_MS / 1_000} s.`);
    },
    async stop(): Promise<void> {
      const exits = children.filter(isRunning).map((child) => once(child, "exit"));
      process.off("exit", end);
      end();
      await Promise.all(exits);
    },
  };
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, "SIGKILL");
  } catch {
    // Every process of the group has already ended.
  }
}

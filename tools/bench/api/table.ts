/** Runs the table of the API benchmarks: the web server with its gateway, and four headless validator processes. */

import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Client } from "@/extras/sdk/api";
import { present } from "@/lib/base/assert";
import { OUTAGE_SETTLES_MS, type Sites } from "@/tools/bench/sites";
import { freePort } from "@/tools/harness/ports";
import { responds } from "@/tools/harness/process";
import { createTable } from "@/tools/harness/tables";
import { openWorkspace } from "@/tools/harness/workspace";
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

/**
 * Starts a new table, calls `use`, and then ends the processes and deletes their data.
 * @param sites puts each validator at a site of its own. A gateway at the first site then replaces the web server's.
 */
export async function withTable<T>(
  packageFolder: string,
  use: (table: RunningTable) => Promise<T>,
  sites?: Sites,
): Promise<T> {
  const [port, gatewayPort] = await Promise.all([freePort(), freePort()]);
  const [server, gateway] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${gatewayPort}`];
  // Without a key, the rate limit of one address would refuse the load.
  const key = randomBytes(16).toString("hex");
  const headers = { "content-type": "application/json", authorization: `Bearer ${key}` };
  const env = {
    PORT: String(port),
    HOSTNAME: "127.0.0.1",
    GATEWAY_PORT: String(gatewayPort),
    GATEWAY_HOST: "127.0.0.1",
    STUN_PORT: "0",
    DATABASE_URL: "",
    API_KEYS: `bench=${key}`,
  };
  const workspace = openWorkspace("api");
  // Each command gets its own process group, so that its child (a gateway or a supervised validator) ends with it.
  const launch = { cwd: workspace.folder, env, stdout: "ignore", group: true } as const;
  const start = (args: readonly string[], more = {}) =>
    workspace.start(process.execPath, [commandIn(packageFolder), ...args], { ...launch, env: { ...env, ...more } });
  async function startAt(site: number, args: readonly string[]) {
    if (sites === undefined) return start(args);
    const listen = await freePort();
    const relay = await sites.relay(listen, site);
    const started = start([...args, "--listen", `127.0.0.1:${listen}`, "--advertise", relay, "--no-webrtc"]);
    sites.place(started.pid, site);
    return started;
  }
  try {
    const web = start(["start"], sites && { GATEWAY_PORT: String(await freePort()) });
    await web.until("the web server", () => responds(`${server}/api/health`));
    const code = await createTable(server, { seats: VALIDATORS.length, preset: "fast", api: !sites }, headers);
    const room = ["--room", code, "--server", server];
    const validators = await Promise.all(
      VALIDATORS.map((name, site) => startAt(site, ["validator", ...room, "--data", name, "--name", name])),
    );
    if (sites !== undefined) await startAt(0, ["gateway", ...room, "--data", "gateway"]);
    const path = `/api/v1/tables/${code}`;
    for (const each of [web, ...validators])
      await each.until(`block ${READY_HEIGHT}`, () => responds(`${gateway}${path}/blocks/${READY_HEIGHT}`));
    if (sites?.hasOutage) await Promise.all([validators.at(-1)?.end("SIGKILL"), pause(OUTAGE_SETTLES_MS)]);
    return await use({
      gateway: { url: gateway + path, headers },
      webServer: { url: server + path, headers },
      serverPid: web.pid,
      validatorPid: present(validators[0], "a validator").pid,
      client: async () =>
        (await importSdk(packageFolder)).createClient({
          url: gateway,
          table: code,
          key,
          allowUnknownNetwork: true,
        }),
    });
  } finally {
    await workspace.close();
  }
}

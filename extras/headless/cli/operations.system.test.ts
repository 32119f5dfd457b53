/** What an operator sees of real validator and gateway processes: logs, metrics and health checks. */

import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { freePorts } from "@/lib/network/testing/freePorts";
import { startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { openWorkspace } from "@/tools/harness/workspace";
import { checkHealth } from "./health";

const PATIENCE = { timeout: 60_000 };

const workspace = openWorkspace("operations");
const server = await serveSignaling(`Basic ${btoa("ada:lemons")}`);
afterEach(() => workspace.endAll());
afterAll(() => {
  server.stop();
  return workspace.close();
});

function run(command: "validator" | "gateway", code: string, env: Readonly<Record<string, string>>) {
  const link = `${server.url.replace("//", "//ada:lemons@")}/r/${code}`;
  const launch = { env: { ...UNSUPERVISED, ...env }, stderr: "keep" } as const;
  return startPeer(workspace, command, randomUUID(), ["--room", link], launch);
}

async function occupyPort() {
  const socket = createServer();
  await once(socket.listen(0, "127.0.0.1"), "listening");
  return { port: String((socket.address() as AddressInfo).port), release: () => once(socket.close(), "close") };
}

/** The environment of a container in which nothing listens yet. */
async function emptyContainer() {
  const [web, gateway, metrics] = await freePorts(3);
  return { HOSTNAME: "127.0.0.1", PORT: `${web}`, GATEWAY_PORT: `${gateway}`, METRICS_PORT: `${metrics}` };
}

describe("running a validator or gateway as a service", () => {
  test("a validator passes /ready only with a quorum, passes /health without a quorum, and counts signed blocks in /metrics", async () => {
    const { code } = await server.room({ seats: 2, preset: "fast" });
    const env = await emptyContainer();
    const ask = (path: string) => fetch(`http://127.0.0.1:${env.METRICS_PORT}${path}`);
    const ready = async () => (await ask("/ready")).json();
    expect(await checkHealth(env)).toMatchObject({ ok: false, error: expect.stringContaining("Nothing listens") });

    const ada = run("validator", code, { ...env, LOG_FORMAT: "json" });
    await vi.waitFor(
      async () => expect(await ready()).toMatchObject({ detail: "the table has not started" }),
      PATIENCE,
    );
    const ben = run("validator", code, { LOG_LEVEL: "error" });
    await vi.waitFor(async () => expect(await ready()).toMatchObject({ status: "ok", mode: "validating" }), PATIENCE);
    const metrics = async () => (await ask("/metrics")).text();
    await vi.waitFor(async () => expect(await metrics()).toMatch(/^\w+_blocks_signed_total [1-9]/m), PATIENCE);
    const text = await metrics();
    expect(text).toMatch(/^roundtable_validator_connected_seats 2$/m);
    const alerts = readFileSync(new URL("../../../docs/monitoring/validator-alerts.yml", import.meta.url), "utf8");
    for (const [name] of alerts.matchAll(/\broundtable_\w+/g)) expect(text).toContain(`# TYPE ${name} `);

    ben.child.kill("SIGTERM");
    expect([await ben.ended, ben.out, ben.err]).toEqual([0, [], []]);
    const alone = { status: "unavailable", detail: "1 of 2 validators are connected, 2 needed" };
    await vi.waitFor(async () => expect(await ready()).toMatchObject(alone), PATIENCE);
    expect([(await ask("/ready")).status, (await ask("/constructor")).status]).toEqual([503, 404]);
    expect(await checkHealth(env)).toMatchObject({
      ok: true,
      value: expect.stringContaining("/health responds with 200"),
    });
    const logged = { level: "info", name: "validator", event: "block", height: 1, msg: expect.any(String) };
    expect(ada.out.map((line) => JSON.parse(line))).toContainEqual(expect.objectContaining(logged));
  });

  test("a running gateway passes the health check, and prints its startup message as JSON with LOG_FORMAT=json", async () => {
    const { code } = await server.room({ seats: 1 });
    const env = await emptyContainer();
    const gateway = run("gateway", code, { ...env, LOG_FORMAT: "json" });
    const announced = expect.objectContaining({ level: "info", msg: expect.stringContaining("The gateway is ready") });
    await vi.waitFor(() => expect(gateway.out.map((line) => JSON.parse(line))).toContainEqual(announced), PATIENCE);
    expect(await checkHealth(env)).toMatchObject({ ok: true, value: expect.stringContaining("/api/v1/health") });
  });

  test("a validator with bad settings names the cause, and creates no folder", async () => {
    const { code } = await server.room({ seats: 1 });
    const { port, release } = await occupyPort();
    for (const [env, cause] of [
      [{ METRICS_PORT: port }, `Port ${port} is already in use. Choose another with METRICS_PORT.`],
      [{ LOG_LEVEL: "loud" }, "got LOG_LEVEL loud, want one of debug, info, warn, error"],
    ] as const) {
      const { ended, err, folder } = run("validator", code, env);
      expect([await ended, err, existsSync(folder)]).toEqual([1, [cause], false]);
    }
    await release();
  });
});

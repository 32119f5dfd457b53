/** The gateway behind the web server: real sockets, the real front, and the client's own address. */
import { rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { listenLocally } from "@/lib/network/testing/loopback";
import { API_BUCKET } from "@/lib/server/costs";
import { createFront } from "@/lib/server/front/front";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { startServer } from "@/lib/server/testing/serverFixtures";
import { ADDRESS_RATE } from "./limits";
import type { GatewayServer } from "./server";
import { listen } from "./server";

const PASS = "a-pass-of-this-test";
const KEY = "0123456789abcdef";
let gateway: TestGateway;
let behind: GatewayServer;
let web: Server;
let at: string;
const { hub } = startServer();

beforeAll(async () => {
  gateway = await startTestGateway({ ROUNDTABLE_FRONT_PASS: PASS, GATEWAY_PORT: "0", API_KEYS: `app=${KEY}` });
  behind = await listen(gateway.deps);
  hub.gateway = {
    place: { host: "127.0.0.1", port: behind.port, pass: PASS },
    knows: (key) => key === `Bearer ${KEY}`,
    serve: async () => undefined,
  };
  web = createServer(FRONT_OPTIONS);
  // Behind a proxy, as the test's clients have addresses of their own.
  const receive = createFront(web, { hub, trustsProxy: true })(async (_request, response) => void response.end("page"));
  web.on("request", (request, response) => void receive(request, response));
  at = `http://127.0.0.1:${await listenLocally(web)}/api/v1`;
});
afterAll(async () => {
  web.closeAllConnections();
  web.close();
  behind.close();
  await gateway.close();
});

test("the web server proxies large requests to the gateway, and passes on its responses, errors and streams", async () => {
  const table = `${at}/tables/${gateway.table.room}`;
  const transactions = Array.from({ length: 20 }, (_, i) => ({ text: `${i} ${"x".repeat(10_000)}` }));
  const batch = await fetch(`${table}/transactions/batch`, { method: "POST", body: JSON.stringify({ transactions }) });
  // More than other requests to the web server may bring.
  expect(((await batch.json()) as { readonly results: readonly unknown[] }).results).toHaveLength(20);
  expect((await fetch(`${table}/blocks/0`)).status).toBe(404);
  const stream = await fetch(`${table}/stream/blocks?from=1`);
  const first = await stream.body?.pipeThrough(new TextDecoderStream()).getReader().read();
  expect(first?.value).toMatch(/^id: 1\ndata: \{/);
});

test("the web server reuses one connection to the gateway for consecutive requests", async () => {
  const sockets = new Set<unknown>();
  const { limits } = gateway.deps;
  const { callerOf } = limits;
  const spy = vi.spyOn(limits, "callerOf").mockImplementation((request) => {
    sockets.add(request.socket);
    return callerOf(request);
  });
  for (const text of ["a", "b", "c"]) {
    const init = { method: "POST", body: JSON.stringify({ text }) };
    expect(await (await fetch(`${at}/tables/${gateway.table.room}/transactions`, init)).json()).toHaveProperty("id");
  }
  spy.mockRestore();
  expect(sockets.size).toBe(1);
});

test("each client IP address has its own rate limit, and a client cannot spoof another address", async () => {
  const ask = (address: string, headers = {}) =>
    fetch(`${at}/health`, { headers: { "x-forwarded-for": address, ...headers } });
  // Both count, the web server for its own sake too.
  gateway.deps.limits.charge({ address: "192.0.2.1", key: null }, ADDRESS_RATE.burst);
  hub.addresses.take("192.0.2.3", API_BUCKET.burst, hub.now());
  expect([(await ask("192.0.2.1")).status, (await ask("192.0.2.3")).status]).toEqual([429, 429]);
  expect((await ask("192.0.2.2")).status).toBe(200);
  expect((await ask("192.0.2.3", { "x-roundtable-client": "guess 192.0.2.9" })).status).toBe(429);
  expect((await ask("192.0.2.1", { authorization: `Bearer ${KEY}` })).status).toBe(200);
  const rpc = `${at}/tables/${gateway.table.room}/rpc?key=${KEY}`;
  const withKey = await fetch(rpc, { method: "POST", headers: { "x-forwarded-for": "192.0.2.3" }, body: "{}" });
  expect(await withKey.json()).toMatchObject({ detail: expect.stringContaining("no parameter evm") });
});

test("a WebSocket handshake with an absolute URL gets one response, from the JSON-RPC endpoint", async () => {
  const { host, port } = new URL(at);
  const client = connect(Number(port), "127.0.0.1");
  const target = `${at}/tables/${gateway.table.room}/rpc`;
  client.write(`GET ${target} HTTP/1.1\r\nhost: ${host}\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n`);
  const received = await text(client);
  expect(received.match(/HTTP\/1\.1 \d+/g)).toEqual(["HTTP/1.1 404"]);
  expect(received).toContain("no parameter evm");
});

test("while the gateway is down, the web server answers API requests with 503 `gateway-down`, and still serves pages", async () => {
  const { gateway } = hub;
  hub.gateway = null;
  const refused = await fetch(`${at}/health`);
  expect([refused.status, await refused.json()]).toMatchObject([503, { code: "gateway-down", retryable: true }]);
  expect(await (await fetch(new URL("/", at))).text()).toBe("page");
  hub.gateway = gateway && { ...gateway, place: null, disk: () => "unwritable" };
  expect(await (await fetch(`${at}/health`)).text()).toContain("its disk is unwritable");
  hub.gateway = gateway;
});

test("the health report is degraded only while a table lacks space or cannot write its folder", async () => {
  async function health(): Promise<unknown> {
    const response = await fetch(`${at}/health`, { headers: { "x-forwarded-for": "192.0.2.77" } });
    const { status, disk } = await response.json();
    return [response.status, status, disk];
  }
  const { observer, room } = gateway.table;
  const full = { ...observer.view(), storageFull: true };
  const view = vi.spyOn(observer, "view").mockReturnValue(full);
  expect(await health()).toEqual([200, "degraded", "full"]);
  view.mockReturnValue({ ...full, storageFull: false, mode: { type: "stopped", code: "storage-quota", detail: "" } });
  expect(await health()).toEqual([200, "degraded", "full"]);
  view.mockRestore();
  expect(await health()).toEqual([200, "ok", "ok"]);
  // Permissions would not stop a test that runs as root.
  writeFileSync(join(gateway.folder, room), "");
  expect(await health()).toEqual([200, "degraded", "unwritable"]);
  rmSync(join(gateway.folder, room));
  expect(await health()).toEqual([200, "ok", "ok"]);
});

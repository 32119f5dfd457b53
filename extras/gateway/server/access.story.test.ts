/** P19, P42: who may use a table with lists through a gateway. Real validators amend the table, and real sockets ask. */
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { WebSocket } from "ws";
import { testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import { type Served, serveOverSockets, WAYS } from "@/extras/gateway/testing/sockets";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { assert } from "@/lib/base/assert";
import { decodePiece, END } from "@/lib/base/socketReads";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { readAmendment } from "@/lib/trace/amendments";
import { createApp } from "./app";

const KEY = "made-up-for-this-test";
const WITH_KEY = { authorization: `Bearer ${KEY}` };
const KEYS = { keys: new Map([[KEY, "app"]]) };
const VISITOR = { "x-forwarded-for": "192.0.2.1" };
const { accounts } = testGenesis().params;
const evm = { namespace: 7, fork: "osaka", gasLimit: 30_000_000, blockSeconds: 0, faucet: false, accounts } as const;
const callOf = (method: string, ...params: unknown[]) => JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
const [READ, SEND] = [callOf("eth_blockNumber"), callOf("eth_sendRawTransaction", "0x00")];

let gateway: TestGateway;
beforeAll(async () => {
  const { maxLogSize, dedupWindow, awayMs } = unboundedParams(PRESETS.fast);
  gateway = await startTestGateway({}, { maxLogSize, dedupWindow, awayMs, evm });
  await vi.waitFor(async () => expect(await gateway.emit("/rpc", READ)).toHaveProperty("result"), 30_000);
});
afterAll(() => gateway.close());

/** Has the validators start or remove a list, unless the table is in that state. */
async function amend(list: "readers" | "submitters", value: "listed" | "any"): Promise<void> {
  const { network, table } = gateway;
  const isDone = () => (table.archive?.config.params[list] !== undefined) === (value === "listed");
  if (isDone()) return;
  const amendment = readAmendment({ params: { [list]: value } });
  assert(amendment.ok, "the amendment is valid");
  for (const { runner } of network.hosts) runner.request({ type: "amend", amendment: amendment.value });
  await vi.waitUntil(isDone, 30_000);
}

async function serve(changes: Partial<TestGateway["deps"]["settings"]> = {}): Promise<Served["ports"]> {
  const settings = { ...gateway.deps.settings, ...changes };
  const served = await serveOverSockets({ ...gateway, deps: { ...gateway.deps, settings } });
  onTestFinished(() => served.close());
  return served.ports;
}

const pathOf = (rest: string): string => `/api/v1/tables/${gateway.table.networkId}${rest}`;

/** Unlike `fetch`, this can set Host. A body makes the request a POST. */
async function open(port: number, path: string, headers = {}, body?: string): Promise<IncomingMessage> {
  const all = { "content-type": "application/json", ...headers };
  const sent = request({ host: "127.0.0.1", port, path, method: body ? "POST" : "GET", headers: all, agent: false });
  onTestFinished(() => void sent.destroy());
  return (await once(sent.end(body), "response"))[0];
}

const statusOf = async (...asked: Parameters<typeof open>) => (await open(...asked)).statusCode;

async function connect(port: number, headers = {}) {
  const socket = new WebSocket(`ws://127.0.0.1:${port}${pathOf("/rpc")}`, { headers });
  await once(socket, "open");
  onTestFinished(() => socket.terminate());
  async function ask(call: string): Promise<string> {
    socket.send(call);
    return String((await once(socket, "message"))[0]);
  }
  return { socket, ask };
}

/** Every endpoint of the router and of the OpenAPI document. */
async function endpoints(): Promise<{ readonly path: string; readonly isPost: boolean }[]> {
  const { paths } = await (await gateway.ask("/openapi.json")).json();
  const posted = Object.keys(paths).filter((path) => "post" in paths[path]);
  const routed = createApp(gateway.deps).routes.filter(({ method }) => method !== "ALL");
  return [
    ...posted.map((path) => ({ path: `/api/v1${path.replace(/\{(\w+)\}/g, ":$1")}`, isPost: true })),
    ...routed.map(({ path, method }) => ({ path, isPost: method === "POST" })),
  ];
}

async function tableEndpoints() {
  const found = (await endpoints()).filter(({ path }) => path.includes(":table"));
  return found.map(({ path, isPost }) => ({
    path: pathOf(path.replace(/.*:table/, "").replace(/:\w+/g, "1")),
    body: isPost ? SEND : undefined,
  }));
}

test("an endpoint that is not below a table must be one of those that return no table's content", async () => {
  const others = (await endpoints())
    .map(({ path }) => path)
    .filter((path) => !path.startsWith("/api/v1/tables/:table"));
  const known = ["l1", "health", "ready", "limits", "openapi.json"].map((name) => `/api/v1/${name}`);
  expect(others.sort()).toEqual([...known, "/metrics"].sort());
});

test("a list of readers ends the streams and sockets of clients without a key, and its removal admits them again", async () => {
  await amend("readers", "any");
  const { "web server": port } = await serve(KEYS);
  const paths = ["/stream/blocks?bodies=1", "/stream/live?types=final"].map(pathOf);
  const streams = await Promise.all(paths.map((path) => open(port, path)));
  expect(streams.map(({ statusCode }) => statusCode)).toEqual([200, 200]);
  const heard = Promise.all(streams.map((stream) => text(stream)));
  const { socket, ask } = await connect(port);
  expect(await ask(callOf("eth_subscribe", "newHeads"))).toContain("result");
  const closed = once(socket, "close");
  const member = await open(port, pathOf("/stream/blocks?bodies=1"), WITH_KEY);
  let told = "";
  member.on("data", (chunk) => {
    told += chunk;
  });

  await amend("readers", "listed");
  expect(await statusOf(port, pathOf("/blocks/1"))).toBe(401);
  const sent = await open(port, pathOf("/transactions?wait=final"), WITH_KEY, '{"text":"for members"}');
  const { id } = JSON.parse(await text(sent));
  await vi.waitFor(() => expect(told).toContain(id), 30_000);
  expect((await heard).join()).not.toContain(id);
  socket.send(READ);
  expect((await closed)[0]).toBe(1008);

  await amend("readers", "any");
  expect(await statusOf(port, pathOf("/blocks/1"))).toBe(200);
});

test("on a table's socket, a list of readers ends and refuses each request without a key, beside one that has a key", async () => {
  await amend("readers", "any");
  const { "web server": port } = await serve(KEYS);
  const socket = new WebSocket(`ws://127.0.0.1:${port}${pathOf("/socket")}`);
  onTestFinished(() => socket.terminate());
  socket.binaryType = "arraybuffer";
  const [heard, statuses] = [["", "", "", ""], [[], [], [], []] as number[][]];
  socket.on("message", (data) => {
    const { id, status, bytes } = decodePiece(data as ArrayBuffer);
    heard[id] += Buffer.from(bytes).toString();
    statuses[id]?.push(status);
  });
  const ask = (id: number, path: string, key?: string) => socket.send(JSON.stringify({ id, path, key }));
  await once(socket, "open");
  ask(0, "stream/blocks", KEY);
  ask(1, "stream/blocks");
  await vi.waitFor(() => expect(statuses[1]?.[0]).toBe(200), 30_000);

  await amend("readers", "listed");
  const sent = await open(port, pathOf("/transactions?wait=final"), WITH_KEY, '{"text":"for members only"}');
  const { id } = JSON.parse(await text(sent));
  ask(2, "stream/blocks?from=1");
  ask(3, `transactions/${id}`);
  await vi.waitFor(() => {
    expect(heard[0]).toContain(id);
    expect(statuses.slice(1).map((each) => each.slice(-2))).toEqual([200, 401, 401].map((status) => [status, END]));
  }, 30_000);
  expect(heard.slice(1).join()).not.toContain(id);
});

describe.each(WAYS)("at the %s's port, a table with readers", (way) => {
  beforeAll(() => amend("readers", "listed"));

  test("needs a key at every endpoint, even from this machine, and no cache may keep a response", async () => {
    const port = (await serve(KEYS))[way];
    const all = await tableEndpoints();
    expect(all.length).toBeGreaterThan(15);
    for (const { path, body } of all) {
      expect(await statusOf(port, path, {}, body), path).toBe(401);
      const { statusCode, headers } = await open(port, path, { "x-api-key": KEY }, body);
      expect([statusCode === 401, headers["cache-control"]], path).toEqual([
        false,
        expect.stringContaining("no-store"),
      ]);
    }
    for (const name of [
      gateway.table.room.toLowerCase(),
      `%${gateway.table.room.charCodeAt(0).toString(16)}${gateway.table.room.slice(1)}`,
    ])
      expect(await statusOf(port, `/api/v1/tables/${name}/blocks/1`), name).toBe(401);
    expect(await text(await open(port, pathOf("/blocks/1")))).toContain("ROUNDTABLE_KEY");
    await expect(connect(port)).rejects.toThrow("401");
    expect(await (await connect(port, WITH_KEY)).ask(READ)).toContain("result");
  });

  test("serves no client while no keys are set, because a proxy's visitor can look like a local program", async () => {
    const port = (await serve())[way];
    for (const { path, body } of await tableEndpoints()) expect(await statusOf(port, path, {}, body), path).toBe(401);
    expect(await text(await open(port, pathOf("/blocks/1"), WITH_KEY))).toContain("must set API_KEYS");
    await expect(connect(port)).rejects.toThrow("401");
  });
});

test("a table with submitters lets a visitor read, but not submit, also on a socket that was open before", async () => {
  await amend("readers", "any");
  const { "web server": port } = await serve();
  const { ask } = await connect(port);
  expect(await ask(SEND)).not.toContain("API key");
  await amend("submitters", "listed");
  for (const { path, body } of await tableEndpoints())
    expect((await statusOf(port, path, {}, body)) === 401, path).toBe(body !== undefined);
  for (const call of [SEND, `[${READ},${SEND}]`, callOf("roundtable_requestFunds"), callOf("eth_ofTomorrow")]) {
    expect(await statusOf(port, pathOf("/rpc"), {}, call), call).toBe(401);
    expect(await ask(call)).toContain("submitting requires an API key");
  }
  expect(await ask(READ)).toContain("result");
  expect(await statusOf(port, pathOf("/rpc"), {}, READ)).toBe(200);
  const { "web server": keyed } = await serve(KEYS);
  expect(await statusOf(keyed, pathOf("/transactions"), WITH_KEY, '{"text":"with a key"}')).toBe(202);
});

test("a validator's refusal closes the table as a list of readers does, also on an open socket", async () => {
  await amend("readers", "any");
  const { "web server": port } = await serve(KEYS);
  const { socket } = await connect(port);
  const isRefused = vi.spyOn(gateway.table, "isRefused").mockReturnValue(true);
  onTestFinished(() => isRefused.mockRestore());
  for (const { path, body } of await tableEndpoints()) expect(await statusOf(port, path, {}, body), path).toBe(401);
  await expect(connect(port)).rejects.toThrow("401");
  socket.send(READ);
  expect((await once(socket, "close"))[0]).toBe(1008);
  expect(await statusOf(port, pathOf("/blocks/1"), WITH_KEY)).toBe(200);
});

test("the gateway's own port refuses a host name that a web site could have pointed at loopback", async () => {
  const direct = Number(new URL((await gateway.ask("/health")).url).port);
  const rebound = { host: "rebound.example" };
  for (const path of ["/metrics", "/api/v1/health"]) {
    expect(await statusOf(direct, path, { ...rebound, ...VISITOR })).toBe(403);
    for (const host of ["localhost", "[::1]:1", "192.0.2.1:80"])
      expect(await statusOf(direct, path, { host })).toBe(200);
  }
  await expect(connect(direct, rebound)).rejects.toThrow("403");
  const { gateway: behindProxy } = await serve();
  expect(await statusOf(behindProxy, "/api/v1/health", rebound)).toBe(200);
  for (const path of ["/metrics", "/api/v1/../../%6detrics"])
    expect(await statusOf(behindProxy, path, rebound)).toBe(403);
});

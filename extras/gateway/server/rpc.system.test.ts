/** The gateway's keys and limits at the JSON-RPC endpoint, with the real worker. */
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { WebSocket } from "ws";
import { ACCOUNTS, sign, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import { REQUEST_BYTES_MAX } from "@/extras/ethereum/rpc/limits";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { toHex } from "@/lib/base/bytes";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { clientOf, createLimits } from "./limits";
import { listen } from "./server";

const [alice, bob] = ACCOUNTS;
const accounts = testGenesis().params.accounts;
const evm = { namespace: 7, fork: "osaka", gasLimit: 30_000_000, blockSeconds: 0, faucet: false, accounts } as const;
const { maxLogSize, dedupWindow, awayMs } = unboundedParams(PRESETS.fast);
const PARAMS = { maxLogSize, dedupWindow, awayMs, evm } as const;
const requestOf = (method: string, ...params: unknown[]) => JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
const NUMBER = requestOf("eth_blockNumber");

let gateway: TestGateway;
beforeAll(async () => {
  gateway = await startTestGateway({}, PARAMS);
  await vi.waitFor(async () => expect(await gateway.emit("/rpc", NUMBER)).toMatchObject({ result: "0x0" }), 30_000);
});
afterAll(() => gateway.close());

/** Another server for the same table, with fresh limits whose clock stands still. */
async function serve(changes: Partial<TestGateway["deps"]["settings"]> = {}) {
  const settings = { ...gateway.deps.settings, port: 0, ...changes };
  const limits = createLimits(settings, () => 0);
  const server = await listen({ ...gateway.deps, settings, limits });
  onTestFinished(() => server.close());
  return { limits, url: `${server.url}/tables/${gateway.table.room}/rpc` };
}

async function connect(url: string, headers = {}): Promise<WebSocket> {
  const socket = new WebSocket(url.replace("http", "ws"), { headers });
  await once(socket, "open");
  onTestFinished(() => socket.terminate());
  return socket;
}

test("a JSON-RPC request of the maximum size is accepted and a larger one refused, over HTTP and over a WebSocket", async () => {
  const { url } = await serve();
  const largest = NUMBER.padEnd(REQUEST_BYTES_MAX);
  expect(await (await fetch(url, { method: "POST", body: largest })).json()).toHaveProperty("result");
  expect((await fetch(url, { method: "POST", body: `${largest} ` })).status).toBe(413);
  const socket = await connect(url);
  socket.send(largest);
  expect(JSON.parse((await once(socket, "message"))[0])).toHaveProperty("result");
  socket.send(`${largest} `);
  expect((await once(socket, "close"))[0]).toBe(1009);
});

test("with GATEWAY_EVM_CHAINS=0, the gateway starts no Ethereum chain, and its JSON-RPC error names that setting", async () => {
  const shared = await startTestGateway({ GATEWAY_EVM_CHAINS: "0" }, PARAMS);
  onTestFinished(() => shared.close());
  const error = { code: -32_002, message: expect.stringContaining("GATEWAY_EVM_CHAINS is 0") };
  expect(await shared.emit("/rpc", NUMBER)).toMatchObject({ error });
  expect(readdirSync(shared.folder).filter((name) => name.startsWith("evm-"))).toEqual([]);
});

test.each(["http://localhost:5173", "http://127.0.0.1:8080", "chrome-extension://abcdefgh", "moz-extension://0-1"])(
  "by default, the origin %s may call the JSON-RPC endpoint, but not /transactions",
  async (origin) => {
    const { url } = await serve();
    const headers = { origin };
    for (const init of [{ method: "OPTIONS" }, { method: "POST", body: NUMBER }]) {
      const response = await fetch(url, { ...init, headers });
      expect([response.ok, response.headers.get("access-control-allow-origin")]).toEqual([true, origin]);
    }
    await connect(url, headers);
    expect((await fetch(url.replace(/rpc$/, "transactions"), { method: "POST", headers, body: "{}" })).status).toBe(
      403,
    );
  },
);

test.each(["https://localhost.example", "null"])(
  "the JSON-RPC endpoint refuses the origin %s, which is not in API_ORIGINS",
  async (origin) => {
    const { url } = await serve();
    expect((await fetch(url, { method: "POST", headers: { origin }, body: NUMBER })).status).toBe(403);
    await expect(connect(url, { origin })).rejects.toThrow("403");
  },
);

test("with API_WRITE=keys, JSON-RPC requires an API key over both HTTP and WebSockets", async () => {
  const { url } = await serve({ writesNeedKey: true, keys: new Map([["secret", "app"]]) });
  expect((await fetch(url, { method: "POST", body: NUMBER })).status).toBe(401);
  await expect(connect(url)).rejects.toThrow("401");
  const socket = await connect(url, { authorization: "Bearer secret" });
  socket.send(NUMBER);
  expect(JSON.parse(String((await once(socket, "message"))[0]))).toMatchObject({ result: "0x0" });
});

test("the JSON-RPC endpoint accepts an API key in the URL, and no error response reveals the key", async () => {
  const { url } = await serve({ writesNeedKey: true, keys: new Map([["se+cr/et=", "app"]]) });
  for (const key of ["se+cr/et=", encodeURIComponent("se+cr/et=")]) {
    const response = await fetch(`${url}?key=${key}`, { method: "POST", body: NUMBER });
    expect(await response.json()).toMatchObject({ result: "0x0" });
    await connect(`${url}?key=${key}`);
  }
  await expect(connect(`${url}?key=secret`)).rejects.toThrow("401");
  for (const [address, status] of [
    [`${url}?key=se+cr`, 401],
    [`${url}?key=se+cr/et=&other=1`, 400],
    [`${url.replace(/rpc$/, "transactions")}?key=se+cr/et=`, 401],
  ] as const) {
    const response = await fetch(address, { method: "POST", body: NUMBER });
    expect([response.status, await response.text()]).toEqual([status, expect.not.stringMatching(/se.{1,3}cr/)]);
  }
});

test("a JSON-RPC call fails with -32005 if its response would exceed the client's memory quota", async () => {
  const { url, limits } = await serve();
  // Reverts with 64 KiB.
  const body = requestOf("eth_call", { data: "0x620100005ffd" });
  const ask = async () => (await (await fetch(url, { method: "POST", body })).json()).error.code;
  expect(await ask()).toBe(3);
  const { submissions, bytes } = limits.memory;
  await expect.poll(() => submissions.used).toBe(0);
  const client = clientOf({ address: "127.0.0.1", key: null });
  expect(submissions.tryTake(client, bytes.perClient - 64 * 1024)).not.toBeNull();
  expect(await ask()).toBe(-32_005);
});

test("a WebSocket over its rate limit gets delayed errors for its requests, and is closed if it sends a ping", async () => {
  const { url, limits } = await serve();
  const [talker, pinger] = [await connect(url), await connect(url)];
  while (limits.charge({ address: "127.0.0.1", key: null }, 1 / 20) === undefined);
  const refusal = async () => {
    talker.send(NUMBER);
    expect(JSON.parse(String((await once(talker, "message"))[0])).error.code).toBe(-32_005);
  };
  const fromMs = performance.now();
  await refusal();
  await refusal();
  expect(performance.now() - fromMs).toBeGreaterThan(900);
  pinger.ping();
  await once(pinger, "close");
});

test("a block that triggers too many notifications disconnects the subscriber, and still executes", async () => {
  const { url } = await serve();
  const socket = await connect(url);
  socket.send(`[${Array(128).fill(requestOf("eth_subscribe", "logs"))}]`);
  await once(socket, "message");
  let received = 0;
  socket.on("message", () => received++);
  const closed = once(socket, "close");
  const chainId = Number((await gateway.emit<{ result: string }>("/rpc", requestOf("eth_chainId"))).result);
  // One log of 256 KiB.
  const raw = await sign(alice, { chainId, nonce: 0, data: "0x620400005fa0", gas: 3_000_000n });
  const sent = await gateway.emit("/rpc", requestOf("eth_sendRawTransactionSync", `0x${toHex(raw)}`));
  expect(sent).toMatchObject({ result: { status: "0x1" } });
  await closed;
  expect(received).toBeLessThan(32);
  expect(gateway.warnings).toEqual([]);
});

test("a new block executes without waiting for all the expensive eth_call requests queued before it", {
  tags: ["long"],
}, async () => {
  const chainId = Number((await gateway.emit<{ result: string }>("/rpc", requestOf("eth_chainId"))).result);
  const raw = await sign(bob, { chainId, nonce: 0, to: alice.address });
  const { evm: host } = gateway.table;
  const loop = requestOf("eth_call", { data: "0x5b5f56", gas: "0x1000000" });
  const count = requestOf("eth_getTransactionCount", bob.address, "latest");
  const sent = host.handle(requestOf("eth_sendRawTransaction", `0x${toHex(raw)}`));
  const calls = Array.from({ length: 100 }, () => host.handle(loop));
  expect(JSON.parse(await host.handle(count))).toMatchObject({ result: "0x1" });
  await Promise.all([sent, ...calls]);
});

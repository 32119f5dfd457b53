/** The route of the Layer 1, with the real worker. */
import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { openGateway } from "@/extras/gateway/gateway";
import { readSettings } from "@/extras/gateway/settings";
import { testFolder } from "@/lib/base/files/testing/folders";
import { programArgs } from "@/lib/cli/tools";
import { listenLocally } from "@/lib/network/testing/loopback";

const ALICE = `0x${"a1".repeat(20)}`;

async function open(env: Record<string, string> = {}, folder = testFolder()) {
  const settings = readSettings(env, 0);
  if (!settings.ok) throw new Error(settings.error);
  const quiet = { directory: async () => [], emit() {}, report() {} };
  const gateway = await openGateway({ origin: "http://127.0.0.1:1", folder, settings: settings.value, ...quiet });
  let closed: Promise<void> | undefined;
  const close = () => (closed ??= gateway.close());
  onTestFinished(close);
  const url = `${gateway.url}/l1`;
  async function ask(method: string, params: unknown[] = [], query = "") {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    return (await fetch(url + query, { method: "POST", body })).json();
  }
  return { url, ask, close, folder };
}

test("the built-in test L1 starts on the first request, pays from its faucet, advances its time, and survives a restart", async () => {
  const first = await open();
  expect(readdirSync(first.folder)).not.toContain("practice-l1.db");
  expect((await first.ask("eth_chainId")).result).toBe("0x384");
  const { amount, blockNumber } = (await first.ask("roundtable_requestFunds", [ALICE])).result;
  const paid = (await first.ask("eth_getBlockByNumber", [blockNumber, false])).result;
  // The code returns the block's timestamp.
  const now = async () => Number((await first.ask("eth_call", [{ data: "0x425f5260205ff3" }, "finalized"])).result);
  await expect.poll(now, { timeout: 20_000 }).toBeGreaterThan(Number(paid.timestamp));
  expect((await first.ask("eth_estimateGas", [{ to: ALICE, value: amount }])).result).toBe("0x5208");
  expect((await first.ask("evm_increaseTime", [60])).error.code).toBe(-32601);
  await first.close();
  const second = await open({}, first.folder);
  expect((await second.ask("eth_getBalance", [ALICE, "latest"])).result).toBe(amount);
  expect((await second.ask("eth_getBlockByNumber", [blockNumber, false])).result).toEqual(paid);
});

test("a backup of a running gateway restores the balances of the built-in test L1", async () => {
  const first = await open();
  const { amount } = (await first.ask("roundtable_requestFunds", [ALICE])).result;
  const copy = join(testFolder(), "monday");
  const backup = programArgs("extras/gateway/commands/backup.ts");
  await promisify(execFile)(process.execPath, [...backup, copy, "--data", first.folder]);
  const restored = await open({}, copy);
  expect((await restored.ask("eth_getBalance", [ALICE, "latest"])).result).toBe(amount);
});

test("the built-in test L1 answers a client without waiting for all queued calls of another client", async () => {
  const key = "k".repeat(16);
  const { ask } = await open({ API_KEYS: `a=${key}` });
  await ask("eth_chainId");
  let answered = 0;
  // The code loops until its gas is used up.
  const backlog = Array.from({ length: 12 }, () =>
    ask("eth_call", [{ data: "0x5b5f56", gas: "0x989680" }, "latest"]).then(() => answered++),
  );
  await Promise.race(backlog);
  await ask("eth_chainId", [], `?key=${key}`);
  expect(answered).toBeLessThan(10);
  await Promise.all(backlog);
});

test("with API_WRITE=keys, a client without a key can only read", async () => {
  const key = "k".repeat(16);
  const { ask } = await open({ API_WRITE: "keys", API_KEYS: `a=${key}` });
  expect(await ask("eth_blockNumber")).toHaveProperty("result");
  expect((await ask("roundtable_requestFunds", [ALICE])).error.message).toContain("without an API key");
  expect(await ask("roundtable_requestFunds", [ALICE], `?key=${key}`)).toHaveProperty("result");
});

test("with L1_URL, the gateway forwards only read calls to that endpoint, and no error reveals the URL", async () => {
  const upstream = await open();
  const { ask } = await open({ L1_URL: upstream.url });
  expect((await ask("eth_chainId")).result).toBe("0x384");
  expect((await ask("eth_call", [{ data: "0x60015ffd" }, "latest"])).error).toMatchObject({ code: 3, data: "0x00" });
  expect((await ask("roundtable_requestFunds", [ALICE])).error.code).toBe(-32601);
  await upstream.close();
  expect((await ask("eth_chainId")).error.message).toBe("the server's L1 endpoint does not answer");

  const talkative = createServer(({ url }, response) => response.end(JSON.stringify({ error: { message: url } })));
  const port = await listenLocally(talkative);
  onTestFinished(() => void talkative.close());
  const other = await open({ L1_URL: `http://127.0.0.1:${port}/secret` });
  expect((await other.ask("eth_chainId")).error.message).toBe("the server's L1 endpoint has refused the call");
});

test("with L1_URL, at most 16 calls of one client are forwarded at once, and another client is still served", async () => {
  const held: ServerResponse[] = [];
  const slow = createServer((_, response) => void held.push(response));
  const port = await listenLocally(slow);
  onTestFinished(() => void slow.close());
  const key = "k".repeat(16);
  const L1_URL = `http://127.0.0.1:${port}`;
  const { url, ask } = await open({ L1_URL, API_KEYS: `a=${key}` });
  const batch = Array.from({ length: 40 }, (_, id) => ({ jsonrpc: "2.0", id, method: "eth_chainId" }));
  const many = fetch(url, { method: "POST", body: JSON.stringify(batch) });
  await expect.poll(() => held.length, { timeout: 8_000 }).toBe(16);
  const other = ask("eth_chainId", [], `?key=${key}`);
  await expect.poll(() => held.length, { timeout: 8_000 }).toBe(17);
  for (const response of held) response.end(JSON.stringify({ result: "0x384" }));
  expect((await other).result).toBe("0x384");
  expect((await (await many).json())[16].error.message).toContain("16 of your requests wait");
});

test("when the built-in test L1 reaches its disk limit, the error names GATEWAY_EVM_DISK_MIB", async () => {
  const { ask } = await open({ GATEWAY_EVM_DISK_MIB: "1", ROUNDTABLE_DEVNET: "quiet" });
  const [from] = (await ask("eth_accounts")).result;
  const fill = async () =>
    (await ask("eth_sendTransaction", [{ from, to: ALICE, data: `0x${"00".repeat(100_000)}` }])).error?.message;
  await expect.poll(fill, { timeout: 50_000 }).toContain("the practice L1 has reached GATEWAY_EVM_DISK_MIB");
});

import { encodeFunctionData, getContractAddress, pad, toHex } from "viem";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { overLimit } from "./errors";
import { createFilters } from "./filters";
import { refuseAll } from "./jsonRpc";
import * as limits from "./limits";
import { createTestServer, requestOf, SET_TOPIC, STORE_ABI, STORE_CODE, ZERO_ERROR } from "./testing/testServer";

const [alice, bob] = ACCOUNTS;
const STORE = getContractAddress({ from: alice.address, nonce: 0n }).toLowerCase() as `0x${string}`;
const NO_HASH = pad("0x01");
const set = (value: bigint) => ({
  to: STORE,
  data: encodeFunctionData({ abi: STORE_ABI, functionName: "set", args: [value] }),
});
const signSet = (nonce: number, value: bigint) => sign(alice, { nonce, gas: 100_000n, ...set(value) });

// Searches and batches have time limits, which a busy machine must not reach.
beforeEach(() => slowClock(0));
afterEach(() => void vi.restoreAllMocks());

/** Block 1 deploys the contract. */
async function setUp() {
  const server = await createTestServer();
  server.order([await sign(alice, { nonce: 0, gas: 200_000n, data: STORE_CODE })]);
  return server;
}

/** Each look at the clock finds it this much later. */
function slowClock(stepMs: number): void {
  let now = 0;
  vi.spyOn(performance, "now").mockImplementation(() => {
    now += stepMs;
    return now;
  });
}

test.each<[string, string, number]>([
  ["invalid JSON", "{", -32700],
  ["a body that is not an object", "7", -32600],
  ["an empty batch", "[]", -32600],
  ["no method", '{"jsonrpc":"2.0","id":1}', -32600],
  ["an object as ID", JSON.stringify(requestOf("eth_chainId", [], {})), -32600],
  ["named parameters", JSON.stringify(requestOf("eth_chainId", {})), -32602],
  ["a string as its parameters", JSON.stringify(requestOf("eth_chainId", "0x1")), -32600],
  ["the method name `constructor`", JSON.stringify(requestOf("constructor")), -32601],
  ["eth_subscribe outside a WebSocket", JSON.stringify(requestOf("eth_subscribe", ["newHeads"])), -32601],
  ["too long a batch", JSON.stringify(Array(limits.BATCH_REQUESTS_MAX + 1).fill(requestOf("eth_chainId"))), -32600],
  ["too long a body", " ".repeat(limits.REQUEST_BYTES_MAX + 1), -32600],
])("a request with %s fails with the standard JSON-RPC error code for that mistake", async (_, text, code) => {
  const { rpc } = await createTestServer();
  expect(JSON.parse(await rpc().handle(text))).toMatchObject({ jsonrpc: "2.0", error: { code } });
});

test("a batch gets its responses in order, and JSON-RPC notifications get no response", async () => {
  const { rpc, post } = await createTestServer();
  const notification = { jsonrpc: "2.0", method: "eth_chainId" };
  expect(await rpc().handle(JSON.stringify([notification]))).toBe("");
  expect(await post([requestOf("eth_blockNumber", [], "a"), notification, null])).toMatchObject([
    { id: "a", result: "0x0" },
    { id: null, error: { code: -32600 } },
  ]);
});

test.each(["9007199254740993", "-18446744073709551615", "1e999", "0.1000000000000000000001", '"1"', "null"])(
  "the request ID %s is echoed unchanged in both results and errors",
  async (id) => {
    const { rpc } = await createTestServer();
    const request = `{"note":"\\"id\\":5","jsonrpc":"2.0","method":"eth_blockNumber","params":[],"id":${id}}`;
    expect(await rpc().handle(request)).toBe(`{"jsonrpc":"2.0","id":${id},"result":"0x0"}`);
    const refusal = `{"jsonrpc":"2.0","id":${id},"error":{"code":-32005,"message":"busy"}}`;
    expect(refuseAll(`[${request},${request}]`, overLimit("busy"))).toBe(`[${refusal},${refusal}]`);
  },
);

test("a large numeric request ID is echoed exactly, even in a maximum-size request full of escaped quotes", async () => {
  const { rpc } = await createTestServer();
  const note = JSON.stringify('"'.repeat(limits.REQUEST_BYTES_MAX / 2 - 100));
  expect(await rpc().handle(`{"note":${note},"jsonrpc":"2.0","method":"eth_accounts","id":1e30}`)).toContain("1e30");
});

test("a busy server still sends no response to notifications, and still gives malformed requests their own error codes", () => {
  const refuse = (text: string) => refuseAll(text, overLimit("busy"));
  const notification = JSON.stringify({ jsonrpc: "2.0", method: "eth_chainId" });
  expect([refuse(notification), refuse(`[${notification}]`)]).toEqual(["", ""]);
  expect(JSON.parse(refuse("{"))).toMatchObject({ id: null, error: { code: -32700 } });
  expect(JSON.parse(refuse(`[${notification},7]`))).toMatchObject([{ id: null, error: { code: -32600 } }]);
});

test.each<[string, unknown[], string]>([
  ["eth_getLogs", [{ fromBlock: "0x0", toBlock: "0x2" }], "beyond current head block"],
  ["eth_getLogs", [{ fromBlock: "0x2", toBlock: "0x2" }], "beyond current head block"],
  ["eth_getLogs", [{ fromBlock: "0x3" }], "invalid block range"],
  ["eth_getLogs", [{ toBlock: "0x0" }], "invalid block range"],
  ["eth_getBlockByNumber", [null, false], "invalid argument block"],
  ["eth_getBlockByNumber", ["0x9", "yes"], "fullTransactions"],
  ["eth_getBlockReceipts", [], "invalid argument block"],
  ["eth_feeHistory", ["0x1"], "invalid argument block"],
  ["eth_uninstallFilter", [], "filter ID"],
  ["eth_call", [{ chainId: "0x1" }], "chainId does not match"],
  ["eth_call", [{ blobs: ["0x00"] }], "blobs are not supported"],
  ["eth_estimateGas", [{ maxFeePerGas: "0x1", maxPriorityFeePerGas: "0x2" }], "higher than max fee"],
])("%s refuses the invalid parameters %j with an error that says '%s'", async (method, params, text) => {
  const { call } = await setUp();
  await expect(call(method, ...params)).rejects.toThrow(text);
});

test.each<[string, unknown[], unknown]>([
  ["eth_getLogs", [{ fromBlock: "0x2" }], []],
  ["eth_getStorageAt", [STORE, "0x"], pad("0x00")],
  ["eth_getBlockByNumber", ["0xfffffffffffffff", false], null],
  ["eth_feeHistory", ["0x0", "latest", []], { oldestBlock: "0x0", baseFeePerGas: [], gasUsedRatio: [] }],
])("%s returns an empty result instead of an error for the edge-case parameters %j", async (method, params, result) => {
  const { call } = await setUp();
  expect(await call(method, ...params)).toEqual(result);
});

test("a transaction with blobs is refused for its type, not for its size", async () => {
  const { call } = await createTestServer();
  const raw = `0x03${"00".repeat(limits.TRANSACTION_BYTES_MAX)}`;
  await expect(call("eth_sendRawTransaction", raw)).rejects.toThrow("type not supported");
});

test("no malformed parameter causes an internal error", async () => {
  const { post } = await setUp();
  const values = [
    null,
    -1,
    "0x",
    "0x02c0",
    "0xc0",
    `0x${"f".repeat(64)}`,
    "0x1",
    STORE,
    [[]],
    {},
    { gas: "0x1", value: NO_HASH },
  ];
  const methods =
    `getBalance getCode getStorageAt getProof getTransactionCount call estimateGas feeHistory getLogs newFilter
    getFilterChanges getBlockByNumber getBlockByHash getBlockReceipts getTransactionByHash getTransactionReceipt
    getTransactionByBlockNumberAndIndex sendRawTransaction sendRawTransactionSync`.split(/\s+/);
  for (const method of methods) {
    const batch = values.flatMap((a) =>
      values.map((b) => requestOf(`eth_${method}`, [a, b], JSON.stringify([method, a, b]))),
    );
    const responses: { error?: { code: number } }[] = await post(batch);
    expect(responses.filter(({ error }) => error?.code === -32603 || error?.code === -32601)).toEqual([]);
  }
});

test("once a batch exceeds its response size limit or time limit, its remaining requests get errors", async () => {
  const { post, order } = await setUp();
  order([await sign(bob, { nonce: 0, to: bob.address, gas: 2_000_000n, data: `0x${"00".repeat(100_000)}` })]);
  const large = await post(Array(140).fill(requestOf("eth_getBlockByNumber", ["latest", true])));
  expect([large[0].result.number, large[139].error.code]).toEqual(["0x2", -32003]);
  slowClock(limits.BATCH_MS_MAX * 0.6);
  expect(await post(Array(2).fill(requestOf("eth_blockNumber")))).toMatchObject([
    { result: "0x2" },
    { error: { code: -32002 } },
  ]);
});

test("a state query accepts a block tag, number, hash or EIP-1898 object, and fails for an unknown block", async () => {
  const { call, chain } = await setUp();
  const nonceAt = (block: unknown) => call("eth_getTransactionCount", alice.signer.address, block);
  const { hash, parentHash } = chain.head();
  for (const block of [
    "latest",
    "safe",
    "finalized",
    "pending",
    "0x1",
    hash,
    { blockHash: hash },
    { blockNumber: "0x1" },
  ])
    expect(await nonceAt(block)).toBe("0x1");
  for (const block of ["earliest", { blockHash: parentHash }]) expect(await nonceAt(block)).toBe("0x0");
  await expect(nonceAt("0x2")).rejects.toThrow("header not found");
  await expect(nonceAt({ blockHash: NO_HASH })).rejects.toThrow("header for hash not found");
  expect(await call("eth_getBlockByNumber", "0x2", false)).toBeNull();
});

test("roundtable_getReceipt finds a transaction's consensus receipt, and a syncing node refuses queries for the latest state", async () => {
  const { call, chain, table } = await setUp();
  const tx = chain.block(1)?.transactions[0];
  expect(await call("roundtable_getReceipt", tx?.hash)).toEqual({ id: tx?.tableId });
  expect([await call("roundtable_getReceipt", NO_HASH), await call("eth_syncing")]).toEqual([null, false]);
  table.tip = 101;
  expect(await call("eth_syncing")).toMatchObject({ currentBlock: "0x1", highestBlock: "0x65" });
  expect(await call("net_version")).toBe(String(chain.chainId));
  for (const request of [
    ["eth_getTransactionCount", alice.address, "pending"],
    ["eth_getTransactionReceipt", NO_HASH],
    ["eth_blockNumber"],
    ["eth_getBlockByNumber", "0x2", false],
    ["eth_getProof", alice.address, [], "latest"],
  ] as const)
    await expect(call(request[0], ...request.slice(1))).rejects.toMatchObject({ code: -32002 });
  expect(await call("eth_getBlockByNumber", "0x1", false)).toMatchObject({ hash: chain.head().hash });
  expect(await call("eth_getProof", alice.address, [], "0x0")).toMatchObject({ nonce: "0x0" });
});

test("eth_call fails with code 3 on a revert and runs out of gas in an endless loop, and eth_estimateGas returns enough gas", async () => {
  const { call, order } = await setUp();
  for (const method of ["eth_call", "eth_estimateGas"])
    await expect(call(method, set(0n))).rejects.toMatchObject({
      code: 3,
      message: "execution reverted: zero",
      data: ZERO_ERROR,
    });
  await expect(call("eth_call", { ...set(1n), gas: "0xffffffffff" })).rejects.toThrow("out of gas");
  await expect(call("eth_estimateGas", { ...set(1n), gas: "0x10000" })).rejects.toThrow(
    "gas required exceeds allowance (65536)",
  );
  expect(await call("eth_estimateGas", { from: alice.address, to: bob.address, value: "0x1" })).toBe("0x5208");
  const gas = BigInt(await call("eth_estimateGas", set(5n)));
  const executed = order([await sign(alice, { nonce: 1, gas, ...set(5n) })]).blocks[0]?.transactions[0];
  expect(executed?.success).toBe(true);
  expect(Number(gas) / Number(executed?.gasUsed)).toBeLessThan(1.02);
  slowClock(limits.SEARCH_MS_MAX);
  expect(Number(await call("eth_estimateGas", set(6n)))).toBe(limits.TRANSACTION_GAS_MAX);
});

test("eth_getLogs filters by address, topics and block, and logIndex counts across the whole block", async () => {
  const { call, order, chain } = await setUp();
  order([await signSet(1, 2n), await signSet(2, 3n)]);
  order([await signSet(3, 4n)]);
  const values = async (query: object) =>
    (await call("eth_getLogs", query)).map((log: { topics: string[] }) => Number(log.topics[1]));
  const fromBlock = "earliest";
  expect(await values({})).toEqual([4]);
  expect(await values({ fromBlock, address: [bob.address, STORE], topics: [SET_TOPIC] })).toEqual([2, 3, 4]);
  expect(await values({ fromBlock, topics: [null, [pad("0x02"), pad("0x04")]] })).toEqual([2, 4]);
  expect(await values({ fromBlock, topics: [null, null, null] })).toEqual([]);
  expect(await values({ fromBlock, address: bob.address })).toEqual([]);
  expect(await values({ blockHash: chain.head().parentHash })).toEqual([2, 3]);
  const [first, second] = await call("eth_getBlockReceipts", "0x2");
  expect(second.logs).toEqual(await call("eth_getLogs", { fromBlock, topics: [[], pad("0x03")] }));
  expect(second).toMatchObject({
    logs: [{ logIndex: "0x1" }],
    cumulativeGasUsed: toHex(Number(first.gasUsed) + Number(second.gasUsed)),
  });
  slowClock(limits.SEARCH_MS_MAX * 0.6);
  await expect(values({ fromBlock })).rejects.toThrow("query timeout exceeded. Try with this block range [0x0, 0x1].");
});

test("with too many logs, eth_getLogs fails and suggests a smaller block range, while a filter returns the logs over several polls", async () => {
  const { call, order } = await setUp();
  const filter = await call("eth_newFilter", {});
  // A constructor that emits 0x2711 = 10,001 logs.
  order([await sign(bob, { nonce: 0, gas: 5_000_000n, data: "0x6127115b5f5fa0600190038060035700" })]);
  order([await signSet(1, 2n)]);
  await expect(call("eth_getLogs", { fromBlock: "0x0" })).rejects.toMatchObject({
    code: -32005,
    message: expect.stringContaining("[0x0, 0x1]"),
  });
  expect((await call("eth_getFilterChanges", filter)).length).toBe(limits.LOGS_MAX + 1);
  expect(await call("eth_getFilterChanges", filter)).toMatchObject([{ blockNumber: "0x3" }]);
});

test("filters report each change once, are limited in number, and expire", async () => {
  const { call, order, send, chain } = await setUp();
  const ids = [
    await call("eth_newBlockFilter"),
    await call("eth_newPendingTransactionFilter"),
    await call("eth_newFilter", {}),
  ];
  const poll = () => Promise.all(ids.map((id) => call("eth_getFilterChanges", id)));
  const hash = await send(await signSet(1, 2n));
  order();
  expect(await poll()).toMatchObject([[chain.head().hash], [hash], [{ transactionHash: hash }]]);
  expect(await poll()).toEqual([[], [], []]);
  expect([await call("eth_uninstallFilter", ids[0]), await call("eth_uninstallFilter", ids[0])]).toEqual([true, false]);
  for (let count = 2; count < limits.FILTERS_MAX; count++) await call("eth_newBlockFilter");
  await expect(call("eth_newBlockFilter")).rejects.toMatchObject({ code: -32005 });
  vi.spyOn(Date, "now").mockReturnValue(Date.now() + limits.FILTER_IDLE_MS);
  await expect(call("eth_getFilterChanges", ids[1])).rejects.toThrow("filter not found");
  expect(await call("eth_newBlockFilter")).toMatch(/^0x/);
});

test("a pending transaction filter that has overflowed reports the loss once, and then returns the remaining hashes", async () => {
  const { methods, onAccepted } = createFilters((await createTestServer()).chain);
  const id = methods.eth_newPendingTransactionFilter?.([]);
  const hashes = Array.from({ length: limits.FILTER_HASHES_MAX + 2 }, (_, at) => toHex(at));
  for (const hash of hashes) onAccepted(hash);
  expect(() => methods.eth_getFilterChanges?.([id])).toThrow("lost its 2 oldest");
  expect(methods.eth_getFilterChanges?.([id])).toEqual(hashes.slice(2));
});

test("a connection gets notifications until it unsubscribes or closes", async () => {
  const { rpc, order, send, chain } = await setUp();
  const received: unknown[] = [];
  const connection = rpc().connect((text) => received.push(JSON.parse(text).params));
  const ask = async (method: string, ...params: unknown[]) =>
    JSON.parse(await connection.handle(JSON.stringify(requestOf(method, params))));
  const pending = (await ask("eth_subscribe", "newPendingTransactions")).result;
  const heads = (await ask("eth_subscribe", "newHeads")).result;
  const logs = (await ask("eth_subscribe", "logs", { address: STORE })).result;
  await ask("eth_subscribe", "logs", { fromBlock: "0x9" });
  const hash = await send(await signSet(1, 2n));
  order();
  expect(received.splice(0)).toMatchObject([
    { subscription: pending, result: hash },
    { subscription: heads, result: { hash: chain.head().hash } },
    { subscription: logs, result: { transactionHash: hash } },
  ]);
  await ask("eth_unsubscribe", heads);
  order([await signSet(2, 3n)]);
  expect(received.splice(0)).toMatchObject([{ subscription: logs }]);
  for (let count = 3; count < limits.CONNECTION_SUBSCRIPTIONS_MAX; count++) await ask("eth_subscribe", "newHeads");
  expect(await ask("eth_subscribe", "newHeads")).toMatchObject({ error: { code: -32005 } });
  connection.close();
  order([await signSet(3, 4n)]);
  expect(received).toEqual([]);
});

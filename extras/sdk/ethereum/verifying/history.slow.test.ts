/** Blocks, transactions, receipts and logs through the verifying transport, from an honest gateway and from a lying one. */
import { BrowserProvider, Contract, Wallet } from "ethers";
import { toHex as decodeRlp, fromHex as encodeRlp } from "ox/Rlp";
import { createWalletClient, custom, type Hex, keccak256, numberToHex, publicActions } from "viem";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { CODES } from "@/extras/ethereum/rpc/errors";
import { hexOf } from "@/extras/ethereum/rpc/params";
import { addressOf, PROXY, STORE, setting, word } from "@/extras/ethereum/rpc/testing/contracts";
import { SET_TOPIC, STORE_ABI } from "@/extras/ethereum/rpc/testing/testServer";
import { verifyingTransport } from "@/extras/sdk/ethereum/viem";
import { certifiedChain, failureOf, flipped } from "@/extras/sdk/testing/certifiedChain";
import type { TestResponse } from "@/extras/sdk/testing/responses";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { HISTORY } from "./proofs";

afterEach(() => vi.restoreAllMocks());

const SET = { address: STORE, event: STORE_ABI[2] } as const;
const valuesOf = (logs: readonly { args: { value?: bigint | undefined } }[]) =>
  logs.map(({ args }) => Number(args.value));

/** Block 1 sets 7. Block 2 has a failed payment between two transactions with logs. */
async function withHistory(...given: Parameters<typeof certifiedChain>) {
  const made = await certifiedChain(...given);
  vi.stubGlobal("fetch", made.fetch);
  const [paid = "0x", failed = "0x"] = await made.server.include(
    { to: STORE, data: setting(8) },
    { to: STORE, data: setting(0), value: 1n },
    { to: PROXY, data: setting(9) },
  );
  await made.certify();
  return { ...made, paid, failed };
}

/** The table of the tests has other block IDs than the chain names, so `tableHeight` has no proof. */
const withoutTableHeight = (value: unknown) =>
  JSON.parse(JSON.stringify(value, (key, each) => (key === "tableHeight" ? undefined : each)));

test("verifyingTransport returns the same blocks, transactions, receipts and logs as an honest gateway, without a fallback", async () => {
  const { server, certify, clientOf, paid, failed } = await withHistory();
  const fees = { chainId: 4_242, gas: 100_000n, gasPrice: 10n ** 10n, to: STORE, data: setting(3) };
  const older = [
    { type: "legacy" },
    { type: "eip2930", accessList: [{ address: STORE, storageKeys: [word(0)] }] },
  ] as const;
  const signed = await Promise.all(
    older.map((each, nonce) => ACCOUNTS[1].signer.signTransaction({ ...fees, ...each, nonce })),
  );
  for (const raw of signed) await server.call("eth_sendRawTransaction", raw);
  await vi.waitUntil(() => server.table.mempool.length === 2);
  server.order();
  server.order([faucetRequest(addressOf(5))]);
  expect(server.chain.block(4)?.withdrawals).toHaveLength(1);
  for (let value = 10; value < 22; value++) await server.include({ to: STORE, data: setting(value) });
  await certify();
  const pending = await server.send(await sign(ACCOUNTS[1], { chainId: 4_242, nonce: 2, to: STORE }));
  const { hash, transactions } = await server.call("eth_getBlockByNumber", "0x1", false);
  const requests: [string, ...unknown[]][] = [];
  for (const id of [
    "0x1",
    "0x2",
    "0x3",
    "0x4",
    "0xe",
    "0x99",
    "earliest",
    "latest",
    "finalized",
    "pending",
    hash,
    word(5),
  ]) {
    const by = id.length === 66 ? "Hash" : "Number";
    requests.push([`eth_getBlockBy${by}`, id, true], [`eth_getBlockBy${by}`, id, false], ["eth_getBlockReceipts", id]);
    requests.push([`eth_getBlockTransactionCountBy${by}`, id], [`eth_getTransactionByBlock${by}AndIndex`, id, "0x1"]);
  }
  for (const each of [paid, failed, pending, word(5), ...transactions, ...signed.map((raw) => keccak256(raw))])
    for (const name of ["TransactionReceipt", "TransactionByHash", "RawTransactionByHash"])
      requests.push([`eth_get${name}`, each]);
  for (const filter of [
    {},
    { fromBlock: "earliest" },
    { fromBlock: "0x2", toBlock: "0x3", address: [PROXY] },
    { fromBlock: "0x0", toBlock: "0x4", topics: [SET_TOPIC, [word(7), word(9), word(20)]] },
    { fromBlock: numberToHex(server.chain.head().number + 1) },
    { blockHash: hash },
  ])
    requests.push(["eth_getLogs", filter]);
  const { request } = clientOf().transport;
  for (const [method, ...params] of requests)
    expect(withoutTableHeight(await request({ method, params })), `${method} ${JSON.stringify(params)}`).toEqual(
      withoutTableHeight(await server.call(method, ...params)),
    );
  expect(await request({ method: "eth_getBlockByNumber", params: ["0x1", false] })).not.toHaveProperty("tableHeight");
  for (const filter of [
    { toBlock: "0x99" },
    { fromBlock: "0x2", toBlock: "0x1" },
    { blockHash: word(5) },
    { address: "0x1" },
  ])
    expect(await failureOf(request({ method: "eth_getLogs", params: [filter] }))).toBe(
      await failureOf(server.call("eth_getLogs", filter)),
    );
});

test("a forged receipt, block, header or transaction is rejected, even with an `unverified` fallback transport", async () => {
  const { server, gateway, clientOf, paid, failed } = await withHistory();
  const client = () => clientOf({ unverified: custom(server.provider) });
  const receipt = (hash: Hex) => () => client().waitForTransactionReceipt({ hash, timeout: 10_000 });
  const logs = () => client().getLogs({ fromBlock: 0n });
  const other = await server.call("eth_getTransactionReceipt", paid);
  const inBlock = (at: number, change: (list: TestResponse) => unknown) => (raw: Hex) => {
    const parts = decodeRlp(raw) as TestResponse;
    return encodeRlp(parts.with(at, change(parts[at])));
  };
  const cases: [string, (result: TestResponse) => unknown, () => Promise<unknown>][] = [
    ["eth_getTransactionReceipt", (given) => ({ ...given, status: "0x1" }), receipt(failed)],
    ["eth_getTransactionReceipt", () => other, receipt(failed)],
    ["eth_getTransactionReceipt", (given) => ({ ...given, logs: [] }), receipt(paid)],
    ["eth_getTransactionReceipt", (given) => ({ ...given, from: addressOf(1) }), receipt(paid)],
    ["eth_getTransactionReceipt", (given) => ({ ...given, blockNumber: "0x1" }), receipt(paid)],
    ["eth_getTransactionByHash", () => ({ blockNumber: "0x1" }), () => client().getTransaction({ hash: paid })],
    [
      "eth_getRawTransactionByHash",
      flipped,
      () => client().transport.request({ method: "eth_getRawTransactionByHash", params: [paid] }),
    ],
    ["eth_getBlockByHash", () => ({ number: "0x1" }), () => client().getBlock({ blockHash: other.blockHash })],
    ["debug_getRawReceipts", (list) => list.slice(0, -1), logs],
    ["debug_getRawReceipts", (list) => list.map(flipped), () => client().getBlockReceipts({ blockNumber: 2n })],
    ["debug_getRawBlock", inBlock(1, (list) => list.toReversed()), logs],
    ["debug_getRawBlock", inBlock(3, () => [["0x", "0x", addressOf(1), "0x01"]]), () => client().getBlock()],
    ["debug_getRawBlock", () => "0x01", logs],
    ["debug_getRawHeader", flipped, logs],
  ];
  for (const [method, change, read] of cases) {
    gateway.lies = { [method]: (result) => ({ result: change(result) }) };
    expect(await failureOf(read()), `${method}: ${change}`).toMatch(/^not-proven/);
  }
  for (const method of ["debug_getRawHeader", "debug_getRawBlock"]) {
    gateway.lies = { [method]: () => ({ result: "0x" }) };
    expect(await failureOf(clientOf().getLogs({ fromBlock: 0n }))).toMatch(/^unverifiable: the gateway lacks block/);
  }
  gateway.lies = { eth_getTransactionReceipt: (given) => ({ result: { ...given, l1Fee: "0x1" } }) };
  expect(await receipt(paid)()).not.toHaveProperty("l1Fee");
});

test("getLogs verifies blocks even if the block hash contract lacks their hashes, and downloads only blocks with matching logs", async () => {
  const { server, gateway, certify, clientOf } = await withHistory();
  for (let value = 10; value < 30; value++) await server.include({ to: STORE, data: setting(value) });
  await certify();
  // No hash is recorded at this address, as in the contract of a chain that has just left the first rules.
  vi.spyOn(HISTORY, "address", "get").mockReturnValue(addressOf(77) as typeof HISTORY.address);
  expect(valuesOf(await clientOf().getLogs({ ...SET, args: { value: [7n, 9n] }, fromBlock: 0n, toBlock: 9n }))).toEqual(
    [7, 9],
  );
  expect(gateway.asked.filter((method) => method === "debug_getRawBlock")).toHaveLength(2);
});

test("filters and subscriptions deliver each log and block once, although the gateway fails in between", async () => {
  const { server, gateway, certify, clientOf } = await withHistory();
  const client = clientOf({ unverified: custom({ request: async () => [] }) });
  const seen = { polled: [] as number[], subscribed: [] as number[], blocks: [] as number[], errors: 0 };
  const onError = () => seen.errors++;
  const filter = await client.createBlockFilter();
  const subscribing = vi.spyOn(client.transport, "subscribe");
  const stops = [
    client.watchEvent({ ...SET, pollingInterval: 20, onLogs: (logs) => seen.polled.push(...valuesOf(logs)), onError }),
    client.watchEvent({ ...SET, poll: false as never, onLogs: (logs) => seen.subscribed.push(...valuesOf(logs)) }),
    client.watchBlocks({ poll: false as never, onBlock: ({ number }) => seen.blocks.push(Number(number)) }),
  ];
  onTestFinished(() => stops.forEach((stop) => void stop()));
  await vi.waitUntil(() => subscribing.mock.settledResults.filter(({ type }) => type === "fulfilled").length === 2);
  gateway.lies.debug_getRawReceipts = () => ({ result: [] });
  for (const value of [10, 11]) await server.include({ to: STORE, data: setting(value) });
  await certify();
  await vi.waitUntil(() => seen.errors > 0, 10_000);
  gateway.lies = {};
  await vi.waitFor(
    () => expect(seen).toMatchObject({ polled: [10, 11], subscribed: [10, 11], blocks: [3, 4] }),
    10_000,
  );
  const polls = await Promise.all([1, 2].map(() => client.getFilterChanges({ filter })));
  expect(polls.flat()).toEqual([3, 4].map((number) => server.chain.header(number)?.hash));
  await client.uninstallFilter({ filter });
  await expect(client.getFilterChanges({ filter })).rejects.toMatchObject({ name: "InvalidInputRpcError" });
});

/** A client that sends through `unverified`, at a table that orders and certifies each transaction at once. */
async function withSending(change = (_method: string, result: TestResponse): unknown => result) {
  const made = await withHistory();
  made.server.table.automatic = true;
  made.gateway.lies.roundtable_getCertificate = async () => {
    await made.certify();
    return { result: made.gateway.certificate };
  };
  const request = async (body: { method: string }) => change(body.method, await made.server.provider.request(body));
  const transport = verifyingTransport({ ...made.options, unverified: custom({ request }, { retryCount: 0 }) });
  const client = createWalletClient({ account: ACCOUNTS[1].signer, transport, pollingInterval: 20 }).extend(
    publicActions,
  );
  return { ...made, client };
}

test("viem and ethers send transactions through verifyingTransport, and get verified receipts", async () => {
  const { client } = await withSending();
  const call = { to: STORE, data: setting(20), chain: null } as const;
  expect(await client.sendTransactionSync(call)).toMatchObject({ status: "success", logs: [{ address: STORE }] });
  expect(await client.waitForTransactionReceipt({ hash: await client.sendTransaction(call) })).toMatchObject({
    blockNumber: 4n,
  });
  const provider = new BrowserProvider({ request: client.transport.request }, undefined, {
    pollingInterval: 20,
    cacheTimeout: -1,
  });
  onTestFinished(() => provider.destroy());
  const wallet = new Wallet(ACCOUNTS[1].privateKey, provider);
  expect(await (await wallet.sendTransaction({ to: STORE, data: setting(21) })).wait()).toMatchObject({ status: 1 });
  const logs = await new Contract(STORE, STORE_ABI, provider).queryFilter("Set");
  expect(logs.map(({ topics }) => Number(topics[1]))).toEqual([7, 8, 9, 20, 20, 21]);
});

test("a forged receipt or a wrong transaction hash from the `unverified` sending transport is rejected", async () => {
  const { client } = await withSending((method, result) =>
    method === "eth_sendRawTransaction" ? word(1) : { ...result, status: "0x1" },
  );
  const reverting = async (nonce: number) => ({
    serializedTransaction: hexOf(
      await sign(ACCOUNTS[1], { chainId: 4_242, nonce, gas: 100_000n, to: STORE, data: setting(0) }),
    ),
  });
  expect(await failureOf(client.sendRawTransactionSync(await reverting(0)))).toMatch(/^not-proven.*receipt.status/);
  expect(await failureOf(client.sendRawTransaction(await reverting(1)))).toMatch(/^not-proven.*false hash/);
});

test("an `unverified` fallback with a method list receives only the listed methods, and never a state read", async () => {
  const { clientOf } = await withHistory();
  const request = vi.fn(async (_: { method: string }) => "0x1");
  const methods = ["eth_gasPrice", "eth_getLogs", "eth_getBalance"];
  const { transport } = clientOf({ unverified: { transport: custom({ request }), methods } });
  for (const method of methods) await transport.request({ method, params: [STORE] });
  expect(request.mock.calls.map(([{ method }]) => method)).toEqual(["eth_gasPrice", "eth_getLogs"]);
  expect(await failureOf(transport.request({ method: "eth_estimateGas" }))).toMatch(
    /^unverifiable.*name eth_estimateGas/,
  );
  expect(await failureOf(transport.subscribe({ params: ["newPendingTransactions"] }))).toMatch(/^unverifiable/);
});

test("the client verifies logs across more than 256 blocks, and a receipt older than the block hash contract reaches", async () => {
  const { server, gateway, certify, clientOf, paid } = await withHistory();
  for (let count = 0; count < 300; count++) server.order([faucetRequest(addressOf(1_000 + count))]);
  await server.include({ to: STORE, data: setting(10) });
  await certify();
  const top = server.chain.head().number;
  expect(top).toBeGreaterThan(256);
  expect(valuesOf(await clientOf().getLogs({ ...SET, fromBlock: "earliest" }))).toEqual([7, 8, 9, 10]);
  // The client takes the contract's reach to end at block 100, whose slot is the same in both rings.
  vi.spyOn(HISTORY, "blocks", "get").mockReturnValue((top - 100) as typeof HISTORY.blocks);
  gateway.asked.length = 0;
  expect(await clientOf().getTransactionReceipt({ hash: paid })).toMatchObject({ blockNumber: 2n });
  expect(gateway.asked.filter((method) => method === "debug_getRawHeader")).toHaveLength(99);
});

test("getLogs with too many results throws LimitExceededRpcError, so that callers can narrow the range", async () => {
  const { server, certify, clientOf } = await withHistory();
  // The constructor makes 3,400 empty logs.
  for (let count = 0; count < 3; count++)
    await server.include({ data: `0x${"5f5fa0".repeat(3_400)}`, gas: 2_000_000n });
  await certify();
  await expect(clientOf().getLogs({ fromBlock: 0n })).rejects.toMatchObject({ name: "LimitExceededRpcError" });
});

/** One client has a plain `unverified` transport, and the other lets that transport read receipts and logs. */
async function withBothClients(...given: Parameters<typeof certifiedChain>) {
  const made = await withHistory(...given);
  const request = vi.fn(made.server.provider.request);
  const transport = custom({ request });
  const methods = ["eth_getLogs", "eth_getTransactionReceipt"];
  return {
    ...made,
    request,
    plain: made.clientOf({ timeoutMs: 1_000, unverified: transport }),
    naming: made.clientOf({ timeoutMs: 1_000, unverified: { transport, methods } }),
  };
}
const ALL = { ...SET, fromBlock: "earliest" } as const;

test.each([
  ["roundtable_getCertificate", { result: null }, /^stale/],
  ["debug_getRawBlock", { result: "0x" }, /^unverifiable/],
  ["debug_getRawReceipts", { error: { code: CODES.unknownMethod } }, /^no-certificates/],
  ["debug_getRawHeader", { error: { code: CODES.limit } }, /^rate-limited/],
])("if the gateway withholds %s, a plain `unverified` transport gets no read", async (method, response, refusal) => {
  const { server, certify, gateway, plain, request, failed } = await withBothClients();
  await server.include({ to: STORE, data: setting(10) });
  await certify();
  gateway.lies[method] = () => response;
  gateway.lies.eth_getTransactionReceipt = (given) => ({ result: { ...given, status: "0x1" } });
  const reads = [plain.getLogs(ALL), plain.getTransactionReceipt({ hash: failed })];
  for (const failure of await Promise.all(reads.map(failureOf))) expect(failure).toMatch(refusal);
  expect(request).not.toHaveBeenCalled();
});

test("history is refused if a table halted before its new validators certified a state", async () => {
  const { table, plain } = await withBothClients();
  await table.replace(0);
  expect(await failureOf(plain.getLogs(ALL))).toMatch(/^not-proven.* 2 valid votes/);
});

test("a gateway cannot hide logs by naming a later block as `earliest`", async () => {
  const { gateway, plain, request } = await withBothClients();
  gateway.lies.eth_getBlockByNumber = (result, [id]) => ({ result: id === "earliest" ? { number: "0x2" } : result });
  gateway.lies.debug_getRawHeader = (result, [id]) => (id === "0x1" ? { error: { code: 4444 } } : { result });
  expect(await failureOf(plain.getLogs(ALL))).toMatch(/^unverifiable/);
  expect(request).not.toHaveBeenCalled();
});

test("the history of a halted table is `stale`, unless `stateAgeMaxMs` allows the age of its certificate", async () => {
  const { certify, clientOf, plain } = await withBothClients(undefined, Date.now() - 3_600_000);
  await certify({ ageMs: 3_600_000 });
  expect(await failureOf(plain.getLogs(ALL))).toMatch(/^stale/);
  expect(valuesOf(await clientOf({ stateAgeMaxMs: Number.POSITIVE_INFINITY }).getLogs(ALL))).toEqual([7, 8, 9]);
});

test("the history of a chain without state certificates is read only through named methods", async () => {
  const { rules: _, ...firstRules } = defaultEvm();
  const { plain, naming, paid } = await withBothClients(firstRules);
  expect(await failureOf(plain.getLogs(ALL))).toMatch(/^no-certificates/);
  expect(valuesOf(await naming.getLogs(ALL))).toEqual([7, 8, 9]);
  expect(await naming.getTransactionReceipt({ hash: paid })).toMatchObject({ status: "success" });
});

test("a plain `unverified` transport serves no uncertified block, and a filter misses none once it is certified", async () => {
  const { server, certify, plain, request } = await withBothClients();
  const filter = await plain.createEventFilter(ALL);
  const [hash = "0x"] = await server.include({ to: STORE, data: setting(10) });
  const refused = [
    plain.getTransactionReceipt({ hash }),
    plain.getTransaction({ hash }),
    plain.getBlock(),
    plain.getLogs(ALL),
    plain.getFilterLogs({ filter }),
    plain.getFilterChanges({ filter }),
  ];
  for (const failure of await Promise.all(refused.map(failureOf))) expect(failure).toMatch(/^stale/);
  expect(request).not.toHaveBeenCalled();
  await certify();
  expect(valuesOf(await plain.getFilterChanges({ filter }))).toEqual([10]);
  server.table.automatic = true;
  const serializedTransaction = hexOf(await sign(ACCOUNTS[1], { chainId: 4_242, nonce: 0, to: addressOf(500) }));
  expect(await failureOf(plain.sendRawTransactionSync({ serializedTransaction }))).toMatch(/^stale/);
});

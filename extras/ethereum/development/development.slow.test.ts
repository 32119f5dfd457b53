/** A development node on the real chain, through viem. */
import {
  createTestClient,
  custom,
  encodeFunctionData,
  type Hex,
  maxUint256,
  parseAbi,
  parseEther,
  publicActions,
  toHex,
  verifyMessage,
  verifyTypedData,
  walletActions,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { expect, test } from "vitest";
import { controlPayload } from "@/extras/ethereum/chain/controls";
import { createTestChain, secondRules, tableBlock } from "@/extras/ethereum/chain/testing/testChain";
import { createTestServer, STORE_ABI, STORE_CODE, ZERO_ERROR } from "@/extras/ethereum/rpc/testing/testServer";
import { developmentNode, entriesOf, logLine } from "./development";
import { DEVELOPMENT_ACCOUNTS } from "./keys";

const [{ address: account }, { address: to, privateKey }] = DEVELOPMENT_ACCOUNTS;
const chain = null;

async function openNode(development = true) {
  const lines: string[] = [];
  const accounts = [DEVELOPMENT_ACCOUNTS[9].address, account].map((address) => ({
    address: address.toLowerCase() as Hex,
    balance: String(parseEther("100")),
  }));
  const extend = developmentNode("text", (text) => lines.push(...text.split("\n")));
  const server = await createTestServer({ accounts, ...secondRules({ development }) }, { extend });
  server.table.automatic = true;
  const transport = custom(server.provider, { retryCount: 0 });
  const node = createTestClient({ mode: "anvil", transport }).extend(publicActions).extend(walletActions);
  return { server, node, lines };
}

test("the devnet signs each type of transaction, and the receipt is available as soon as the hash is returned", async () => {
  const { server, node } = await openNode();
  const authorization = { address: account, chainId: server.chain.chainId, nonce: 0 };
  const authorizationList = [await privateKeyToAccount(privateKey).signAuthorization(authorization)];
  const accessList = [{ address: to, storageKeys: [] }];
  const gasPrice = 10n ** 10n;
  const hashes = await Promise.all([
    node.sendTransaction({ account, chain, to, value: 1n, gasPrice }),
    node.sendTransaction({ account, chain, to, value: 2n, gasPrice, accessList }),
    node.sendTransaction({ account, chain, to, value: 4n }),
    node.sendTransaction({ account, chain, to, value: 8n, authorizationList }),
  ]);
  expect(await Promise.all(hashes.map((hash) => node.getTransactionReceipt({ hash })))).toMatchObject(
    ["legacy", "eip2930", "eip1559", "eip7702"].map((type) => ({ type, status: "success" })),
  );
  expect(await node.getBalance({ address: to })).toBe(15n);
  expect(await node.getCode({ address: to })).toBe(`0xef0100${account.slice(2).toLowerCase()}`);
});

test.each(["0x0", "0x1", "0x2"])(
  "eth_sendTransaction uses the requested transaction type %s, and refuses the blob type",
  async (type) => {
    const { server } = await openNode();
    const hash = await server.call("eth_sendTransaction", { from: account, to, type });
    expect(await server.call("eth_getTransactionReceipt", hash)).toMatchObject({ type, status: "0x1" });
    await expect(server.call("eth_sendTransaction", { from: account, to, type: "0x3" })).rejects.toThrow(
      "not supported",
    );
  },
);

test("eth_sendTransaction returns without waiting if there is a nonce gap, and refuses an unknown account", async () => {
  const { node } = await openNode();
  const hash = await node.sendTransaction({ account, chain, to, nonce: 3, gas: 21_000n });
  expect(await node.getTransaction({ hash })).toMatchObject({ blockNumber: null });
  await expect(node.sendTransaction({ account: `0x${"11".repeat(20)}`, chain, to })).rejects.toThrow("unknown account");
});

test("eth_sendTransaction fails with the reason if the chain permanently skips the transaction", async () => {
  const { node } = await openNode();
  const hugeLog = { account, chain, data: "0x620a00006000a0", gas: 8_000_000n } as const;
  await expect(node.sendTransaction(hugeLog)).rejects.toThrow("stores too many bytes");
});

test.each([30_000_000n, 2n ** 53n - 1n])(
  "the devnet lowers a requested gas limit of %s to the maximum per transaction",
  async (gas) => {
    const { server, node } = await openNode();
    const request = { from: account, to, gas: toHex(gas) };
    expect(await server.call("eth_call", request)).toBe("0x");
    expect(await server.call("eth_estimateGas", request)).toBe("0x5208");
    await server.call("eth_sendRawTransaction", await server.call("eth_signTransaction", request));
    const hash = await node.sendTransaction({ account, chain, to, gas });
    expect(await node.getTransaction({ hash })).toMatchObject({ nonce: 1, gas: 2n ** 24n, transactionIndex: 0 });
  },
);

test("roundtable_settle drops transactions that are stuck because of a low fee or a nonce gap", async () => {
  const { server } = await openNode();
  const send = (fields: object) => server.call("eth_sendTransaction", { from: account, to, gas: "0x5208", ...fields });
  for (const fields of [{ nonce: "0x3" }, { nonce: "0x1" }, { nonce: "0x0", maxFeePerGas: "0x7" }]) await send(fields);
  expect(await server.call("roundtable_settle")).toBe(true);
  await send({});
  expect(await server.call("eth_getTransactionCount", account, "pending")).toBe("0x1");
});

test("the devnet identifies itself as Roundtable in web3_clientVersion and hardhat_metadata, and refuses anvil's info methods", async () => {
  const { server } = await openNode();
  const clientVersion = await server.call("web3_clientVersion");
  expect(clientVersion).toMatch(/^Roundtable\/v[\d.]+$/);
  expect(await server.call("hardhat_metadata")).toMatchObject({ clientVersion });
  for (const method of ["anvil_nodeInfo", "anvil_metadata"]) await expect(server.call(method)).rejects.toThrow(method);
  expect(await server.call("hardhat_metadata")).toMatchObject({ instanceId: `0x${server.chain.genesis.networkId}` });
});

/** It has no `receive` function. */
const MULTICALL3 = "0xca11bde05977b3631167028862be2a173976ca11";

test.each(["anvil_setBalance", "hardhat_setBalance"])(
  "%s sets an account's balance to any value, and leaves its storage, its nonce and other accounts unchanged",
  async (method) => {
    const { server, node } = await openNode();
    const hash = await node.deployContract({ account, chain, abi: STORE_ABI, bytecode: STORE_CODE });
    const store = { address: (await node.getTransactionReceipt({ hash })).contractAddress as Hex, abi: STORE_ABI };
    await node.writeContract({ ...store, account, chain, functionName: "set", args: [7n] });
    for (const address of [to, MULTICALL3, store.address, account] as const)
      for (const wei of [parseEther("10000"), 1n, 0n, maxUint256]) {
        await server.call(method, address, toHex(wei));
        expect(await node.getBalance({ address })).toBe(wei);
      }
    expect(await node.readContract({ ...store, functionName: "get" })).toBe(7n);
    expect(await node.getTransactionCount({ address: account })).toBe(2);
    expect(await node.getBalance(DEVELOPMENT_ACCOUNTS[9])).toBe(parseEther("100"));
    // The largest balance can be spent, and a payment that would overflow a balance fails without stopping the chain.
    await expect(node.sendTransaction({ account, chain, to, value: 1n, gas: 21_000n })).rejects.toThrow();
    await node.sendTransaction({ account, chain, to: DEVELOPMENT_ACCOUNTS[9].address, value: 2n ** 255n });
    expect(await node.getBalance(DEVELOPMENT_ACCOUNTS[9])).toBe(parseEther("100") + 2n ** 255n);
  },
);

const SETTING = controlPayload({ type: "setBalance", address: MULTICALL3, balance: 5n, tag: "00".repeat(8) });

test("a node that restarts and a node that starts late derive the same blocks from setBalance commands", async () => {
  const params = secondRules({ development: true });
  const other = controlPayload({ type: "setBalance", address: MULTICALL3, balance: 0n, tag: "01".repeat(8) });
  const log = [[SETTING, other], [], [SETTING]].map((payloads, at) => tableBlock(at + 1, payloads));
  const [restarting, late] = [await createTestChain(params), await createTestChain(params)];
  for (const { height } of log) {
    const chain = restarting.reopen();
    chain.append(log.slice(chain.tableHeight(), height));
  }
  late.chain.append(log);
  expect(late.chain.head().number).toBe(3);
  expect(restarting.reopen().head()).toEqual(late.chain.head());
});

test.each([
  ["rules version 1", {}],
  ["development mode off", secondRules()],
  ["one block a second", { ...secondRules({ development: true }), blockSeconds: 1 }],
] as const)("a setBalance command is ignored on a chain with %s", async (_, params) => {
  const server = await createTestServer(params);
  server.order([SETTING]);
  expect(await server.call("eth_getBalance", MULTICALL3, "latest")).toBe("0x0");
});

test("setting a balance keeps the timestamp that is set for the next block", async () => {
  const { node } = await openNode();
  const timestamp = (await node.getBlock()).timestamp + 5_000n;
  await node.setNextBlockTimestamp({ timestamp });
  await node.setBalance({ address: to, value: 1n });
  await node.sendTransaction({ account, chain, to });
  expect(await node.getBlock()).toMatchObject({ number: 2n, timestamp });
});

test("outside development mode, setBalance can only raise a balance, by a transfer that also reaches a non-payable contract", async () => {
  const { node } = await openNode(false);
  for (const address of [to, MULTICALL3] as const) {
    await node.setBalance({ address, value: 500n });
    await node.setBalance({ address, value: 800n });
    expect(await node.getBalance({ address })).toBe(800n);
  }
  for (const value of [1n, parseEther("10000")])
    await expect(node.setBalance({ address: to, value })).rejects.toThrow(/only raise .* which has 99\.9\d+ ether/);
});

test("the devnet prints console.log output once per transaction or call, even after a revert, and escapes control characters", async () => {
  const { server, node, lines } = await openNode();
  // The contract passes its input on to the console, and then reverts if it has received ether.
  const code = "365f5f375f5f365f6a636f6e736f6c652e6c6f675afa34601b57005b5f5ffd";
  const hash = await node.sendTransaction({ account, chain, data: `0x601f8060095f395ff3${code}` });
  const printer = (await node.getTransactionReceipt({ hash })).contractAddress;
  const abi = parseAbi(["function log(string)"]);
  const saying = (text: string, more = {}) => ({
    ...{ from: account, to: printer, data: encodeFunctionData({ abi, args: [text] }) },
    ...more,
  });
  await server.call("eth_estimateGas", saying("estimated"));
  await server.call("eth_sendTransaction", saying("mined"));
  await server.call("eth_call", saying("called\n\u001b[2J\u202e"), "pending");
  for (const [method, request] of [
    ["eth_sendTransaction", saying("mined and reverted", { value: "0x1", gas: "0x20000" })],
    ["eth_sendTransaction", saying("never sent", { value: "0x1" })],
    ["eth_call", saying("called and reverted", { value: "0x1" })],
  ] as const)
    await expect(server.call(method, request)).rejects.toMatchObject({ code: 3 });
  expect(lines.slice(1).map((line) => line.replace(/^\S+ INFO +|: 0x.*/g, ""))).toEqual([
    "Block 2",
    "console.log: mined",
    "console.log: called\\n\\u{1b}[2J\\u{202e}",
    "Block 3",
    "console.log: mined and reverted",
    "console.log: never sent",
    "console.log: called and reverted",
  ]);
});

test("the devnet signs messages and typed data for its accounts, and viem verifies the signatures", async () => {
  const { node } = await openNode();
  const signature = await node.signMessage({ account, message: "hello" });
  expect(await verifyMessage({ address: account, message: "hello", signature })).toBe(true);
  const typed = {
    domain: { name: "Shop" },
    types: { Order: [{ name: "count", type: "uint256" }] },
    primaryType: "Order",
    message: { count: 2n },
  } as const;
  const signed = await node.signTypedData({ account, ...typed });
  expect(await verifyTypedData({ address: account, ...typed, signature: signed })).toBe(true);
});

test("the devnet returns the revert reason of a failed estimate or transaction, and logs the reason of the transaction", async () => {
  const { server, node, lines } = await openNode();
  const hash = await node.deployContract({ account, chain, abi: STORE_ABI, bytecode: STORE_CODE });
  const address = (await node.getTransactionReceipt({ hash })).contractAddress as Hex;
  const failing = { account, chain, address, abi: STORE_ABI, functionName: "set", args: [0n] } as const;
  await expect(node.writeContract(failing)).rejects.toThrow("zero");
  await expect(node.writeContract({ ...failing, gas: 100_000n })).rejects.toThrow("zero");
  expect(lines).toEqual([
    expect.stringMatching(new RegExp(`Block 1: ${hash} .* creates ${address}`, "i")),
    expect.stringMatching(/Block 2: .* reverted: "zero"$/),
  ]);

  const block = server.chain.block(2) as NonNullable<ReturnType<typeof server.chain.block>>;
  const hostile = ZERO_ERROR.replace("7a65726f", "1b0ac29b") as Hex;
  const reverts = new Map(block.transactions.map((tx) => [tx.hash, hostile]));
  const entries = entriesOf({ blocks: [block], skipped: [], faucetRefusals: [], controls: [], reverts }, () => []);
  for (const format of ["text", "json"] as const)
    expect(entries.map((entry) => logLine(entry, format, new Date(0))).join()).toMatch(/^[ -~]+$/);
});

test("on a revert, eth_sendTransaction fails with the revert data and hash, while eth_sendRawTransaction returns the hash", async () => {
  const { server, node } = await openNode();
  // The code reverts with one zero byte.
  const request = { from: account, data: "0x60015ffd", gas: "0x20000" };
  const thrown = await server.call("eth_sendTransaction", request).catch((error: unknown) => error);
  const [hash] = (await node.getBlock()).transactions;
  expect(thrown).toMatchObject({ code: 3, data: "0x00", message: `execution reverted (transaction ${hash})` });
  const invalidCode = { ...request, data: "0xfe" };
  await expect(server.call("eth_sendTransaction", invalidCode)).rejects.toMatchObject({ code: 3, data: "0x" });

  const raw = await server.call("eth_signTransaction", request);
  const sent = await server.call("eth_sendRawTransaction", raw);
  expect(await server.call("eth_getTransactionReceipt", sent)).toMatchObject({ status: "0x0" });
});

test("evm_mine, hardhat_mine and evm_increaseTime mine blocks or advance the time, and refuse out-of-range arguments", async () => {
  const { server, node } = await openNode();
  const { timestamp } = await node.getBlock();
  expect(await server.call("evm_increaseTime", "3600")).toBe(3_600);
  await node.mine({ blocks: 2 });
  expect(await node.getBlock()).toMatchObject({ number: 2n, timestamp: timestamp + 3_602n });
  await server.call("evm_mine", Number(timestamp) + 9_000);
  expect(await node.getBlock()).toMatchObject({ number: 3n, timestamp: timestamp + 9_000n });
  await expect(node.setNextBlockTimestamp({ timestamp })).rejects.toThrow("not later than");
  await expect(server.call("evm_mine", { timestamp: Number(timestamp) + 99_000, blocks: 2_000 })).rejects.toThrow(
    "at most 1000",
  );
  await server.call("hardhat_mine", "0x1", "0x1");
  expect((await node.getBlock()).timestamp).toBeLessThan(timestamp + 9_100n);
  await expect(server.call("evm_increaseTime", -1)).rejects.toMatchObject({ code: -32_602 });
});

test("anvil_mine is refused on a chain that is not in development mode", async () => {
  const { node } = await openNode(false);
  await expect(node.mine({ blocks: 1 })).rejects.toThrow("does not allow");
});

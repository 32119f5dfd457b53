/** The explorer's reads and its search, against the real JSON-RPC server and chain. */

import { encodeFunctionData, erc20Abi, getAddress, type Hex, hexToBytes, keccak256, pad, toHex } from "viem";
import { expect, test } from "vitest";
import { withdrawal } from "@/extras/bridge/user/actions";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { PROVIDER_CODES, ProviderError } from "@/extras/ethereum/page/providerError";
import { shortHex } from "@/extras/ethereum/page/selectors/etherText";
import SAMPLE from "@/extras/ethereum/page/wallet/sampleToken.json";
import { createTestServer, STORE_ABI, STORE_CODE } from "@/extras/ethereum/rpc/testing/testServer";
import { present } from "@/lib/base/assert";
import { createHistorySearch, readAccount, SEARCHED_BLOCKS_MAX } from "./accounts";
import { readBlocks, readDerivedBlocks } from "./blocks";
import { TRANSFER_TOPIC } from "./decode";
import { paymentOf, readOrdered } from "./payments";
import type { Provider, Receipt } from "./rpc";
import { findInEthereum } from "./search";
import { readFailure, readTransaction } from "./transactions";

const [ALICE, BOB, CAROL] = ACCOUNTS;
const TOKEN_CODE: Hex = `0x${SAMPLE.bytecode}${pad(toHex(100)).slice(2)}`;
const transfer = (amount: bigint) =>
  encodeFunctionData({ abi: erc20Abi, functionName: "transfer", args: [BOB.address, amount] });

async function setUp(params: Parameters<typeof createTestServer>[0] = {}) {
  const server = await createTestServer(params);
  const { provider } = server;
  let nonce = 0;
  /** Alice's transactions, in one block of the table. */
  async function execute(...calls: readonly { to?: Hex; data?: Hex }[]): Promise<Hex[]> {
    const raws = await Promise.all(calls.map((call) => sign(ALICE, { ...call, gas: 990_000n, nonce: nonce++ })));
    server.order(raws);
    return raws.map((raw) => keccak256(raw));
  }
  async function outcomeOf(hash: Hex | undefined) {
    const { transaction, receipt } = present(await readTransaction(provider, hash ?? "0x"), "a known transaction");
    return { transaction, receipt: present(receipt, "an executed transaction") };
  }
  return {
    ...server,
    execute,
    outcomeOf,
    deploy: async (data: Hex) =>
      present((await outcomeOf((await execute({ data }))[0])).receipt.contractAddress, "a contract"),
    async failureOf(hash: Hex | undefined) {
      const { transaction, receipt } = await outcomeOf(hash);
      return readFailure(provider, transaction, receipt);
    },
  };
}

test("lists Ethereum blocks down to block 0, and finds the Ethereum blocks derived from each consensus block", async () => {
  // Two of these transactions do not fit into one block.
  const { provider, execute, order } = await setUp({ gasLimit: 1_000_000 });
  await execute({ to: BOB.address });
  order([]);
  await execute(...Array.from({ length: 12 }, () => ({ to: BOB.address })));
  const numbers = ({ blocks }: { blocks: readonly { number: number }[] }) => blocks.map(({ number }) => number);
  expect(numbers(await readBlocks(provider, 99))).toEqual([13, 12, 11, 10, 9, 8, 7, 6, 5, 4]);
  expect(numbers(await readBlocks(provider, 2))).toEqual([2, 1, 0]);
  const derived = await Promise.all([1, 2, 3, 4].map((height) => readDerivedBlocks(provider, height)));
  expect(derived.map((it) => [it.count, numbers(it)[0], it.isComplete])).toEqual([
    [1, 1, true],
    [0, undefined, true],
    [12, 2, true],
    [0, undefined, false],
  ]);
});

test("finds the reason of a failure, also one that an earlier transaction of the block has caused", async () => {
  const { execute, deploy, failureOf } = await setUp();
  const [token, store] = [await deploy(TOKEN_CODE), await deploy(STORE_CODE)];
  const [, second] = await execute({ to: token, data: transfer(60n) }, { to: token, data: transfer(60n) });
  expect(await failureOf(second)).toMatchObject({ message: "execution reverted: balance too low", state: 3 });
  const [endless] = await execute({
    to: store,
    data: encodeFunctionData({ abi: STORE_ABI, functionName: "set", args: [1n] }),
  });
  expect(await failureOf(endless)).toMatchObject({ message: expect.stringContaining("out of gas"), state: 3 });
  // A constructor that reverts with the single byte 0xab.
  const [custom] = await execute({ data: "0x60ab5f5360015ffd" });
  expect(await failureOf(custom)).toMatchObject({ message: "execution reverted", data: "0xab" });
});

test.each(["eth_getBalance", "eth_call"])(
  "if the node disconnects during %s, the read throws instead of returning a result",
  async (at) => {
    const { provider, execute, deploy, outcomeOf } = await setUp();
    const token = await deploy(TOKEN_CODE);
    const { transaction, receipt } = await outcomeOf((await execute({ to: token, data: transfer(101n) }))[0]);
    const stopped = new ProviderError(PROVIDER_CODES.disconnected, "The Ethereum node has stopped.");
    const stopping: Provider = {
      request: (args) => (args.method === at ? Promise.reject(stopped) : provider.request(args)),
    };
    await expect(readFailure(stopping, transaction, receipt)).rejects.toBe(stopped);
    await expect(readAccount(stopping, token)).rejects.toBe(stopped);
  },
);

test("recognizes which contracts are ERC-20 tokens, and searches an account's history in bounded block ranges", async () => {
  const { provider, execute, deploy } = await setUp();
  const [token, store] = [await deploy(TOKEN_CODE), await deploy(STORE_CODE)];
  expect(await readAccount(provider, token)).toMatchObject({ supply: 100n, token: { symbol: "EXT", decimals: 18 } });
  expect(await readAccount(provider, store)).toMatchObject({ token: null, nonce: 1 });
  const [sent] = await execute({ to: token, data: transfer(5n) });
  const ofToken = await createHistorySearch(token, null)(provider);
  expect([ofToken.transactions.length, ofToken.transactions[0]]).toEqual([2, sent]);
  expect(ofToken.transfers.map(({ amount }) => amount)).toEqual([5n, 100n]);

  const ofBob = createHistorySearch(BOB.address, null);
  const received = { transactions: [], transfers: [{ from: ALICE.address, amount: 5n }] };
  expect(await ofBob(provider)).toMatchObject({ oldest: 0, newest: 3, ...received });
  for (let i = 0; i < SEARCHED_BLOCKS_MAX; i++) await execute({ to: CAROL.address });
  expect(await ofBob(provider)).toMatchObject({ oldest: 4, newest: 3 + SEARCHED_BLOCKS_MAX, transfers: [] });
  expect(await createHistorySearch(BOB.address, 3)(provider)).toMatchObject(received);
});

test("the search finds addresses, hashes, numbers and links as people paste them", async () => {
  const { provider, execute, chain } = await setUp();
  const [hash = "0x"] = await execute({ to: BOB.address });
  const find = async (text: string) => (await findInEthereum(provider, text, "7QK4MZ2X"))?.page ?? null;
  const spellings = (hex: string) => [hex, hex.slice(2), hex.toUpperCase(), ` "${hex.replace(/.{8}/g, "$& ")}".\n`];
  for (const text of [...spellings(hash), `Transaction hash: ${hash}`, `http://localhost/r/7QK4MZ2X/eth/tx/${hash}`])
    expect(await find(text), text).toEqual({ type: "tx", id: hash });
  for (const text of [...spellings(BOB.address), `Account ${getAddress(BOB.address)}`])
    expect(await find(text), text).toEqual({ type: "address", id: BOB.address });
  for (const text of [...spellings(chain.head().hash), "1", "Ethereum block #1"])
    expect(await find(text), text).toEqual({ type: "block", id: 1 });
  const tableId = chain.head().parentBeaconBlockRoot;
  for (const text of ["", "2", "-1", "hello", hash.slice(0, 20), tableId, `http://localhost/r/AAAAAAAA/eth/tx/${hash}`])
    expect(await find(text), text).toBeNull();
});

test("an Ethereum transaction in a consensus block is summarized by its amount, recipient and execution result", async () => {
  const { provider, order, deploy } = await setUp();
  const token = await deploy(TOKEN_CODE);
  const bob = shortHex(getAddress(BOB.address));
  const cases = [
    [{ nonce: 1, to: BOB.address, value: 10n ** 18n }, `1 ETH to ${bob}`, "executed"],
    [{ nonce: 2, to: token, data: transfer(5n) }, `< 0.000001 EXT to ${bob}`, "executed"],
    [{ nonce: 3, to: token, data: transfer(10n ** 18n) }, `1 EXT to ${bob}`, "failed"],
    [{ nonce: 4, to: BOB.address, data: transfer(1n) }, `call of ${bob} with 0 ETH`, "executed"],
    [{ nonce: 0, to: BOB.address, value: 10n ** 18n }, `1 ETH to ${bob}`, "skipped"],
  ] as const;
  const raws = await Promise.all(cases.map(([fields]) => sign(ALICE, { ...fields, gas: 200_000n })));
  order(raws);
  const read = (payload: Uint8Array, height = 2) => readOrdered(provider, { id: "", height, payload });
  expect(await Promise.all(raws.map((raw) => read(raw)))).toMatchObject(
    cases.map(([, words, result]) => ({ words, result })),
  );
  expect(await read(present(raws[4], "a transaction"), 3)).toMatchObject({ result: "waiting" });
  order(raws.slice(0, 1));
  expect(await read(present(raws[0], "a transaction"), 3)).toMatchObject({ result: "repeated" });
  for (const bytes of ["0x", "0x02", "0x02c0", toHex("pay Ben 5")] as const)
    expect(await read(hexToBytes(bytes))).toBeNull();
});

test("a withdrawal is shown as a payment to its target address, not to the bridge contract that it calls", () => {
  const { to, data = "0x" } = withdrawal({ to: BOB.address });
  const payment = paymentOf({ to, value: "0x5", input: data }, null);
  expect(payment).toMatchObject({ to: BOB.address.toLowerCase(), amount: 5n, isWithdrawal: true });
});

test("a successful call is shown as a token transfer or withdrawal only if the called contract emitted the matching log", () => {
  const [bob, token] = [BOB.address.toLowerCase() as Hex, pad("0x77", { size: 20 })];
  const paid = (to: Hex, input: Hex, ...logs: readonly object[]) =>
    paymentOf({ to, value: "0x0", input }, { status: "0x1", logs } as unknown as Receipt);
  const log = { address: token, topics: [TRANSFER_TOPIC, pad("0x01"), pad(bob)], data: pad("0x04") };
  expect(paid(token, transfer(5n), log)).toMatchObject({ to: bob, amount: 4n, token });
  for (const other of [{ address: bob }, { topics: [TRANSFER_TOPIC, pad(bob), pad("0x01")] }])
    expect(paid(token, transfer(5n), { ...log, ...other })).toMatchObject({ to: token, token: null });
  const { to, data = "0x" } = withdrawal({ to: bob });
  // On a chain without a bridge, the message passer's address has no code.
  expect(paid(to, data)).toMatchObject({ to, isWithdrawal: false });
  const passed = { address: to, topics: [pad("0x"), pad("0x"), pad(bob), pad(bob)] };
  expect(paid(to, "0x", passed)).toMatchObject({ to: bob, isWithdrawal: true });
});

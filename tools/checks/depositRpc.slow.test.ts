/** Deposits and withdrawals through the L2's JSON-RPC server, as stock clients read them (B3). */
import { BrowserProvider } from "ethers";
import { createClient, custom, defineChain, type Hex, keccak256, parseEther, publicActions, walletActions } from "viem";
import {
  chainConfig,
  getWithdrawalHashStorageSlot,
  getWithdrawals,
  parseTransaction,
  publicActionsL2,
  walletActionsL2,
} from "viem/op-stack";
import { expect, test } from "vitest";
import { createBoundBridge, createTestBridge, depositAt, SEATS } from "@/extras/bridge/chain/testing/testBridge";
import { depositHash, encodeDeposit } from "@/extras/bridge/format/deposit";
import { hashOfWords } from "@/extras/bridge/format/parts";
import { PASSER } from "@/extras/bridge/portal/passer";
import { controlPayload } from "@/extras/ethereum/chain/controls";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { entriesOf } from "@/extras/ethereum/development/development";
import { formatBlock, formatReceipts } from "@/extras/ethereum/rpc/format";
import { hexOf } from "@/extras/ethereum/rpc/params";
import { serveChain } from "@/extras/ethereum/rpc/testing/testServer";
import { proveBlock } from "@/extras/sdk/ethereum/verifying/bodies";

const [ALICE, BOB] = ACCOUNTS;
const PAID = depositAt(0, { data: "0x1234" });
const FAILED = depositAt(1, { from: BOB.address, mint: 5n, value: 6n });

async function setUp() {
  const bridge = await createBoundBridge();
  const server = serveChain(bridge);
  const { chainId } = bridge.chain;
  const payment = await sign(ALICE, { chainId, nonce: 1, to: BOB.address, maxPriorityFeePerGas: 3n });
  const derived = server.order([...SEATS.map((name) => bridge.report(name, { deposits: [PAID, FAILED] })), payment]);
  const nativeCurrency = { name: "Ether", symbol: "ETH", decimals: 18 };
  const chain = defineChain({
    ...chainConfig,
    id: chainId,
    name: "L2",
    nativeCurrency,
    rpcUrls: { default: { http: [] } },
  });
  const client = createClient({ chain, account: ALICE.signer, transport: custom(server.provider), pollingInterval: 5 })
    .extend(publicActions)
    .extend(walletActions)
    .extend(publicActionsL2())
    .extend(walletActionsL2());
  return { ...server, bridge, client, derived };
}

test("viem and ethers read a deposit, its receipt and its block", async () => {
  const { client, provider } = await setUp();
  const [hash, { sourceHash, from, to, mint, value }] = [depositHash(PAID), PAID];
  const transaction = await client.getTransaction({ hash });
  expect(transaction).toMatchObject({ type: "deposit", sourceHash, from, to, mint, value, input: "0x1234" });
  // Foundry's OP types refuse `isSystemTx: false`.
  expect(transaction).not.toHaveProperty("isSystemTx", false);
  const receipt = await client.waitForTransactionReceipt({ hash: depositHash(FAILED) });
  expect(receipt).toMatchObject({ status: "reverted", gasUsed: 100_000n, effectiveGasPrice: 0n });
  expect((await client.getBlock({ includeTransactions: true })).transactions[0]).toEqual(transaction);

  const ethers = new BrowserProvider(provider);
  expect(await ethers.getTransaction(hash)).toMatchObject({ type: 0x7e, value });
  expect(await ethers.getTransactionReceipt(hash)).toMatchObject({ type: 0x7e, status: 1, fee: 0n });
  expect((await ethers.getBlock("latest", true))?.prefetchedTransactions).toHaveLength(3);
  ethers.destroy();
});

test("a raw deposit matches its transaction hash, and the raw receipts of its block match the header's receipts root", async () => {
  const { call, chain } = await setUp();
  const raw: Hex = await call("eth_getRawTransactionByHash", depositHash(PAID));
  expect(parseTransaction(raw)).toMatchObject({ type: "deposit", mint: PAID.mint });
  expect(keccak256(raw)).toBe(depositHash(PAID));
  expect(chain.engine.listRoot(await call("debug_getRawReceipts", "latest"))).toBe(chain.head().receiptsRoot);
  expect(await call("debug_getRawBlock", "latest")).toHaveLength(2 + 2 * chain.head().size);
});

test("eth_feeHistory ignores deposits, and eth_sendRawTransaction refuses a deposit", async () => {
  const { call, table } = await setUp();
  expect((await call("eth_feeHistory", 1, "latest", [0, 50, 100])).reward).toEqual([["0x3", "0x3", "0x3"]]);
  const sent = call("eth_sendRawTransaction", hexOf(encodeDeposit(depositAt(2))));
  await expect(sent).rejects.toThrow("transaction type not supported");
  expect(table.mempool).toEqual([]);
});

test("debug traces and the devnet's log show that a failed deposit has failed but still minted its ether", async () => {
  const { call, derived } = await setUp();
  const traces = await call("debug_traceBlockByNumber", "latest", { tracer: "callTracer" });
  expect(traces.map(({ result }: { result: { error?: string } }) => result.error)).toEqual([
    undefined,
    "failed deposit: insufficient-funds",
    undefined,
  ]);
  const options = { tracer: "prestateTracer", tracerConfig: { diffMode: true } };
  const { post } = await call("debug_traceTransaction", depositHash(FAILED), options);
  expect(post[BOB.address]).toEqual({ balance: "0x5", nonce: 1 });
  expect(await call("debug_traceTransaction", depositHash(FAILED))).toMatchObject({ failed: true, structLogs: [] });
  expect(entriesOf(derived, () => [])[1]?.msg).toContain("deposit of 5 wei, 100000 gas, failed");
});

test("viem estimates the gas of a deposit for an account without ether", async () => {
  const { client } = await setUp();
  const { address } = ACCOUNTS[2];
  const { request } = await client.buildDepositTransaction({ account: address, to: address, mint: parseEther("5") });
  expect(request.gas).toBe(21_000n);
});

test("viem initiates a withdrawal, and the message passer's storage proof matches the L2 output root", async () => {
  const { client, table, bridge, order } = await setUp();
  order(SEATS.map((name) => bridge.vote(name)));
  table.automatic = true;
  const hash = await client.initiateWithdrawal({
    request: { to: BOB.address, value: parseEther("0.1"), gas: 21_000n },
  });
  const receipt = await client.waitForTransactionReceipt({ hash });
  const storageKeys = getWithdrawals(receipt).map(getWithdrawalHashStorageSlot);
  const block = await client.getBlock({ blockNumber: receipt.blockNumber });
  const proof = await client.getProof({ address: PASSER.address, storageKeys, blockNumber: block.number });
  expect(proof.storageProof).toMatchObject([{ value: 1n }]);
  expect(bridge.view().open?.output.outputRoot).toBe(hashOfWords(0, block.stateRoot, proof.storageHash, block.hash));
});

test("the verifying transport rebuilds the same block and receipts as the gateway serves, for a block with deposits", async () => {
  const { call, chain } = await setUp();
  const block = await proveBlock((_form, ...request) => call(...request), chain.head());
  expect(formatReceipts(block)).toEqual(await call("eth_getBlockReceipts", "latest"));
  expect(formatBlock(block, true)).toEqual({
    ...(await call("eth_getBlockByNumber", "latest", true)),
    tableHeight: "0x0",
  });
});

test("E14: a chain with a bridge refuses setBalance and mints nothing, even in development mode", async () => {
  const bridge = await createTestBridge({ development: true });
  const control = controlPayload({ type: "setBalance", address: BOB.address, balance: 5n, tag: "00".repeat(8) });
  expect(bridge.order([control]).controls).toMatchObject([{ refusal: expect.stringContaining("does not allow") }]);
  expect(bridge.balance(BOB.address)).toBe(0n);
});

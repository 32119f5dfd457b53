/** The JSON-RPC requests that geth and the chain's server must answer alike. */
import { concat, type Hex, parseEther, parseGwei, type TransactionSerializable } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import type { EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import { SYSTEM_CONTRACTS } from "@/extras/ethereum/engine/systemContracts";
import { hexOf, quantity } from "@/extras/ethereum/rpc/params";
import { SET_TOPIC, ZERO_ERROR } from "@/extras/ethereum/rpc/testing/testServer";
import { addressOf, words } from "./programs";
import { type Action, AUTHORITIES, at, PRECOMPILES, setting } from "./traffic";

export type Request = readonly [method: string, ...params: unknown[]];

const UNKNOWN = words(12345);
const FROM = ACCOUNTS[1].address;

export function blockRequests({ number, hash, transactions }: EvmBlock): Request[] {
  const tag = quantity(number);
  const recent = { fromBlock: quantity(Math.max(0, number - 2)), toBlock: tag };
  return [
    ["eth_getBlockByNumber", tag, true],
    ["eth_getBlockByHash", hash, false],
    ["eth_getBlockReceipts", tag],
    ["eth_getBlockTransactionCountByHash", hash],
    ["eth_getUncleCountByBlockNumber", tag],
    ["eth_getTransactionByBlockNumberAndIndex", tag, "0x3"],
    ["eth_getLogs", { blockHash: hash }],
    ["eth_getLogs", { ...recent, address: [at("slots"), at("store")], topics: [[SET_TOPIC, words(1), words(2)]] }],
    ["eth_getLogs", { ...recent, topics: [null, words(0)] }],
    ["eth_feeHistory", "0x2", tag, [0, 10, 50, 99.5, 100]],
    ...transactions.slice(-2).flatMap((tx): Request[] => [
      ["eth_getTransactionByHash", tx.hash],
      ["eth_getRawTransactionByHash", tx.hash],
      ["eth_getTransactionReceipt", tx.hash],
    ]),
  ];
}

export function stateRequests(block: unknown): Request[] {
  const addresses = [...ACCOUNTS, ...AUTHORITIES, ...SYSTEM_CONTRACTS].map(({ address }) => address);
  const slots = ["0x0", "0x01", words(2), words(23), UNKNOWN];
  return [...addresses, at("slots"), at("proxy"), at("destruct"), ...[0, 4, 1e9].map(addressOf)].flatMap(
    (address): Request[] => [
      ["eth_getBalance", address, block],
      ["eth_getTransactionCount", address, block],
      ["eth_getCode", address, block],
      ["eth_getProof", address, slots, block],
      ["eth_getStorageValues", { [address]: [words(2), words(23)] }, block],
      ...slots.map((slot): Request => ["eth_getStorageAt", address, slot, block]),
    ],
  );
}

export const callOf = ({ to, data, value = 0n, gas = 600_000n }: Action) => ({
  from: FROM,
  to,
  data,
  value: quantity(value),
  gas: quantity(gas),
});

const reverting = (data: Hex) => ({ to: at("revert"), data });

export const SPECIAL_CALLS = [
  { to: at("store"), data: setting(0) },
  { to: at("store"), data: setting(1), gas: "0x10000" },
  reverting("0x"),
  reverting(ZERO_ERROR),
  reverting(concat(["0x4e487b71", words(0x11)])),
  reverting(concat(["0x4e487b71", words(0x99)])),
  { to: at("context"), data: words(1) },
  { to: at("context"), data: words(1), from: FROM, gasPrice: quantity(parseGwei("100")) },
  { to: at("context"), data: words(1), from: FROM, maxFeePerGas: quantity(parseGwei("100")) },
  { to: FROM, from: FROM, gasPrice: "0x1" },
  { to: FROM, from: addressOf(1e9), value: "0x1" },
  { to: at("slots"), from: FROM, gas: "0x5207" },
  ...["0x01", "0x5f56", "0x0c", "0x60015f5f3e", "0x5b5f5f56", "0x6160015ff3"].map((data) => ({
    data,
    gas: "0x800000",
  })),
  ...PRECOMPILES.map(([address, data]) => ({ to: addressOf(address), data })),
];

const GET = { to: at("store"), data: "0x00000000" };
const STRANGER = addressOf(1e9);

/** Calls, each with its state overrides. */
export const OVERRIDES = [
  [GET, { [at("store")]: { stateDiff: { [words(0)]: words(9) } } }],
  [GET, { [at("store")]: { stateDiff: { [words(1)]: words(9) } } }],
  [GET, { [at("store")]: { state: { [words(1)]: words(9) } } }],
  [{ ...GET, data: setting(9) }, { [at("store")]: { state: {} } }],
  [GET, { [at("store")]: { code: "0x", nonce: "0x0" } }],
  // Returns its balance, and the address of a contract that it creates.
  [{ to: STRANGER }, { [STRANGER]: { code: "0x475f525f5f5ff060205260405ff3", balance: "0x5", nonce: "0x7" } }],
  [{ ...GET, from: STRANGER, value: "0x1" }, { [STRANGER]: { balance: "0x1" } }],
] as const;

/** Calls of a new account that delegates to a contract: with the right nonce, and with a wrong one. */
export function delegatingCalls({ chainId }: EvmChain) {
  const signer = privateKeyToAccount(words(0xa11ce));
  return Promise.all(
    [0, 1].map(async (nonce) => {
      const { address, r, s, yParity = 0 } = await signer.signAuthorization({ address: at("store"), chainId, nonce });
      const numbers = Object.entries({ chainId, nonce, yParity, r, s }).map(([name, n]) => [name, quantity(BigInt(n))]);
      return {
        ...GET,
        from: FROM,
        to: signer.address,
        authorizationList: [{ address, ...Object.fromEntries(numbers) }],
      };
    }),
  );
}

export const otherRequests = (head: number): Request[] => [
  ["eth_chainId"],
  ["net_version"],
  ["eth_blockNumber"],
  ["eth_baseFee"],
  ["eth_blobBaseFee"],
  ["eth_accounts"],
  ["eth_unknown"],
  ...["earliest", "latest", "safe", "finalized", quantity(head + 1)].flatMap((tag): Request[] => [
    ["eth_getBlockByNumber", tag, false],
    ["eth_getBlockReceipts", tag],
    ["eth_feeHistory", 5, tag, []],
  ]),
  ["eth_getBalance", FROM, quantity(head + 1)],
  ["eth_getBalance", FROM, { blockHash: UNKNOWN }],
  ["eth_getBlockByHash", UNKNOWN, true],
  ["eth_getBlockReceipts", UNKNOWN],
  ["eth_getTransactionByHash", UNKNOWN],
  ["eth_getRawTransactionByHash", UNKNOWN],
  ["eth_getTransactionReceipt", UNKNOWN],
  ["eth_getLogs", {}],
  ["eth_getLogs", { blockHash: UNKNOWN }],
  ["eth_getLogs", { fromBlock: "0x2", toBlock: "0x1" }],
  ["eth_getLogs", { fromBlock: "0x2", toBlock: quantity(head + 1) }],
  ["eth_getLogs", { fromBlock: quantity(head + 2) }],
  ["eth_getLogs", { toBlock: "0x1" }],
  ["eth_getStorageAt", at("store"), "0x", "latest"],
  ["eth_getFilterChanges", "0x1"],
];

/** Transactions that a pool refuses, after one that it accepts. */
export async function sendRequests(chain: EvmChain, nonce: number): Promise<Request[]> {
  const fees = { maxFeePerGas: parseGwei("100"), maxPriorityFeePerGas: parseGwei("1") };
  const common = { chainId: chain.chainId, nonce: nonce + 1, ...fees };
  const transfer = { to: FROM, ...common };
  const transactions: TransactionSerializable[] = [
    { ...transfer, nonce },
    { ...transfer, nonce },
    { ...transfer, nonce, value: 1n },
    { ...transfer, nonce: 0 },
    { ...transfer, value: parseEther("1000000") },
    { ...transfer, gas: 20_999n },
    { ...transfer, gas: 23_000n, data: `0x${"ff".repeat(100)}` },
    { ...transfer, gas: 2n ** 24n + 1n },
    { ...transfer, gas: 40_000_000n },
    { ...transfer, chainId: 1 },
    { ...transfer, gas: 10_000_000n, data: `0x${"00".repeat(140_000)}` },
    { ...transfer, gas: 100_000n, authorizationList: [] },
    { ...common, gas: 10_000_000n, data: `0x${"00".repeat(49_153)}` },
    { to: FROM, nonce: nonce + 1, gasPrice: fees.maxFeePerGas, chainId: undefined },
  ];
  const signed = await Promise.all(transactions.map(async (fields) => hexOf(await sign(ACCOUNTS[0], fields))));
  return [...signed, "0x", "0x05c0"].map((raw) => ["eth_sendRawTransaction", raw]);
}

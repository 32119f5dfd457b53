/** ERC-20 tokens: the sample token's deployment, transfers, and the search for the tokens that an account has received. */
import { decode, encode } from "ox/AbiParameters";
import { checksum } from "ox/Address";
import { concat, type Hex, padLeft } from "ox/Hex";
import * as z from "zod/mini";
import type { TransactionRequest } from "@/extras/ethereum/page/account";
import { addressField, ask, failureOf, hexField, quantity, type Requester } from "./responses";
import SAMPLE from "./sampleToken.json";

export interface Token {
  readonly address: Hex;
  /** As the contract reports it. Any contract can claim any symbol. */
  readonly symbol: string;
  readonly decimals: number;
  readonly balance: bigint;
}

export const SAMPLE_SUPPLY = 1_000_000n;

const SELECTORS = {
  symbol: "0x95d89b41",
  decimals: "0x313ce567",
  balanceOf: "0x70a08231",
  transfer: "0xa9059cbb",
} as const;
const TRANSFER_TOPIC = "0xddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef";
/** EIP-1474 */
const LIMIT_EXCEEDED = -32005;
const UINT = [{ type: "uint256" }] as const;
const SYMBOL_LENGTH_MAX = 12;
const DECIMALS_MAX = 36n;
/** Bounds the time that an untrusted contract can take. */
const READ_GAS = 200_000;

/** Deploys examples/dapp/src/Token.sol, whose whole supply goes to the sender. */
export const sampleDeployment = (): TransactionRequest => ({
  data: concat(`0x${SAMPLE.bytecode}`, encode(UINT, [SAMPLE_SUPPLY * 10n ** 18n])),
});

export const tokenTransfer = (token: Hex, to: Hex, amount: bigint): TransactionRequest => ({
  to: token,
  data: concat(SELECTORS.transfer, encode([{ type: "address" }, ...UINT], [to, amount])),
});

/** The contracts that logged a transfer to `owner` in these blocks, oldest first. A contract can appear repeatedly. */
export async function tokensReceived(node: Requester, owner: Hex, from: number, to: number): Promise<Hex[]> {
  try {
    return await searchTransfers(node, owner, from, to);
  } catch (cause) {
    // Any contract can log more transfers than one response may have. The limit does not apply to a single block.
    if (from === to || failureOf(cause).code !== LIMIT_EXCEEDED) throw cause;
    const middle = Math.floor((from + to) / 2);
    return [
      ...(await tokensReceived(node, owner, from, middle)),
      ...(await tokensReceived(node, owner, middle + 1, to)),
    ];
  }
}

async function searchTransfers(node: Requester, owner: Hex, from: number, to: number): Promise<Hex[]> {
  const filter = { fromBlock: quantity(from), toBlock: quantity(to), topics: [TRANSFER_TOPIC, null, padLeft(owner)] };
  const logs = await ask(
    node,
    z.array(z.object({ address: addressField, topics: z.array(z.string()) })),
    "eth_getLogs",
    filter,
  );
  // ERC-721 has an event with the same signature and a fourth topic.
  return logs.filter(({ topics }) => topics.length === 3).map(({ address }) => checksum(address));
}

/** Null if the contract does not answer as an ERC-20 token does. */
export async function readToken(node: Requester, address: Hex, owner: Hex): Promise<Token | null> {
  const call = (data: Hex) => ask(node, hexField, "eth_call", { to: address, data, gas: quantity(READ_GAS) }, "latest");
  try {
    const [[symbol], [decimals], [balance]] = await Promise.all([
      call(SELECTORS.symbol).then((data) => decode([{ type: "string" }], data)),
      call(SELECTORS.decimals).then((data) => decode(UINT, data)),
      call(concat(SELECTORS.balanceOf, padLeft(owner))).then((data) => decode(UINT, data)),
    ]);
    if (decimals > DECIMALS_MAX) return null;
    const printable = symbol.replace(/[^!-~]/g, "").slice(0, SYMBOL_LENGTH_MAX);
    return { address, symbol: printable || "tokens", decimals: Number(decimals), balance };
  } catch {
    return null;
  }
}

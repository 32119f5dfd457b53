/** A test server with a few hand-assembled contracts, for the tests of traces, access lists and simulations. */
import type { Hex } from "ox/Hex";
import { concat, getContractAddress, numberToHex, size, type TransactionSerializable } from "viem";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { defaultRules, type EvmParams } from "@/lib/protocol/chain/evmParams";
import { createTestServer, STORE_CODE } from "./testServer";

export const word = (value: number | bigint | Hex): Hex => numberToHex(BigInt(value), { size: 32 });
export const addressOf = (value: number): Hex => numberToHex(value, { size: 20 });
const createdAt = (nonce: bigint) => getContractAddress({ from: ACCOUNTS[0].address, nonce }).toLowerCase() as Hex;

/** The contract of `STORE_CODE`. It reads only the length of the selector. */
export const STORE = createdAt(0n);
export const GET: Hex = "0x00000000";
export const setting = (value: number): Hex => concat([GET, word(value)]);

/** Passes its input and its ether to the store, logs nothing but its address, and succeeds whatever the store does. */
export const PROXY = createdAt(1n);
const PROXY_CODE: Hex = `0x365f5f375f5f365f3473${STORE.slice(2)}5af15f5fa0`;

/** Block 1 deploys both contracts, and stores 7. Default: the second rules. */
export async function serverWithContracts(params: Partial<EvmParams> = { rules: defaultRules() }) {
  const server = await createTestServer(params);
  let nonce = 0;
  /** Orders the first account's transactions in one table block. Resolves to their hashes. */
  async function include(...transactions: TransactionSerializable[]): Promise<Hex[]> {
    const common = { chainId: server.chain.chainId, gas: 500_000n };
    const signed = transactions.map((each) => sign(ACCOUNTS[0], Object.assign({ nonce: nonce++ }, common, each)));
    const { blocks } = server.order(await Promise.all(signed));
    return blocks.flatMap((block) => block.transactions.map(({ hash }) => hash));
  }
  const creation = concat(["0x60", numberToHex(size(PROXY_CODE)), "0x8060095f395ff3", PROXY_CODE]);
  await include({ data: STORE_CODE }, { data: creation }, { to: STORE, data: setting(7) });
  return { ...server, include };
}

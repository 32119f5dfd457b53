/** A chain on the real engine for tests: funded accounts, signed transactions, and a table that orders them. */
import type { Hex } from "ox/Hex";
import { parseEther, parseGwei, type TransactionSerializable } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { openChain } from "@/extras/ethereum/chain/chain";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import type { Derived, EvmGenesis, TableBlock } from "@/extras/ethereum/chain/types";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { defaultRules, type EvmParams, type EvmRules } from "@/lib/protocol/chain/evmParams";
import { ascii, taggedHash } from "@/lib/protocol/crypto/hash";

const idOf = (text: string): string => toHex(taggedHash("test", ascii(text)));

const NETWORK_ID = idOf("network");
export const GENESIS_TIME_MS = 1_800_000_000_000;

function accountOf(name: string) {
  const privateKey: Hex = `0x${idOf(name)}`;
  const signer = privateKeyToAccount(privateKey);
  const address: Hex = `0x${signer.address.slice(2).toLowerCase()}`;
  return { privateKey, address, signer };
}

/** Each has 10,000 ether in the genesis. Addresses are in lower case. */
export const ACCOUNTS = [accountOf("alice"), accountOf("bob"), accountOf("carol")] as const;

export const testGenesis = (params: Partial<EvmParams> = {}): EvmGenesis => ({
  networkId: NETWORK_ID,
  genesisTimeMs: GENESIS_TIME_MS,
  params: {
    namespace: 1,
    fork: "osaka",
    gasLimit: 30_000_000,
    blockSeconds: 0,
    faucet: true,
    accounts: ACCOUNTS.map(({ address }) => ({ address, balance: String(parseEther("10000")) })).sort((a, b) =>
      a.address < b.address ? -1 : 1,
    ),
    ...params,
  },
});

/** The parameter for the second rules. */
export const secondRules = (rules: Partial<EvmRules> = {}) => ({ rules: { ...defaultRules(), ...rules } });

/** Signs a transaction. Default: type 2, for a test chain with the first rules, with 21,000 gas and a fee cap of 100 gwei. */
export async function sign(from: (typeof ACCOUNTS)[number], fields: TransactionSerializable): Promise<Bytes> {
  const fees = fields.gasPrice === undefined ? { maxFeePerGas: parseGwei("100") } : {};
  const transaction = Object.assign({ chainId: chainIdOf(NETWORK_ID, {}), gas: 21_000n }, fees, fields);
  return fromHex((await from.signer.signTransaction(transaction)).slice(2));
}

/** Default time: one second per height. */
export const tableBlock = (
  height: number,
  payloads: readonly Bytes[],
  timestampMs = GENESIS_TIME_MS + 1000 * height,
): TableBlock => ({
  height,
  blockId: idOf(`block ${height}`),
  timestampMs,
  seed: idOf(`seed ${height}`),
  isEmpty: payloads.length === 0,
  transactions: payloads.map((payload, index) => ({ id: idOf(`transaction ${height} ${index}`), payload })),
});

export async function createTestChain(params: Partial<EvmParams> = {}, storage = createMemoryStorage()) {
  const engine = await loadEngine();
  const genesis = testGenesis(params);
  const chain = openChain(engine, storage, genesis);
  return {
    chain,
    storage,
    /** Appends the table's next block, with these payloads. */
    order: (payloads: readonly Bytes[], timestampMs?: number): Derived =>
      chain.append([tableBlock(chain.tableHeight() + 1, payloads, timestampMs)]),
    /** A second chain on the same storage, as after a restart. */
    reopen: () => openChain(engine, storage, genesis),
  };
}

/** The keys and records of a chain's storage. docs/specification/evm.md describes them under "Storage format". */
import type { Hex } from "ox/Hex";
import { Damage } from "@/extras/ethereum/engine/damage";
import type { Log, SignedTransaction, Withdrawal } from "@/extras/ethereum/engine/types";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import {
  bytesUpTo,
  codec,
  flag,
  hexOf,
  listUpTo,
  mapped,
  nullable,
  type Part,
  prefixedHexOf,
  struct,
  u32,
  u64,
} from "@/lib/protocol/chain/codec";
import { type EvmParams, evmPart, evmRulesPart } from "@/lib/protocol/chain/evmParams";
import type { Faucet, Grant } from "./faucet";
import type { EvmBody, EvmHeader, EvmTransaction, Pacing } from "./types";

export const EVM_STORAGE_VERSION = 2;

/** A transaction of the table that has not been executed yet (E4). */
export interface Queued extends SignedTransaction {
  readonly tableId: string;
  readonly tableHeight: number;
  /** Among the namespace's transactions in the table's block. */
  readonly tableIndex: number;
}

/** A transaction that the JSON-RPC server has accepted. */
export interface Pooled extends SignedTransaction {
  readonly addedAtMs: number;
}

/** The hashes of all opened transactions, in their order (E13). */
export interface Opened {
  /** The SHA-256 of each full page. */
  readonly pages: readonly Hex[];
  readonly recent: readonly Hex[];
}

interface Progress {
  readonly tableHeight: number;
  /** The number of the newest block. */
  readonly head: number;
  /** The number of the oldest block whose state is kept. */
  readonly oldestState: number;
}

/** Keys of the table `marks`. The queue's keys lie between `queueStart` and `queueEnd`. */
export const MARK = {
  version: Uint8Array.of(0),
  networkId: Uint8Array.of(1),
  progress: Uint8Array.of(2),
  queueStart: Uint8Array.of(3),
  queueEnd: Uint8Array.of(4),
  faucet: Uint8Array.of(5),
  pacing: Uint8Array.of(6),
  opened: Uint8Array.of(7),
  firstBlock: Uint8Array.of(8),
  certified: Uint8Array.of(9),
  loading: Uint8Array.of(10),
  amended: Uint8Array.of(11),
  bridge: Uint8Array.of(12),
} as const;

/** The first byte of a key in the table `state`. The engine makes the first three kinds (engine/wasm/world.rs). */
export const STATE_KEY = { accountNode: 0, storageNode: 1, code: 2, address: 3, openedPage: 4 } as const;

export const queueKey = (queued: Queued): Bytes =>
  concatBytes(MARK.queueStart, NUMBER.encode(queued.tableHeight), NUMBER.encode(queued.tableIndex));

/** Keys of the table `hashes`. */
export const blockHashKey = (hash: Hex): Bytes => fromHex(`00${hash.slice(2).toLowerCase()}`);
export const transactionHashKey = (hash: Hex): Bytes => fromHex(`01${hash.slice(2).toLowerCase()}`);
export const openedKey = (hash: Hex): Bytes => fromHex(`02${hash.slice(2)}`);
export const OPENED_KEYS = [Uint8Array.of(2), Uint8Array.of(3)] as const;

/** The rules of the derivation bound every length, so the records need no bounds of their own. */
const LENGTH_MAX = 2 ** 32 - 1;

const bytes = bytesUpTo(LENGTH_MAX);
const id = hexOf<string>(32);
const hash = prefixedHexOf(32);
const address = prefixedHexOf(20);
const data = mapped<Bytes, Hex>(
  bytes,
  (value) => `0x${toHex(value)}`,
  (hex) => fromHex(hex.slice(2)),
);
const fee = mapped<Hex, bigint>(prefixedHexOf(8), BigInt, (value) => `0x${value.toString(16).padStart(16, "0")}`);

export const NUMBER = record("number", u64);
export const NETWORK_ID = record("network ID", id);
export const PROGRESS = record("progress", struct<Progress>({ tableHeight: u64, head: u64, oldestState: u64 }));
export const LOCATION = record("location", struct<{ number: number; index: number }>({ number: u64, index: u32 }));
export const JOURNAL = record("journal", listUpTo(LENGTH_MAX, bytes));

export const STATE_ENTRY = record(
  "state entry",
  struct<{ writtenAt: number; value: Bytes }>({ writtenAt: u64, value: bytes }),
);

export const QUEUED = record(
  "queued transaction",
  struct<Queued>({ tableHeight: u64, tableIndex: u32, tableId: id, hash, from: address, raw: bytes }),
);

export const POOL_ROW = record(
  "pending transactions",
  listUpTo(LENGTH_MAX, struct<Pooled>({ hash, from: address, addedAtMs: u64, raw: bytes })),
);

export const REPLACEABLE = record("replaceable transactions", listUpTo(LENGTH_MAX, hash));

export const HEADER = record(
  "header",
  struct<EvmHeader>({
    chainId: u32,
    number: u64,
    hash,
    parentHash: hash,
    coinbase: address,
    timestamp: u64,
    gasLimit: u64,
    gasUsed: u64,
    baseFeePerGas: fee,
    prevRandao: hash,
    parentBeaconBlockRoot: hash,
    stateRoot: hash,
    transactionsRoot: hash,
    receiptsRoot: hash,
    withdrawalsRoot: hash,
    logsBloom: prefixedHexOf(256),
    size: u32,
    tableHeight: u64,
  }),
);

const logs = listUpTo(LENGTH_MAX, struct<Log>({ address, topics: listUpTo(4, hash), data }));

const included = struct<EvmTransaction>({
  tableId: id,
  hash,
  from: address,
  raw: bytes,
  success: flag,
  gasUsed: u64,
  logs,
});
const withdrawal = struct<Withdrawal>({ index: u64, address, amountGwei: u64 });

export const BODY = record(
  "body",
  struct<EvmBody>({ transactions: listUpTo(LENGTH_MAX, included), withdrawals: listUpTo(LENGTH_MAX, withdrawal) }),
);

const grants = listUpTo(LENGTH_MAX, struct<Grant>({ address, atMs: u64 }));

export const FAUCET = record("faucet", struct<Faucet>({ paidCount: u64, unpaid: grants, paid: grants }));

const hashes = listUpTo(LENGTH_MAX, hash);

export const OPENED = record("opened transactions", struct<Opened>({ pages: hashes, recent: hashes }));

const signedNumber = mapped(
  struct<{ isNegative: boolean; size: number }>({ isNegative: flag, size: u64 }),
  ({ isNegative, size }) => (isNegative ? -size : size),
  (value: number) => ({ isNegative: value < 0, size: Math.abs(value) }),
);

export const PACING = record(
  "pacing",
  struct<Pacing>({
    tableMs: u64,
    nowMs: u64,
    builtAtMs: u64,
    allowance: signedNumber,
    offsetMs: signedNumber,
    nextTimestamp: u64,
    owedBlocks: u32,
    arrivals: listUpTo(LENGTH_MAX, struct<Pacing["arrivals"][number]>({ tableHeight: u64, atMs: u64 })),
  }),
);

export const AMENDED = record(
  "amended parameters",
  mapped(
    struct({ evm: evmPart, rules: nullable(evmRulesPart) }),
    ({ evm, rules }): EvmParams => (rules === null ? evm : { ...evm, rules }),
    (evm) => ({ evm, rules: evm.rules ?? null }),
  ),
);

/** A codec for bytes that this node has written: a record that is missing or does not decode is an error. */
export function record<T>(name: string, part: Part<T>) {
  const { encode, decode } = codec(name, part);
  return {
    part,
    encode,
    decode(stored: Bytes | undefined): T {
      const decoded = stored === undefined ? null : decode(stored);
      if (decoded?.ok) return decoded.value;
      throw new Damage(`the storage of the Ethereum chain is damaged: a record (${name}) is missing or malformed`);
    },
  };
}

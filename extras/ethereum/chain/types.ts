/** The derived chain, as the JSON-RPC methods and the hosts see it. All calls are synchronous. */
import type { Hex } from "ox/Hex";
import type {
  BlockContext,
  Engine,
  Log,
  SignedTransaction,
  SkipReason,
  State,
  Withdrawal,
} from "@/extras/ethereum/engine/types";
import type { BridgeView } from "@/extras/ethereum/settlement/view";
import type { Bytes } from "@/lib/base/bytes";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import type { Steering } from "./controls";
import type { FaucetRefusal } from "./faucet";

/** What the derivation needs of a table's genesis. */
export interface EvmGenesis {
  readonly networkId: string;
  readonly genesisTimeMs: number;
  readonly params: EvmParams;
  /** Of the first validator set. Needed only with `params.l1`. */
  readonly signingKeys?: readonly string[];
  /** With `params.l1`, the thread that derives the chain adds it (extras/bridge/host/genesis.ts). */
  readonly settlement?: Settlement | undefined;
}

/** A genesis to which the host has added the bridge, if the chain has one. A worker cannot serve a chain without it. */
export interface LoadedGenesis extends EvmGenesis {
  readonly settlement: Settlement | undefined;
}

/** A validator set: the first height that it decides, and its keys in seat order. */
export interface SeatKeys {
  readonly from: number;
  readonly signingKeys: readonly string[];
}

/** E12 */
export interface Clock {
  /** The timestamp of the last table block. */
  readonly tableMs: number;
  /** Never behind `tableMs`, and at most a minute ahead. */
  readonly nowMs: number;
}

/** What the second rules remember between table blocks. */
export interface Pacing extends Clock, Steering {
  /** The work that the chain may do now. Negative after a step that took more than was left. */
  readonly allowance: number;
  /** The clock when the head was built. */
  readonly builtAtMs: number;
  /** The clock at each table block that has transactions in the queue, oldest first. */
  readonly arrivals: readonly { readonly tableHeight: number; readonly atMs: number }[];
}

/** A verified final block of the table, with the transactions of the EVM's namespace. IDs have no `0x`. */
export interface TableBlock {
  readonly height: number;
  readonly blockId: string;
  readonly timestampMs: number;
  readonly seed: string;
  /** Whether the table block has no transaction in any namespace. */
  readonly isEmpty: boolean;
  /** `isOpened` marks the payload of an envelope (E10). */
  readonly transactions: readonly { readonly id: string; readonly payload: Bytes; readonly isOpened?: true }[];
  /** The parameters of the later table blocks, if this one changes the set of an amended table (E20). */
  readonly amended?: EvmParams | undefined;
  /** The set of the later table blocks, if this one changes the set of a table with a Layer 1 (B2). */
  readonly seats?: SeatKeys | undefined;
}

export interface EvmTransaction extends SignedTransaction {
  /** The ID of the table's transaction that carried it, which may be an envelope. */
  readonly tableId: string;
  readonly success: boolean;
  readonly gasUsed: number;
  readonly logs: readonly Log[];
}

export interface EvmHeader extends BlockContext {
  readonly hash: Hex;
  readonly stateRoot: Hex;
  readonly transactionsRoot: Hex;
  readonly receiptsRoot: Hex;
  readonly withdrawalsRoot: Hex;
  readonly logsBloom: Hex;
  readonly gasUsed: number;
  /** The bytes of the whole block in RLP. */
  readonly size: number;
  /** The height of the table's block that `parentBeaconBlockRoot` names; 0 for the genesis block. */
  readonly tableHeight: number;
}

export interface EvmBody {
  readonly transactions: readonly EvmTransaction[];
  /** The faucet's grants (E9). */
  readonly withdrawals: readonly Withdrawal[];
}

export interface EvmBlock extends EvmHeader, EvmBody {}

/** What one `append` has added. */
export interface Derived {
  readonly blocks: readonly EvmBlock[];
  /** Signed transactions that were ordered but not executed. For `queue-full`, see E6, and for `opened-before`, E13. */
  readonly skipped: readonly {
    readonly transaction: SignedTransaction;
    readonly reason: SkipReason | "queue-full" | "opened-before";
  }[];
  readonly faucetRefusals: readonly FaucetRefusal[];
  /** The outcome of each control (E14). */
  readonly controls: readonly { readonly tag: string; readonly refusal: string | null }[];
  /** The beginning of what each reverted transaction has returned, by its hash. It is not stored. */
  readonly reverts: ReadonlyMap<Hex, Hex>;
}

/**
 * What the derivation asks of a bridge (docs/specification/bridge.md). Only chains with a Layer 1 load its implementation,
 * extras/bridge/chain. The chain stores the bridge's state as bytes, which it does not read.
 */
export interface Settlement {
  /** They belong to the first state. */
  readonly contracts: readonly { readonly address: Hex; readonly nonce: number; readonly code: Hex }[];
  readonly first: Bytes;
  /** @param nowMs the chain's clock at this table block */
  begin(stored: Bytes, source: TableBlock, nowMs: number): Settling;
  view(stored: Bytes, tableHeight: number): BridgeView;
}

/** The bridge while one table block is applied. */
export interface Settling {
  isMessage(payload: Bytes): boolean;
  /** Whether the next message is read even if the allowance is exhausted. */
  isOwed(): boolean;
  /** Returns the work that the message has cost beyond that of any payload. */
  take(transaction: TableBlock["transactions"][number]): number;
  /** The accepted deposits that wait for a step, in their order. */
  deposits(): readonly (SignedTransaction & { readonly tableId: string })[];
  /** A step has included transactions, of which the first `count` were deposits. */
  onIncluded(count: number): void;
  isFrozen(): boolean;
  /** The states from this block on are needed for proofs on the Layer 1. */
  pinnedFrom(): number;
  /** Returns the bytes that `begin` got if nothing has changed. */
  end(head: EvmHeader, state: State): Bytes;
}

/** Ordered bytes by table and key. A host implements it on SQLite or in memory. */
export interface Storage {
  get(table: StorageTable, key: Bytes): Bytes | undefined;
  /** In the order of the keys, from `from` up to but not including `until`. */
  entries(table: StorageTable, from: Bytes, until: Bytes, countMax: number): readonly (readonly [Bytes, Bytes])[];
  /**
   * Makes all changes or none; null deletes. A crash may lose the newest writes, unless `durable` is set.
   * @throws if the disk fails
   */
  write(changes: readonly Change[], durable?: boolean): void;
}

export type Change = readonly [StorageTable, Bytes, Bytes | null];

export const STORAGE_TABLES = ["marks", "state", "obsolete", "headers", "bodies", "hashes", "pending"] as const;
export type StorageTable = (typeof STORAGE_TABLES)[number];

export interface EvmChain {
  readonly genesis: EvmGenesis;
  readonly chainId: number;
  readonly engine: Engine;
  /** The parameters of the next table block. Amendments change them (E20). */
  params(): EvmParams;
  /** The last height of the table that has been appended. After a restart it may be lower than before. */
  tableHeight(): number;
  /** The height of the table up to which every transaction has been executed or skipped. */
  settledHeight(): number;
  /**
   * Derives and stores what follows from the table's next blocks. Heights ascend, and none is omitted.
   * @throws if the storage fails; the chain is then unchanged
   */
  append(blocks: readonly TableBlock[]): Derived;
  /** As `append`, but yields after each step. Until the end, reads see the chain as it was. No other append may run meanwhile. */
  appendInSteps(blocks: readonly TableBlock[]): Generator<void, Derived>;
  /** Null without a Layer 1. */
  bridge(): BridgeView | null;
  /** What the controls of a development chain have changed (E14). */
  steering(): Steering;
  /** As `engine.recover`, and remembers the result so that the derivation need not recover the sender again. */
  recover(raw: Bytes): SignedTransaction | null;
  head(): EvmHeader;
  /** The base fee of the next block. */
  nextBaseFee(): bigint;
  /**
   * The context of the next block, if the table made it at this time, or at the table's time if that is later. The table's
   * next seed and block ID are unknown, so `prevRandao` and `parentBeaconBlockRoot` are placeholders that no block has had.
   */
  nextContext(nowMs: number): BlockContext;
  /** Why the faucet would refuse a request at this time, or at the table's time if that is later; null if it would not. */
  faucetRefusal(address: Hex, nowMs: number): FaucetRefusal | null;
  /** The number of the oldest block that this node has, apart from block 0. */
  firstBlock(): number;
  /** By number or by hash. Null also for a pruned block. */
  header(block: number | Hex): EvmHeader | null;
  block(block: number | Hex): EvmBlock | null;
  /** A span that includes this block, if one is in memory. Reads nothing. */
  bloomSpan(number: number): BloomSpan | null;
  locate(transactionHash: Hex): { readonly number: number; readonly index: number } | null;
  /** The state after this block; null if the block does not exist or its state has been pruned. */
  stateAt(number: number): State | null;
}

/** Consecutive blocks up to but not including `until`. */
export interface BloomSpan {
  readonly until: number;
  /** Has every bit of their bloom filters. */
  readonly bloom: Hex;
}

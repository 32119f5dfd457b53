/** The interface of the execution engine. The engine keeps no state between calls: a state is a root hash and a reader. */
import type { Hex } from "ox/Hex";
import type { Bytes } from "@/lib/base/bytes";
import type { Tariff } from "./work";

/** Reads trie nodes and contract code. Only the engine knows what the keys mean. */
export interface StateReader {
  get(key: Bytes): Bytes | undefined;
}

export interface StateChanges {
  readonly written: readonly (readonly [key: Bytes, value: Bytes])[];
  /** Keys that earlier states need and the new state does not. A later block may write such a key again. */
  readonly obsolete: readonly Bytes[];
}

export interface State {
  readonly reader: StateReader;
  readonly root: Hex;
}

export interface BlockContext {
  readonly chainId: number;
  readonly number: number;
  readonly parentHash: Hex;
  readonly coinbase: Hex;
  /** In seconds. */
  readonly timestamp: number;
  readonly gasLimit: number;
  readonly baseFeePerGas: bigint;
  readonly prevRandao: Hex;
  readonly parentBeaconBlockRoot: Hex;
}

/** A transaction of type 0, 1, 2 or 4, with a sender that this node has recovered itself, or a deposit that it has derived. */
export interface SignedTransaction {
  /** The EIP-2718 encoding. */
  readonly raw: Bytes;
  readonly hash: Hex;
  readonly from: Hex;
}

export interface Log {
  readonly address: Hex;
  readonly topics: readonly Hex[];
  readonly data: Hex;
}

export type SkipReason =
  | "nonce-too-low"
  | "nonce-too-high"
  | "insufficient-funds"
  | "fee-too-low"
  | "intrinsic-gas"
  | "gas-limit"
  | "wrong-chain"
  | "too-much-work"
  | "invalid";

export type Outcome =
  | {
      readonly type: "included";
      readonly success: boolean;
      readonly gasUsed: number;
      readonly logs: readonly Log[];
      /** The first 1,024 bytes that a reverted transaction has returned; otherwise `0x`. */
      readonly revertData: Hex;
    }
  | { readonly type: "skipped"; readonly reason: SkipReason };

/** What the second rules change in an execution (E11). Work is gas plus surcharges for slow precompiles and stored bytes. */
export interface Metering {
  /** Whether a legacy transaction without a chain ID is valid. */
  readonly keyless: boolean;
  /** The execution ends before the next transaction once its work has reached this amount. Above 0. */
  readonly workMax: number;
}

/** EIP-4895. The validator's index is always 0. */
export interface Withdrawal {
  readonly index: number;
  readonly address: Hex;
  /** Above 0. */
  readonly amountGwei: number;
}

export interface Execution {
  /**
   * One for each of the first transactions. It ends before a transaction whose gas limit exceeds the block's remaining gas,
   * and at the limits of {@link Metering}.
   */
  readonly outcomes: readonly Outcome[];
  readonly stateRoot: Hex;
  readonly transactionsRoot: Hex;
  readonly receiptsRoot: Hex;
  readonly withdrawalsRoot: Hex;
  readonly logsBloom: Hex;
  readonly gasUsed: number;
  /** Of all outcomes, also the skipped ones; 0 without {@link Metering}. */
  readonly work: number;
  readonly changes: StateChanges;
}

export interface Call {
  readonly from: Hex;
  /** Null creates a contract. */
  readonly to: Hex | null;
  readonly data: Hex;
  readonly value: bigint;
  readonly gas: number;
  /** 0 skips the checks of the fee. */
  readonly gasPrice: bigint;
  readonly accessList?: readonly { readonly address: Hex; readonly storageKeys: readonly Hex[] }[];
  /** Only for a call with a `to`. */
  readonly authorizations?: readonly Authorization[];
  readonly overrides?: readonly AccountOverride[];
  /** At each address runs the precompile that is usually at `source`. With null, the account's code runs. */
  readonly precompiles?: readonly { readonly address: Hex; readonly source: Hex | null }[];
  /** By default, a call with a gas price of 0 sees a base fee of 0. */
  readonly seesBaseFee?: boolean;
  /** At most 128 bits. Default: 1. */
  readonly blobBaseFee?: bigint | null;
  /** A call whose surcharge would exceed the tariff's limit is invalid, with the reason "too-much-work". */
  readonly tariff?: Tariff;
  /** For the tariff: the length of the transaction that would make this call. Default: 0. */
  readonly rawBytes?: number;
}

/** EIP-7702. `nonce` has at most 64 bits, and `yParity` at most 8. */
export interface Authorization extends Readonly<Record<"chainId" | "nonce" | "yParity" | "r" | "s", bigint>> {
  readonly address: Hex;
}

/** Changes an account for one call. Null keeps the account's own value. */
export interface AccountOverride {
  readonly address: Hex;
  readonly balance: bigint | null;
  readonly nonce: bigint | null;
  readonly code: Hex | null;
  /** Whether all slots other than `slots` read as zero. */
  readonly clearsStorage: boolean;
  readonly slots: readonly (readonly [slot: Hex, value: Hex])[];
}

export type CallResult =
  | {
      readonly type: "success" | "revert";
      readonly output: Hex;
      readonly gasUsed: number;
      readonly gasRefunded: number;
    }
  /** For example `out of gas`. */
  | { readonly type: "halt"; readonly detail: string }
  | { readonly type: "invalid"; readonly reason: SkipReason };

export interface Account {
  readonly nonce: number;
  readonly balance: bigint;
  readonly storageRoot: Hex;
  readonly codeHash: Hex;
}

/** Transactions and calls outside of any block, for traces, access lists and simulations. */
export interface Rehearsal {
  /** Each action sees the changes of the earlier ones. */
  readonly actions: readonly Action[];
  readonly recording?: Recording;
  /** Whether the result has the new state. That state must not be stored after a call, or if an override has changed storage. */
  readonly keepsState?: boolean;
  /** Is called often. It ends the rehearsal by throwing. */
  watch(recordedBytes: number): void;
}

export type Action =
  | { readonly type: "system-calls" }
  | { readonly type: "overrides"; readonly overrides: readonly AccountOverride[] }
  /** `wei` is above 0. */
  | { readonly type: "credit"; readonly address: Hex; readonly wei: bigint }
  /** Replays an included transaction, so it needs no chain ID and has no surcharge. */
  | { readonly type: "transaction"; readonly transaction: SignedTransaction; readonly isTraced: boolean }
  /** Always traced. It changes the rules of execution, so no transaction or call may follow. */
  | { readonly type: "call"; readonly call: Call };

/** What a trace contains besides its first frame. */
export interface Recording {
  /** The frames below the first. */
  readonly innerCalls?: boolean;
  /** The input and output of the first frame, and those of the other frames. */
  readonly data?: boolean;
  readonly innerData?: boolean;
  /** Needs `innerCalls`. */
  readonly logs?: boolean;
  /** Each instruction, and with the next three flags also its surroundings. Needs the first three flags. */
  readonly steps?: boolean;
  readonly stack?: boolean;
  readonly memory?: boolean;
  readonly returnData?: boolean;
  /** The accounts and slots that instructions ask for. */
  readonly accesses?: boolean;
  /** All accounts and slots that the transaction uses, with their values before and after it. */
  readonly accounts?: boolean;
  /** The code of these accounts. */
  readonly code?: boolean;
}

export interface Rehearsed {
  /** One for each traced transaction or call. */
  readonly traces: readonly (Trace | { readonly type: "invalid"; readonly reason: SkipReason })[];
  /** Null unless the rehearsal keeps its state. */
  readonly state: Pick<Execution, "stateRoot" | "changes"> | null;
}

export interface Trace {
  readonly type: "executed";
  readonly gasUsed: number;
  readonly gasBeforeRefunds: number;
  readonly output: Hex;
  readonly frame: Frame;
  readonly steps: readonly Step[];
  /** The signers of the authorizations, if accesses or accounts are recorded. */
  readonly authorities: readonly Hex[];
  /** Sorted by address, and their slots by key. */
  readonly touched: readonly Touched[];
}

export interface Frame {
  readonly kind: "CALL" | "CALLCODE" | "DELEGATECALL" | "STATICCALL" | "CREATE" | "CREATE2" | "SELFDESTRUCT";
  readonly from: Hex;
  readonly to: Hex;
  readonly value: bigint;
  readonly gas: number;
  readonly input: Hex;
  /** In geth's words; empty after a success. */
  readonly error: string;
  readonly gasUsed: number;
  readonly output: Hex;
  /** Inner frames and logs in their order, also those that a failure has undone. */
  readonly children: readonly (Frame | Log)[];
}

/** An instruction, and what it saw before it ran. */
export interface Step {
  readonly pc: number;
  readonly name: string;
  readonly gas: number;
  /** Includes the gas that a call passes on, but not the gas that a creation passes on. */
  readonly gasCost: number;
  /** From 1. */
  readonly depth: number;
  readonly stack: readonly bigint[];
  readonly memory: Hex;
  readonly returnData: Hex;
  /** Why the instruction could not start; otherwise empty. */
  readonly error: string;
  /** After the instruction, without the refunds for authorizations. */
  readonly refund: number;
  /** The slot that the instruction has read or written. */
  readonly stored: { readonly address: Hex; readonly slot: Hex; readonly value: Hex } | null;
}

export interface Touched {
  readonly address: Hex;
  /** Whether the transaction has created the account, and the account has then run SELFDESTRUCT. */
  readonly isDestroyed: boolean;
  readonly slots: readonly Hex[];
  /** Null unless accounts are recorded. */
  readonly before: Snapshot | null;
  readonly after: Snapshot | null;
}

export interface Snapshot {
  readonly exists: boolean;
  readonly nonce: number;
  readonly balance: bigint;
  readonly codeHash: Hex;
  readonly code: Hex;
  /** In the order of `slots`. */
  readonly values: readonly Hex[];
}

export interface FirstAccount {
  readonly address: Hex;
  readonly balance: bigint;
  readonly nonce?: number;
  readonly code?: Bytes;
  readonly storage?: readonly (readonly [slot: Hex, value: bigint])[];
}

/** Addresses and hashes are in lower case. Every method throws what the reader throws, and if the reader lacks a node. */
export interface Engine {
  /** The first state: these accounts, and the contracts of systemContracts.ts. */
  genesis(
    accounts: readonly FirstAccount[],
    moreContracts?: readonly { readonly address: Hex; readonly nonce: number; readonly code: Hex }[],
  ): Pick<Execution, "stateRoot" | "changes">;
  /**
   * Null for bytes that are no canonical, validly signed transaction of an accepted type. The k256 crate recovers the sender.
   * Specialized arithmetic would be faster, but this code decides who has paid, and others review the crate too.
   */
  recover(raw: Bytes): SignedTransaction | null;
  /**
   * Runs the fork's system calls, the transactions and the withdrawals. Skips a transaction whose gas exceeds the block's limit.
   * Never skips a deposit (B3), which gets at most the block's gas.
   */
  execute(
    state: State,
    block: BlockContext,
    transactions: readonly SignedTransaction[],
    withdrawals?: readonly Withdrawal[],
    metering?: Metering,
  ): Execution;
  /** Changes nothing, and does not check the nonce. */
  call(state: State, block: BlockContext, call: Call): CallResult;
  /** Runs transactions and calls outside of any block, and records what they do. Throws what `watch` throws. */
  rehearse(state: State, block: BlockContext, rehearsal: Rehearsal): Rehearsed;
  /** The root of the trie that holds these encodings by index, as for the transactions or the receipts of a block. */
  listRoot(items: readonly (Bytes | Hex)[]): Hex;
  /** An account that does not exist has the empty values. */
  account(state: State, address: Hex): Account;
  code(state: State, address: Hex): Hex;
  /** `slot` and the result have 32 bytes. */
  storage(state: State, address: Hex, slot: Hex): Hex;
  /** The trie nodes of EIP-1186, from the root down. */
  proof(state: State, address: Hex, slots: readonly Hex[]): { readonly account: Hex[]; readonly storage: Hex[][] };
}

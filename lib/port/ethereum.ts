/** What a page and the worker of its Ethereum node tell each other, and the provider that the page builds on that. */
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Params } from "@/lib/protocol/chain/params";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import type { Submission } from "./port";

export interface EthereumHead {
  readonly number: number;
  readonly hash: `0x${string}`;
  readonly stateRoot: `0x${string}`;
  /** The height of the table's block from which this block is derived. */
  readonly tableHeight: number;
}

export interface EthereumGenesis {
  readonly networkId: string;
  readonly genesisTimeMs: number;
  readonly params: EvmParams;
  /** The table's parameters; present only if they have `sealedMax` (E10). */
  readonly sealing?: Params;
}

/** `stored` continues a stored chain. `fresh` deletes the store first. `memory` deletes the store and uses none. */
export type StoreMode = "stored" | "fresh" | "memory";

export type WholeBlock = StoredBlock & {
  readonly body: NonNullable<StoredBlock["body"]>;
  /** The set that decided the block; present if the block has an envelope. */
  readonly set?: Pick<ChainConfig, "networkId" | "setHash" | "validators">;
};

/** Page → worker. A response has its request's `id`. */
export type ToEthereum =
  /** The first message. The page sends no other before `opened`. `slot` is the store that this tab had before. */
  | { readonly type: "open"; readonly genesis: EthereumGenesis; readonly mode: StoreMode; readonly slot: number | null }
  | { readonly type: "append"; readonly blocks: readonly WholeBlock[]; readonly tableTip: number }
  /** Unless `isCurrent`, the worker gives no response that could be out of date. */
  | { readonly type: "request"; readonly id: number; readonly text: string; readonly isCurrent: boolean }
  | { readonly type: "getHeads"; readonly id: number; readonly numbers: readonly number[] }
  | { readonly type: "submitted"; readonly id: number; readonly reasons: readonly (string | null)[] }
  | { readonly type: "receipt"; readonly id: number; readonly receipt: unknown };

/** Worker → page. */
export type FromEthereum =
  /** `slot` is null if the chain is in memory. */
  | { readonly type: "opened"; readonly slot: number | null }
  /** Sent after `opened` and after each `append`: the worker can take the blocks after `tableHeight`. */
  | { readonly type: "appended"; readonly tableHeight: number; readonly head: EthereumHead }
  | { readonly type: "response"; readonly id: number; readonly text: string }
  | { readonly type: "notification"; readonly text: string }
  /** Omits the blocks that the chain does not have. */
  | { readonly type: "heads"; readonly id: number; readonly heads: readonly EthereumHead[] }
  | { readonly type: "submit"; readonly id: number; readonly txs: readonly Submission[] }
  | { readonly type: "getReceipt"; readonly id: number; readonly tableId: string }
  /** The worker cannot continue. */
  | ({ readonly type: "failed" } & EthereumFault);

export interface EthereumFault {
  /** `load`: code could not be fetched. `store`: the store is damaged, or the disk is full. */
  readonly cause: "load" | "store" | "crash";
  readonly detail: string;
}

/** The name of a store's folder in the origin private file system, and of the Web Lock that its user holds. */
export const storeName = (networkId: string, slot: number): string => `ethereum-${networkId}-${slot}`;

/** Undefined if the name is not that of a store. */
export const networkOfStore = (name: string): string | undefined => /^ethereum-([0-9a-f]{64})-\d+$/.exec(name)?.[1];

/** EIP-1193. A failed request rejects with an error that has a numeric `code`, and `data` if the node gave any. */
export interface EthereumProvider {
  request(args: { readonly method: string; readonly params?: unknown }): Promise<unknown>;
  on<T extends keyof ProviderEvents>(event: T, listener: (value: ProviderEvents[T]) => void): EthereumProvider;
  removeListener<T extends keyof ProviderEvents>(
    event: T,
    listener: (value: ProviderEvents[T]) => void,
  ): EthereumProvider;
}

export interface ProviderEvents {
  readonly connect: { readonly chainId: string };
  readonly disconnect: Error & { readonly code: number };
  readonly chainChanged: string;
  readonly accountsChanged: readonly string[];
  /** A notification of `eth_subscribe`. */
  readonly message: {
    readonly type: "eth_subscription";
    readonly data: { readonly subscription: string; readonly result: unknown };
  };
}

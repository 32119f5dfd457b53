/** What a tab adds to the messages of extras/ethereum/host, and the names of its stores. The page imports only this file. */
import type { Change, EvmGenesis } from "@/extras/ethereum/chain/types";
import type { FromWorker, ToWorker } from "@/extras/ethereum/host/messages";

/**
 * What a worker does with the tab's store. No mode discards the pool.
 * - `stored` continues the stored chain.
 * - `fresh` deletes the stored chain, and executes it again into the store.
 * - `pool` deletes the stored chain, executes it again in memory, and stores only the pool.
 * - `memory` deletes the store, and uses none.
 * - `beside` uses no store, and leaves it as it is.
 */
export type StoreMode = "stored" | "fresh" | "pool" | "memory" | "beside";

export const storesChain = (mode: StoreMode): boolean => mode === "stored" || mode === "fresh";

export type ToEthereum =
  | ToWorker
  /** The response to `pool`. */
  | { readonly type: "poolKept" }
  /** The first message. Before `started`, only `poolKept` follows. `slot` is the store that this tab had before. */
  | {
      readonly type: "open";
      readonly genesis: EvmGenesis;
      readonly mode: StoreMode;
      readonly slot: number | null;
      readonly history: "recent" | "all";
      /** For the mode `beside`: the pool that the page has kept for an earlier worker. */
      readonly pool: readonly Change[];
    };

export type FromEthereum =
  | FromWorker
  /** The first message. `slot` is null if the worker has taken no store. */
  | { readonly type: "opened"; readonly slot: number | null }
  /** Changes of a pool that is in no store. The page keeps that pool for its next worker. */
  | { readonly type: "pool"; readonly changes: readonly Change[] }
  /** The worker cannot continue. */
  | ({ readonly type: "failed" } & EthereumError);

export interface EthereumError {
  /** `load`: code could not be fetched. `damage`: the store is damaged. `store`: the disk is full or has failed. */
  readonly cause: "load" | "damage" | "store" | "crash";
  readonly detail: string;
}

/** The name of a store's folder in the origin private file system, and of the Web Lock that its user holds. */
export const storeName = (networkId: string, slot: number): string => `ethereum-${networkId}-${slot}`;

/** Undefined if the name is not that of a store. */
export const networkOfStore = (name: string): string | undefined => /^ethereum-([0-9a-f]{64})-\d+$/.exec(name)?.[1];

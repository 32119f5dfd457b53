/** What a tab adds to the messages of extras/ethereum/host, and the names of its stores. The page imports only this file. */
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import type { FromWorker, ToWorker } from "@/extras/ethereum/host/messages";

/**
 * `stored` continues a stored chain. `fresh` deletes the store first. `memory` deletes the store and uses none. `beside`
 * uses none, and leaves the store as it is.
 */
export type StoreMode = "stored" | "fresh" | "memory" | "beside";

export type ToEthereum =
  | ToWorker
  /** The first message. The page sends no other before `started`. `slot` is the store that this tab had before. */
  | {
      readonly type: "open";
      readonly genesis: EvmGenesis;
      readonly mode: StoreMode;
      readonly slot: number | null;
      readonly history: "recent" | "all";
    };

export type FromEthereum =
  | FromWorker
  /** The first message. `slot` is null if the chain is in memory. */
  | { readonly type: "opened"; readonly slot: number | null }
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

/** A tab's full node of the table's Ethereum chain, as components see it. This file has only types. */

import type { StoreApi } from "zustand/vanilla";
import type { PageBridge } from "@/extras/bridge/page/pageBridge";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import type { EthereumHead } from "@/extras/ethereum/host/messages";
import type { EthereumProvider } from "@/lib/validator/port/ethereum";
import type { AccountChoice } from "./wallet/keyring";
import type { Wallet } from "./wallet/wallet";

type Hex = `0x${string}`;

export interface EthereumNode {
  readonly store: StoreApi<EthereumState>;
  /** EIP-1193, answered by this tab's own chain. Requests wait until the node has caught up with the tab. */
  readonly provider: EthereumProvider;
  /** The page's account, which also signs for `provider`. */
  readonly wallet: Wallet;
  /** Makes another account the page's. The tab then publishes a node with another `wallet` and `bridge`. */
  chooseAccount(choice: AccountChoice): Promise<void>;
  /** Only on a table that settles on a Layer 1. */
  readonly bridge?: PageBridge | undefined;
  /** Executes the chain again from block 1. Resolves to false, and changes nothing, if the validator lacks old blocks. */
  loadHistory(): Promise<boolean>;
}

export interface Signer {
  /** The result of `eth_accounts` and `eth_requestAccounts`. */
  readonly accounts: readonly Hex[];
  /** The methods that the signer answers instead of the node, such as `eth_sendTransaction`. */
  readonly methods: Readonly<Record<string, (params: unknown) => Promise<unknown>>>;
}

export type Certified = Pick<NonNullable<ExecutorStatus["certified"]>, "blockNumber" | "stateRoot" | "signers">;

export interface EthereumState extends Pick<ExecutorStatus, "snapshot" | "firstBlock" | "divergedAt" | "settledFrom"> {
  readonly status: "starting" | "syncing" | "live" | "failed";
  /** Why the node has failed or waits, as a sentence for the page. */
  readonly detail: string | null;
  /** False if the chain is in memory, and so is lost in a reload. */
  readonly durable: boolean;
  readonly chainId: number;
  /** False under the first rules. Such a table's tabs compare their state roots instead. */
  readonly hasCertificates: boolean;
  readonly head: EthereumHead | null;
  /** Whether the tab knows that the bridge's portal is frozen. */
  readonly hasEnded: boolean;
  /** The block of the frozen portal's last output, once the tab has read it. Later blocks are undone. */
  readonly endedAt?: number;
  readonly certified: Certified | null;
  /** The signing keys of the seats that vote for another state than this tab has. */
  readonly differing: readonly string[];
  /** What the other tabs report, compared with this tab's own block of the same number. Empty with certificates. */
  readonly peers: readonly EthereumPeer[];
}

export interface EthereumPeer {
  readonly session: string;
  readonly name: string;
  readonly seat: number | null;
  readonly number: number;
  readonly stateRoot: Hex;
  /** `ahead`: this tab has not executed that block yet. */
  readonly verdict: "equal" | "different" | "ahead";
}

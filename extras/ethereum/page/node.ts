/** A tab's full node of the table's Ethereum chain, as components see it. This file has only types. */

import type { StoreApi } from "zustand/vanilla";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import type { Agent, AgentChain } from "@/extras/ethereum/host/agent";
import type { EthereumHead } from "@/extras/ethereum/host/messages";
import type { ExtraViewId } from "@/lib/page/state/chain/tableAddress";
import type { EthereumProvider } from "@/lib/validator/port/ethereum";
import type { AccountChoice, Keyring } from "./wallet/keyring";
import type { Wallet, WalletDeps } from "./wallet/wallet";

type Hex = `0x${string}`;

export interface EthereumNode {
  readonly store: StoreApi<EthereumState>;
  /** EIP-1193, answered by this tab's own chain. Requests wait until the node has caught up with the tab. */
  readonly provider: EthereumProvider;
  /** The page's account, which also signs for `provider`. */
  readonly wallet: Wallet;
  /** Makes another account the page's. The tab then publishes a node with another `wallet`. */
  chooseAccount(choice: AccountChoice): Promise<void>;
  /** The view in which the user deposits and escapes. Only on a table that settles on a Layer 1. */
  readonly bridgeView?: ExtraViewId | undefined;
  /** Executes the chain again from block 1. Resolves to false, and changes nothing, if the validator lacks old blocks. */
  loadHistory(): Promise<boolean>;
}

/** What the page's entry point gives to the node. */
export interface NodeHost {
  /** Starts a worker that calls `runWorker` (browser/worker.ts). */
  spawn(): Worker;
  /** Loaded together with the node's code. After a failure, both are loaded again. */
  loadExtension?(genesis: EvmGenesis): Promise<NodeExtension>;
}

/** What a bridge adds to a tab's node. */
export interface NodeExtension extends Pick<WalletDeps, "whyRefused"> {
  readonly view?: ExtraViewId;
  /** Starts the agent of the page's seats, for each run of the worker. */
  readonly openAgent?: ((chain: AgentChain) => Agent) | undefined;
  /** Called for each account that the page uses. @returns the function that closes what it has opened */
  openAccount?(account: NodeAccount): () => void;
}

export interface NodeAccount extends Pick<WalletDeps, "provider" | "firstBlock" | "head" | "after"> {
  readonly store: StoreApi<EthereumState>;
  readonly wallet: Wallet;
  readonly keyring: Keyring;
  hasEnded(): boolean;
  /** A stopped table reports no freeze, so the bridge does. @param endedAt the L2 block of the last output, if it is known */
  onFrozen(endedAt?: number): void;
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

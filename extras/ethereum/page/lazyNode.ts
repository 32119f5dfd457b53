/** Loads the Ethereum node when the genesis turns out to have `evm`. Pages of other tables load only this file of the node. */
import { createStore, type StoreApi } from "zustand/vanilla";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import { NodeError } from "@/lib/client/nodeError";
import { pageTimers } from "@/lib/page/state/browser/timers";
import type { OpeningTab } from "@/lib/page/state/extension";
import type { EthereumProvider } from "@/lib/validator/port/ethereum";
import type { EthereumNode, NodeHost } from "./node";

export interface LazyNode {
  readonly store: StoreApi<EthereumNode | null>;
  /** Waits for the genesis. @throws NodeError `no-ethereum` */
  provider(): Promise<EthereumProvider>;
  /** Whether the portal is frozen. Waits for a node that is loading, as its provider does, and is false if that fails. */
  hasEnded(): Promise<boolean>;
  close(): void;
}

const RELOAD_MS = 5_000;

export function watchForEthereum(tab: OpeningTab, host: NodeHost): LazyNode {
  const { session } = tab;
  const store = createStore<EthereumNode | null>(() => null);
  let isClosed = false;
  /** Ends whatever is running: the wait for the genesis, the pause before another attempt, or the node. */
  let stop = (): void => {};

  async function load(genesis: EvmGenesis | null): Promise<EthereumNode | string> {
    if (genesis === null) return "this table has no Ethereum chain";
    const modules = await Promise.all([import("./pageNode"), host.loadExtension?.(genesis)]).catch(() => null);
    if (isClosed) return "this tab has left the table";
    if (modules === null) {
      stop = pageTimers.after(RELOAD_MS, () => {
        loading = load(genesis);
      });
      return "the page could not load the Ethereum node, and will try again";
    }
    const publish = (changed: EthereumNode) => store.setState(changed, true);
    const node = await modules[0].openPageNode(tab, host, genesis, modules[1] ?? {}, publish);
    if (isClosed) {
      node.close();
      return "this tab has left the table";
    }
    stop = node.close;
    publish(node);
    return node;
  }

  let loading = new Promise<EvmGenesis | null>((resolve) => {
    stop = session.store.subscribe(({ record, networkId }) => {
      if (record === null || networkId === null) return;
      stop();
      const { genesisTimeMs, params, validators } = record.genesis;
      const signingKeys = validators.map(({ signingKey }) => signingKey);
      resolve(params.evm === undefined ? null : { networkId, genesisTimeMs, params: params.evm, signingKeys });
    });
  }).then(load);

  async function provider(): Promise<EthereumProvider> {
    const node = await loading;
    if (typeof node === "string") throw new NodeError("no-ethereum", node);
    return node.provider;
  }

  /** Callers share one request, so that they continue in the order of their calls. */
  let asking: Promise<boolean> | null = null;
  async function ask(): Promise<boolean> {
    const bridge = await provider()
      .then((it) => it.request({ method: "roundtable_getBridge" }))
      .catch(() => null);
    asking = null;
    return Object(bridge).isFrozen === true;
  }

  return {
    store,
    provider,
    hasEnded() {
      const state = store.getState()?.store.getState();
      if (state?.status !== "live" && !state?.hasEnded) asking ??= ask();
      return asking ?? Promise.resolve(state?.hasEnded === true);
    },
    close() {
      isClosed = true;
      stop();
    },
  };
}

/** Keeps a tab's Ethereum worker running, publishes its state, and holds requests back until the chain is up to date. */
import { createStore, type StoreApi } from "zustand/vanilla";
import type { EthereumFault } from "@/lib/evm/browser/messages";
import { chainIdOf } from "@/lib/evm/chain/chainId";
import type { EvmGenesis } from "@/lib/evm/chain/types";
import type { Timers } from "@/lib/page/state/browser/timers";
import type { TabMemory } from "@/lib/validator/session/platform";
import type { EthereumNode, EthereumState } from "./node";
import { createProvider, PROVIDER_CODES, type Provider, ProviderError } from "./provider";
import { FIRST_START, type Recovery, recoveryAfter } from "./recovery";
import { LEFT, type Progress } from "./validatorSource";
import { type EthereumWorker, type RunDeps, startRun, type WorkerRun } from "./workerRun";

export interface FullNodeDeps extends Pick<RunDeps, "session">, Timers {
  readonly genesis: EvmGenesis;
  /** Remembers the tab's store across a reload. */
  readonly memory: TabMemory | null;
  spawn(): EthereumWorker;
}

export interface FullNode
  extends Omit<EthereumNode, "wallet">,
    Pick<WorkerRun, "headsAt" | "close">,
    Pick<Provider, "setSigner"> {}

interface Running {
  readonly deps: FullNodeDeps;
  readonly store: StoreApi<EthereumState>;
  readonly front: Provider;
  run: WorkerRun | null;
  /** False while the chain is behind, because its nonces and balances are then out of date. */
  isServing: boolean;
  slot: number | null;
  recovery: Recovery;
  /** Cancels the restart, or the timer that declares the run healthy. */
  cancel(): void;
  /** True once the validator has found the disk full. The chain then stays in memory until the page is reloaded. */
  hasYieldedDisk: boolean;
}

/** The whole page is one connection. */
const SOCKET = 0;
/** A request waits this long for a node that is starting. */
const START_MS = 30_000;
/** A fault this long after the node has caught up is not counted as a repetition of the one before. */
const HEALTHY_MS = 60_000;

export function openFullNode(deps: FullNodeDeps): FullNode {
  const chainId = chainIdOf(deps.genesis.networkId, deps.genesis.params);
  const store = createStore<EthereumState>(() => ({ ...STARTING, durable: true, chainId, head: null, peers: [] }));
  const front = createProvider(chainId, (text, method) => send(node, text, method));
  const slot = rememberedSlot(deps);
  const node: Running = {
    deps,
    store,
    front,
    run: null,
    isServing: false,
    slot,
    recovery: FIRST_START,
    cancel() {},
    hasYieldedDisk: isDiskFull(deps),
  };
  start(node);
  const stopWatching = deps.session.store.subscribe(() => {
    if (!node.hasYieldedDisk && isDiskFull(deps)) yieldDisk(node);
  });
  return {
    store,
    provider: front.provider,
    setSigner: front.setSigner,
    headsAt: async (numbers) => node.run?.headsAt(numbers) ?? null,
    close() {
      stopWatching();
      stop(node, { status: "failed", detail: "This tab has closed the table." });
    },
  };
}

const STARTING: Progress = { status: "starting", detail: null };

/** The validator refuses transactions (P22), or has stopped until there is room. */
function isDiskFull({ session }: FullNodeDeps): boolean {
  const { view, trouble } = session.store.getState();
  return view.storageFull || trouble?.code === "disk-full";
}

/** Deletes the store and executes the chain again in memory: the validator's votes cannot be derived, but the chain can. */
function yieldDisk(node: Running): void {
  node.hasYieldedDisk = true;
  if (!node.store.getState().durable) return;
  stop(node, { status: "starting", detail: "The disk is full, so the tab is moving its Ethereum chain to memory." });
  start(node);
}

function start(node: Running): void {
  const { deps, store, front, slot, recovery } = node;
  node.run = startRun(
    deps.spawn(),
    { type: "open", genesis: deps.genesis, mode: node.hasYieldedDisk ? "memory" : recovery.mode, slot },
    {
      session: deps.session,
      genesis: deps.genesis,
      onOpened(opened) {
        if (opened !== null) rememberSlot(node, opened);
        store.setState({ durable: opened !== null });
      },
      onHead(head) {
        if (head.hash !== store.getState().head?.hash) store.setState({ head });
      },
      onProgress: (progress) => onProgress(node, progress),
      notify: front.notify,
      onFault: (fault) => onFault(node, fault),
    },
  );
}

function onProgress(node: Running, fed: Progress): void {
  const waiting = fed.status === "live" && node.run?.waiting();
  const progress: Progress = waiting ? { status: "syncing", detail: `This tab waits, because ${waiting}.` } : fed;
  const { status, detail } = node.store.getState();
  // A tab that has left its table still answers from the blocks that it has.
  if (progress.status === "syncing" && progress !== LEFT) node.isServing = false;
  if (progress.status === "live" && !node.isServing) {
    node.isServing = true;
    node.cancel();
    node.cancel = node.deps.after(HEALTHY_MS, () => {
      node.recovery = FIRST_START;
    });
  }
  if (progress.status !== status || progress.detail !== detail) node.store.setState(progress);
  if (progress.status !== "syncing") node.front.setDisconnected(progress.detail);
}

function onFault(node: Running, fault: EthereumFault): void {
  const recovery = recoveryAfter(node.recovery, fault);
  const what = `The Ethereum node ${fault.cause === "load" ? "could not be loaded" : "has stopped"} (${fault.detail}).`;
  if (recovery === null) return stop(node, { status: "failed", detail: `${what} Reload the page to try again.` });
  stop(node, { status: "starting", detail: `${what} The tab is restarting it.` });
  node.recovery = recovery;
  node.cancel = node.deps.after(recovery.delayMs, () => start(node));
}

function stop(node: Running, progress: Progress & { readonly detail: string }): void {
  node.cancel();
  node.run?.close();
  node.run = null;
  node.isServing = false;
  node.store.setState(progress);
  node.front.setDisconnected(progress.detail);
}

async function send(node: Running, text: string, method: string): Promise<string> {
  const isReady = (): boolean => node.isServing || (method === "eth_syncing" && typeof node.run?.height() === "number");
  const hasFailed = (): boolean => node.store.getState().status === "failed";
  if (!isReady() && !hasFailed()) await until(node, () => isReady() || hasFailed());
  if (!isReady() && !hasFailed())
    throw new ProviderError(
      PROVIDER_CODES.unavailable,
      "the Ethereum node is starting or catching up; try again later",
    );
  const response = hasFailed() ? null : await node.run?.request(text, SOCKET, node.isServing);
  if (typeof response === "string") return response;
  throw new ProviderError(
    PROVIDER_CODES.disconnected,
    node.store.getState().detail ?? "The Ethereum node has stopped.",
  );
}

/** Resolves when the condition holds after a change of the state, or after {@link START_MS}. */
const until = ({ store, deps }: Running, isMet: () => boolean): Promise<void> =>
  new Promise((resolve) => {
    const end = (): void => {
      unsubscribe();
      cancel();
      resolve();
    };
    const unsubscribe = store.subscribe(() => (isMet() ? end() : undefined));
    const cancel = deps.after(START_MS, end);
  });

const slotKey = ({ genesis }: FullNodeDeps): string => `roundtable/ethereum-store/${genesis.networkId}`;

function rememberedSlot(deps: FullNodeDeps): number | null {
  const text = deps.memory?.getItem(slotKey(deps)) ?? "";
  return /^\d{1,2}$/.test(text) ? Number(text) : null;
}

function rememberSlot(node: Running, slot: number): void {
  node.slot = slot;
  try {
    node.deps.memory?.setItem(slotKey(node.deps), String(slot));
  } catch {
    // The session storage is full. After a reload the tab takes the first free store.
  }
}

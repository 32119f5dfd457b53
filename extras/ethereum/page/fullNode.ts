/** Keeps a tab's Ethereum worker running, publishes its state, and holds requests back until the chain is up to date. */

import { createStore, type StoreApi } from "zustand/vanilla";
import { type EthereumError, type StoreMode, storesChain } from "@/extras/ethereum/browser/messages";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import type { Change, EvmGenesis } from "@/extras/ethereum/chain/types";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import { createRestartLoop, type RestartLoop } from "@/extras/ethereum/host/restartLoop";
import { toHex } from "@/lib/base/bytes";
import type { Timers } from "@/lib/page/state/browser/timers";
import { shared } from "@/lib/page/state/display/sharing";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import { paramsIn } from "@/lib/validator/session/state";
import type { EthereumNode, EthereumState } from "./node";
import { type PageValidator, type PageValidators, watchValidators } from "./pageValidators";
import { createProvider, type Provider } from "./provider";
import { PROVIDER_CODES, ProviderError } from "./providerError";
import { hasAllBlocks, RECOVERY, type Recovery, WITHOUT_DELETING } from "./recovery";
import { steadyCertificate } from "./steadyCertificate";
import { createStoreMemory, type StoreMemories } from "./storeMemory";
import { LEFT, type Progress } from "./validatorSource";
import { type EthereumWorker, type RunDeps, startRun, type WorkerRun } from "./workerRun";

export interface FullNodeDeps extends Pick<RunDeps, "session" | "openAgent">, Timers, StoreMemories {
  readonly genesis: EvmGenesis;
  /** The tab's own validator first. */
  validators(): readonly PageValidator[];
  spawn(): EthereumWorker;
}

export interface FullNode
  extends Omit<EthereumNode, "wallet" | "chooseAccount">,
    Pick<WorkerRun, "headsAt" | "close">,
    Pick<Provider, "setSigner"> {}

interface Running {
  readonly deps: FullNodeDeps;
  readonly store: StoreApi<EthereumState>;
  readonly front: Provider;
  readonly validators: PageValidators;
  readonly slots: ReturnType<typeof createStoreMemory>;
  readonly showCertified: ReturnType<typeof steadyCertificate>;
  run: WorkerRun | null;
  /** How far the worker has come with the validator's blocks. */
  fed: Progress;
  history: "recent" | "all";
  /** The number of open decisions about deleting the store. The validators do not prune meanwhile. */
  deciding: number;
  /** False while the chain is behind, because its nonces and balances are then out of date. */
  isServing: boolean;
  slot: number | null;
  /** The rows of the pool, by their keys, while they are in no store. */
  readonly pool: Map<string, Change>;
  readonly restarts: RestartLoop<Recovery, EthereumError>;
  hasSeenFullDisk: boolean;
  /** True once the store has made room for the validator. The chain then stays in memory until the page is reloaded. */
  hasYieldedDisk: boolean;
  isClosed: boolean;
}

/** The whole page is one connection. */
const SOCKET = 0;
/** A request waits this long for a node that is starting. */
const START_MS = 30_000;

const STARTING: Progress = { status: "starting", detail: null };

export const startingState = (chainId: number): EthereumState => ({
  ...STARTING,
  durable: true,
  chainId,
  hasCertificates: false,
  head: null,
  hasEnded: false,
  peers: [],
  certified: null,
  differing: [],
  divergedAt: null,
  snapshot: null,
  firstBlock: 0,
});

export function openFullNode(deps: FullNodeDeps): FullNode {
  const { session, genesis } = deps;
  const chainId = chainIdOf(genesis.networkId, genesis.params);
  const store = createStore(() => startingState(chainId));
  const front = createProvider(chainId, (text, method) => send(node, text, method));
  const slots = createStoreMemory(deps, genesis.networkId);
  const node: Running = {
    deps,
    store,
    front,
    validators: watchValidators(session, deps.validators),
    slots,
    showCertified: steadyCertificate(deps.after, (certified) => show(node, { certified })),
    run: null,
    fed: STARTING,
    history: "recent",
    deciding: 0,
    isServing: false,
    slot: slots.read(session.store.getState()),
    pool: new Map(),
    restarts: createRestartLoop({ policy: RECOVERY, after: deps.after, restart: (plan) => restart(node, plan) }),
    hasSeenFullDisk: false,
    hasYieldedDisk: false,
    isClosed: false,
  };
  function watchSession(): void {
    const hasCertificates = hasStateCertificates(paramsIn(session.store.getState())?.evm ?? genesis.params);
    if (hasCertificates !== store.getState().hasCertificates) store.setState({ hasCertificates });
    if (node.slot !== null) slots.write(session.store.getState(), node.slot);
    if (!node.hasSeenFullDisk && isDiskFull(deps)) yieldDisk(node);
  }
  start(node, "stored");
  watchSession();
  const stopWatching = session.store.subscribe(watchSession);
  return {
    store,
    provider: front.provider,
    setSigner: front.setSigner,
    headsAt: async (numbers) => node.run?.headsAt(numbers) ?? null,
    loadHistory: () => loadHistory(node),
    close() {
      node.isClosed = true;
      stopWatching();
      node.validators.close();
      stop(node, { status: "failed", detail: "This tab has closed the table." });
    },
  };
}

/** Keeps the identity of unchanged parts, and tells no listener if nothing has changed. */
const show = ({ store }: Running, changes: Partial<EthereumState>): void =>
  store.setState((state) => shared(state, { ...state, ...changes }), true);

/** E19. A chain in memory must be rebuilt after a reload, perhaps without a peer, so its validators keep every block. */
function report({ validators, store, run, deciding }: Running): void {
  const { durable } = store.getState();
  const { keepFrom = 0, isReady = false, settledFrom } = run?.status() ?? {};
  validators.report({ keepFrom: durable && deciding === 0 ? keepFrom : 0, isReady, settledFrom });
}

/** Tells `act` whether the validator's blocks can replace the store. If they cannot, the store may be the only copy. */
async function decideOnStore(node: Running, act: (mayDelete: boolean) => void): Promise<boolean> {
  node.deciding++;
  report(node);
  const { session, genesis } = node.deps;
  // A validator that has not started yet may have pruned after an amendment.
  const neverPrunes = session.store.getState().view.table !== null && !node.store.getState().hasCertificates;
  // E21: the blocks of a table that has taken a chain over do not give its first state.
  const mayDelete = neverPrunes || (genesis.params.carriedFrom === undefined && (await hasAllBlocks(session)));
  if (!node.isClosed) act(mayDelete);
  node.deciding--;
  report(node);
  return mayDelete;
}

/** The validator refuses transactions (P22), or has stopped until there is room. */
function isDiskFull({ session }: FullNodeDeps): boolean {
  const { view, trouble } = session.store.getState();
  return view.storageFull || trouble?.code === "disk-full";
}

/** Deletes the stored chain and rebuilds it in memory: the validator's votes cannot be derived, but the chain can. */
function yieldDisk(node: Running): void {
  node.hasSeenFullDisk = true;
  void decideOnStore(node, (mayDelete) => {
    node.hasYieldedDisk = mayDelete;
    if (!mayDelete || !node.store.getState().durable) return;
    stop(node, { status: "starting", detail: "The disk is full, so the tab is moving its Ethereum chain to memory." });
    start(node, "pool");
  });
}

const loadHistory = (node: Running): Promise<boolean> =>
  decideOnStore(node, (mayDelete) => {
    if (!mayDelete) return;
    node.history = "all";
    stop(node, { status: "starting", detail: "The tab is executing the chain from block 1." });
    if (node.hasYieldedDisk) start(node, "pool");
    else start(node, node.store.getState().durable ? "fresh" : "beside");
  });

function restart(node: Running, { mode, isDamaged }: Recovery): void {
  if (node.hasYieldedDisk) return start(node, mode === "memory" ? mode : "pool");
  if (mode === "stored" || isDamaged) return start(node, mode);
  void decideOnStore(node, (mayDelete) => {
    // Another decision may have started the worker meanwhile.
    if (node.run === null) start(node, mayDelete ? mode : WITHOUT_DELETING[mode]);
  });
}

function start(node: Running, wanted: StoreMode): void {
  const { deps, front, slot, history, validators } = node;
  const { session, genesis } = deps;
  const pool = [...node.pool.values()];
  // A store has a pool of its own, so a pool that the page keeps stays in memory.
  const mode = pool.length > 0 ? "beside" : wanted;
  node.fed = STARTING;
  node.run = startRun(
    deps.spawn(),
    { type: "open", genesis, mode, slot, history, pool },
    {
      session,
      genesis,
      validators,
      openAgent: deps.openAgent,
      onOpened(opened) {
        node.slot = opened ?? node.slot;
        if (opened !== null) node.slots.write(session.store.getState(), opened);
        show(node, { durable: opened !== null && storesChain(mode) });
      },
      onPool(changes) {
        for (const change of changes)
          if (change[2] === null) node.pool.delete(toHex(change[1]));
          else node.pool.set(toHex(change[1]), change);
      },
      onHead(head) {
        if (head.hash !== node.store.getState().head?.hash) show(node, { head });
      },
      onProgress: (progress) => onProgress(node, progress),
      onStatus: (status) => onStatus(node, status),
      onClosed() {
        onProgress(node, { status: "syncing", detail: null });
        show(node, { head: null });
        front.setDisconnected("The tab is replacing its Ethereum chain with a snapshot.");
      },
      notify: front.notify,
      onError: (error) => onError(node, error),
    },
  );
  validators.attachTo(node.run);
}

function onStatus(node: Running, status: ExecutorStatus): void {
  const { snapshot, firstBlock, divergedAt, differing, certified, bridge } = status;
  show(node, {
    ...(bridge && { settledFrom: bridge.settledFrom }),
    ...(status.hasEnded && { hasEnded: true }),
    snapshot,
    firstBlock,
    divergedAt: divergedAt ?? node.store.getState().divergedAt,
    differing: differing.map(({ signingKey }) => signingKey),
  });
  node.showCertified(
    certified && {
      blockNumber: certified.blockNumber,
      stateRoot: certified.stateRoot,
      signers: certified.signers.toSorted(),
    },
  );
  onProgress(node, node.fed);
  report(node);
}

/** The worker's reason for having no chain takes precedence over the progress of its blocks. */
function progressOf(fed: Progress, status: ExecutorStatus | null | undefined): Progress {
  if (!status?.waiting || fed.status === "failed") return fed;
  if (!status.hasGivenUp) return { status: "syncing", detail: `This tab waits, because ${status.waiting}.` };
  return {
    status: "failed",
    detail: `This tab cannot run the Ethereum chain, because ${status.waiting}. The tab still follows the table, but signs no states. Use a gateway or a headless validator for this chain.`,
  };
}

function onProgress(node: Running, fed: Progress): void {
  node.fed = fed;
  const progress = progressOf(fed, node.run?.status());
  if (progress === STARTING) return;
  const { status, detail } = node.store.getState();
  // A tab that has left its table still answers from the blocks that it has.
  if (progress.status === "syncing" && progress !== LEFT) node.isServing = false;
  if (progress.status === "live" && !node.isServing) {
    node.isServing = true;
    node.restarts.running();
  }
  if (progress.status !== status || progress.detail !== detail) node.store.setState(progress);
  if (progress.status !== "syncing") node.front.setDisconnected(progress.detail);
}

function onError(node: Running, error: EthereumError): void {
  const what = `The Ethereum node ${error.cause === "load" ? "could not be loaded" : "has stopped"} (${error.detail}).`;
  if (node.restarts.failed(error) === null)
    endRun(node, { status: "failed", detail: `${what} Reload the page to try again.` });
  else endRun(node, { status: "starting", detail: `${what} The tab is restarting it.` });
}

function stop(node: Running, progress: Progress & { readonly detail: string }): void {
  node.restarts.cancel();
  endRun(node, progress);
}

function endRun(node: Running, progress: Progress & { readonly detail: string }): void {
  node.run?.close();
  node.run = null;
  node.validators.attachTo(null);
  node.isServing = false;
  show(node, { ...progress, snapshot: null });
  report(node);
  node.front.setDisconnected(progress.detail);
}

async function send(node: Running, text: string, method: string): Promise<string> {
  const isReady = (): boolean =>
    node.isServing ||
    (method === "eth_syncing" && (node.run?.height() ?? node.run?.status()?.waiting ?? null) !== null);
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

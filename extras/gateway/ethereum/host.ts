/**
 * Keeps the EVM worker of one table running. The worker starts with the table's observer or with the first request, and
 * is restarted after a failure. Without an observer and without clients it ends, so that idle tables hold no thread.
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import { createRestartLoop, KEEP_TRYING, type RestartLoop, type RestartPlan } from "@/extras/ethereum/host/restartLoop";
import { catchingUp, needsNewestBlock } from "@/extras/ethereum/rpc/catchingUp";
import { overLimit, type RpcError, unavailable } from "@/extras/ethereum/rpc/errors";
import { refuseAll, requestsIn } from "@/extras/ethereum/rpc/jsonRpc";
import type { WorkerPlan } from "@/extras/ethereum/thread/messages";
import { chainFileIn, evmGenesisOf } from "@/extras/ethereum/thread/plan";
import type { TableArchive } from "@/extras/gateway/archive/archive";
import type { SessionLink } from "@/extras/gateway/observerSession";
import { CATCH_UP_MS, createPace, type Pace } from "@/extras/gateway/pace";
import { createStateLog } from "@/extras/headless/ethereum/signals";
import { type Ending, startThread, type Thread } from "@/extras/headless/ethereum/thread";
import type { HeadlessEvent } from "@/extras/headless/events";
import { messageOf } from "@/lib/base/messageOf";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import { type Capacity, type Runner, WAITING_MS } from "./capacity";
import type { HostedTable } from "./hostedTable";
import { linksOf } from "./links";
import { tableServices } from "./tableServices";

export interface EvmHost {
  /** Does nothing if the table has no `evm`, or the worker is running, waits for its restart or finds no free place. */
  start(): void;
  /** Why requests are refused at present; null if they are answered, or if the gateway runs no chain for this table. */
  error(): string | null;
  /** Waits up to this time for a running chain to be current. */
  settle(ms: number): Promise<unknown>;
  /** True while a chain with state certificates runs, but has not been current yet. */
  isLoading(): boolean;
  /** The archived blocks that the chain has yet to take; null if it does not run. */
  lag(): number | null;
  /** Null unless the worker runs for a table with state certificates. */
  status(): ExecutorStatus | null;
  /** Answers one JSON-RPC request or batch. Never rejects. @param name the client in whose turn transactions wait (P19) */
  handle(text: string, name?: string): Promise<string>;
  /** @param client is dropped when the worker ends or loads a snapshot, because its subscriptions are then lost */
  connect(client: Client, name?: string): { handle(text: string): Promise<string>; close(): void };
  close(): Promise<void>;
}

interface Client {
  send(text: string): void;
  drop(): void;
}

interface State extends EvmPlace {
  readonly table: HostedTable;
  readonly warn: (detail: string) => void;
  readonly clients: Map<number, Client>;
  thread: Thread | null;
  readonly restarts: RestartLoop<RestartPlan, Ending>;
  /** The bound at which the chain has stopped, as a message for clients. */
  exceeded: string | null;
  /** The file is replaced only once: a second failure is probably not its fault, and each new file executes every block. */
  file: "trusted" | "damaged" | "replaced";
  lastWarning: string;
  openRequests: number;
  usedMs: number;
  /** When a request last found no free place. */
  refusedMs: number;
  readonly pace: Pace;
  wasCurrent: boolean;
  isClosed: boolean;
}

const OPEN_REQUESTS_MAX = 4_096;
/** So that `eth_syncing` does not report a block that has only just become final. */
const SETTLE_MS = 100;
const IDLE_MS = 60_000;

export interface EvmPlace {
  /** The table's folder. */
  readonly folder: string;
  /** Shared by all tables of the gateway. */
  readonly capacity: Capacity;
  /** The validators of a devnet, which share this executor. */
  readonly validators?: readonly SessionLink[] | undefined;
  /** Gets the log events about certificates and snapshots. */
  readonly emit?: (event: HeadlessEvent) => void;
}

export function createEvmHost(table: HostedTable, place: EvmPlace, warn: State["warn"]): EvmHost {
  const state: State = {
    table,
    ...place,
    warn,
    clients: new Map(),
    thread: null,
    restarts: createRestartLoop({
      policy: KEEP_TRYING,
      after(delayMs, run) {
        const timer = setTimeout(run, delayMs).unref();
        return () => clearTimeout(timer);
      },
      restart: () => start(state),
    }),
    exceeded: null,
    file: "trusted",
    lastWarning: "",
    openRequests: 0,
    usedMs: Number.NEGATIVE_INFINITY,
    refusedMs: Number.NEGATIVE_INFINITY,
    pace: createPace(table.newestHeight, () => state.thread?.height() ?? null),
    wasCurrent: false,
    isClosed: false,
  };
  let lastSocket = 0;
  return {
    start: () => start(state),
    error: () => errorOf(state),
    settle: (ms) => state.pace.wait(ms, () => state.thread === null),
    isLoading() {
      state.wasCurrent ||= statusOf(state)?.isReady === true && state.pace.isCurrent();
      return state.thread !== null && isCertified(table) && !state.wasCurrent;
    },
    lag: () => state.thread && Math.max(0, (table.archive?.tip.height ?? 0) - (state.thread.height() ?? 0)),
    status: () => statusOf(state),
    handle: (text, name) => handle(state, text, null, name),
    connect(client, name) {
      const socket = ++lastSocket;
      state.clients.set(socket, client);
      return {
        handle: (text) => handle(state, text, socket, name),
        close: () => void (state.clients.delete(socket) && state.thread?.disconnect(socket)),
      };
    },
    async close() {
      state.isClosed = true;
      state.restarts.cancel();
      await state.thread?.close();
      dropClients(state);
    },
  };
}

const isCertified = ({ archive }: HostedTable): boolean => hasStateCertificates(archive?.config.params.evm);

const statusOf = ({ table, thread }: State) => (thread !== null && isCertified(table) ? thread.status() : null);

/** Without state certificates there are no snapshots. */
const startsTooLate = (table: HostedTable): boolean => (table.archive?.first ?? 1) > 1 && !isCertified(table);

async function handle(state: State, text: string, socket: number | null, name?: string): Promise<string> {
  const { chains } = state.capacity;
  if (chains === 0)
    return refuseAll(text, unavailable("this gateway runs no Ethereum chains, because GATEWAY_EVM_CHAINS is 0"));
  if (state.openRequests >= OPEN_REQUESTS_MAX)
    return refuseAll(text, overLimit(`the table has ${OPEN_REQUESTS_MAX} open requests; try again later`));
  state.usedMs = performance.now();
  start(state, true);
  const { thread, pace } = state;
  if (thread === null) return refuseAll(text, obstacleOf(state) ?? catchingUp());
  state.openRequests++;
  const isLevel = pace.isCurrent() || statusOf(state)?.hasEnded === true;
  const mayRespond = isLevel || !requestsIn(text).some((each) => needsNewestBlock(each, thread.headNumber()));
  const isCurrent = await pace.wait(mayRespond ? SETTLE_MS : CATCH_UP_MS, () => state.thread !== thread);
  const isWanted = socket === null || state.clients.has(socket);
  const response =
    isWanted && (mayRespond || thread.height() !== null) ? await thread.request(text, socket, isCurrent, name) : null;
  // If the thread has just ended, `recover` must first record the reason.
  if (response === null) await nextTurn();
  state.openRequests--;
  return response ?? refuseAll(text, obstacleOf(state) ?? catchingUp());
}

/** Why no chain is open, if that is not for lack of requests. */
function obstacleOf({ table, thread, exceeded, restarts, refusedMs, capacity }: State): RpcError | null {
  if (startsTooLate(table))
    return unavailable(
      `the Ethereum chain needs every block of the table, but this gateway's archive starts at height ${table.archive?.first}; use another gateway`,
    );
  if (exceeded !== null) return overLimit(exceeded);
  if (restarts.isWaiting()) return unavailable("the Ethereum chain has failed and is being restarted; try again later");
  const waiting = thread?.waiting();
  if (waiting) return unavailable(waiting);
  if (thread !== null || performance.now() - refusedMs >= WAITING_MS) return null;
  return overLimit(
    `this gateway already runs its maximum of ${capacity.chains} Ethereum chains (GATEWAY_EVM_CHAINS); try again later`,
  );
}

function errorOf(state: State): string | null {
  const { table, capacity, pace } = state;
  if (table.archive?.config.params.evm === undefined || capacity.chains === 0) return null;
  if (table.observer.isInRoom()) start(state);
  const isBehind = state.thread !== null && !pace.isCurrent();
  return (obstacleOf(state) ?? (isBehind ? catchingUp() : null))?.message ?? null;
}

function start(state: State, isRequested = false): void {
  const { table, clients, capacity } = state;
  const { archive } = table;
  if (archive === null || startsTooLate(table) || state.thread !== null || state.restarts.isWaiting()) return;
  const plan = planOf(archive, state);
  if (plan === null || state.isClosed || state.exceeded !== null) return;
  let isStopped = false;
  const runner: Runner = {
    id: plan.file,
    isUnused: () => clients.size === 0 && performance.now() - state.usedMs >= IDLE_MS,
    stop() {
      isStopped = true;
      void thread.close();
    },
  };
  if (!capacity.take(runner, isRequested)) {
    if (isRequested) state.refusedMs = performance.now();
    return;
  }
  state.refusedMs = Number.NEGATIVE_INFINITY;
  const thread = openThread(state, archive, plan);
  state.thread = thread;
  if (plan.isDamaged) state.file = "replaced";
  state.restarts.running();
  const looking = setInterval(() => {
    state.lastWarning = "";
    if (!table.observer.isInRoom() && runner.isUnused()) runner.stop();
  }, IDLE_MS).unref();
  void thread.ended.then((ending) => {
    clearInterval(looking);
    state.restarts.cancel();
    capacity.release(runner);
    state.thread = null;
    dropClients(state);
    if (!isStopped && !state.isClosed && state.exceeded === null) recover(state, ending, plan.file);
  });
}

function openThread(state: State, archive: TableArchive, plan: WorkerPlan): Thread {
  const { table, clients, validators = [] } = state;
  const warn = (error: unknown): void => warnOnce(state, error);
  const look = createStateLog((event) => state.emit?.(event));
  function log(): void {
    const status = statusOf(state);
    if (status !== null) look(status, table.observer.view(), performance.now());
  }
  const thread = startThread({
    ...tableServices(table, archive, plan.genesis, warn),
    plan,
    l1: state.capacity.node.l1,
    heapMib: state.capacity.heapMib,
    notify: (text, socket) => clients.get(socket)?.send(text),
    drop: (socket) => clients.get(socket)?.drop(),
    onClosed: () => dropClients(state),
    onHead: log,
    onStatus({ hasGivenUp }) {
      if (!hasGivenUp) return log();
      if (state.exceeded === null) stopAt(state, `${diskBound(state)}, because its snapshot would not fit`);
      void thread.close();
    },
    warn,
  });
  // The links are silent until the chain has the second rules, which an amendment may set at any time.
  for (const link of linksOf(table, archive, validators)) thread.attach(link);
  return thread;
}

function dropClients({ clients }: State): void {
  for (const client of clients.values()) client.drop();
}

function planOf({ signedGenesis }: TableArchive, { capacity, folder, file }: State): WorkerPlan | null {
  const genesis = evmGenesisOf(signedGenesis.genesis);
  if (genesis === null) return null;
  const fileBytesMax = capacity.diskMib * 2 ** 20;
  return {
    genesis,
    // SQLite needs about twice the size of the keys and values.
    policy: { history: "all", stateSeconds: capacity.node.evmStateSeconds, snapshotBytesMax: fileBytesMax / 2 },
    file: chainFileIn(folder, genesis.networkId),
    fileBytesMax,
    isDamaged: file === "damaged",
    devnet: capacity.node.devnet,
    holds: capacity.node.holds,
  };
}

function recover(state: State, ending: Ending, file: string): void {
  const { heapMib } = state.capacity;
  if (ending === "file-limit") stopAt(state, diskBound(state));
  // Without a bound of its own, the worker has merely run out of the machine's memory.
  else if (ending === "heap-limit" && heapMib !== undefined) stopAt(state, `${heapMib} MiB of heap memory`);
  else state.restarts.failed(ending);
  if (ending !== "damaged" || state.file !== "trusted") return;
  state.file = "damaged";
  state.warn(`the Ethereum chain will be derived again, and its file will be renamed to ${file}.damaged`);
}

const diskBound = ({ capacity }: State): string => `${capacity.diskMib} MiB on disk (GATEWAY_EVM_DISK_MIB)`;

/** A restart would exceed the bound again, so the chain stays stopped while this table is open. */
function stopAt(state: State, bound: string): void {
  state.exceeded = `the Ethereum chain has stopped at this gateway's limit of ${bound}; use a standalone gateway`;
  state.warn(state.exceeded);
}

/** A fault that stays is reported once a minute at most. */
function warnOnce(state: State, error: unknown): void {
  const detail = `the Ethereum chain has failed, and will be retried: ${messageOf(error)}`;
  if (detail !== state.lastWarning) state.warn(detail);
  state.lastWarning = detail;
}

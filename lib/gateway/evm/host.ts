/**
 * Keeps the EVM worker of one table running. The worker starts with the table's observer or with the first request, and
 * is restarted after a failure. Without an observer and without clients it ends, so that idle tables hold no thread.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { TableArchive } from "@/lib/gateway/archive/archive";
import type { HostedTable } from "./hostedTable";
import type { WorkerPlan } from "./messages";
import { startThread, type Thread } from "./thread";
import { errorsFor } from "./unavailable";

export interface EvmHost {
  /** Does nothing if the table has no `evm`, or the worker is running or waits for its restart. */
  start(): void;
  /** Answers one JSON-RPC request or batch. Never rejects. */
  handle(text: string): Promise<string>;
  /** @param client is dropped when the worker ends, because its subscriptions are then lost */
  connect(client: Client): { handle(text: string): Promise<string>; close(): void };
  close(): Promise<void>;
}

interface Client {
  send(text: string): void;
  drop(): void;
}

interface State {
  readonly table: HostedTable;
  readonly folder: string | null;
  readonly warn: (detail: string) => void;
  readonly clients: Map<number, Client>;
  thread: Thread | null;
  /** Set while the worker waits for its restart. */
  restart: NodeJS.Timeout | null;
  pauseMs: number;
  lastWarning: string;
  openRequests: number;
  usedMs: number;
  isClosed: boolean;
}

const OPEN_REQUESTS_MAX = 4_096;
/** A request waits this long for a worker that is starting. */
const START_MS = 10_000;
/** The pause before a restart doubles with each run that is shorter than {@link IDLE_MS}. */
const PAUSE_MS = { first: 1_000, longest: 30_000 };
const IDLE_MS = 60_000;

/** @param folder the table's folder; null if the operator has not allowed Ethereum chains */
export function createEvmHost(table: HostedTable, folder: string | null, warn: State["warn"]): EvmHost {
  const state: State = {
    table,
    folder,
    warn,
    clients: new Map(),
    thread: null,
    restart: null,
    pauseMs: PAUSE_MS.first,
    lastWarning: "",
    openRequests: 0,
    usedMs: 0,
    isClosed: false,
  };
  let lastSocket = 0;
  return {
    start: () => start(state),
    handle: (text) => handle(state, text, null),
    connect(client) {
      const socket = ++lastSocket;
      state.clients.set(socket, client);
      return {
        handle: (text) => handle(state, text, socket),
        close: () => void (state.clients.delete(socket) && state.thread?.disconnect(socket)),
      };
    },
    async close() {
      state.isClosed = true;
      clearTimeout(state.restart ?? undefined);
      await state.thread?.close();
    },
  };
}

async function handle(state: State, text: string, socket: number | null): Promise<string> {
  if (state.folder === null)
    return errorsFor(text, "unavailable", "this gateway runs no Ethereum chains; its operator can set GATEWAY_EVM=1");
  if (state.openRequests >= OPEN_REQUESTS_MAX)
    return errorsFor(text, "limit", `the table has ${OPEN_REQUESTS_MAX} open requests; try again later`);
  const first = state.table.archive?.first ?? 1;
  if (first > 1)
    return errorsFor(
      text,
      "unavailable",
      `the Ethereum chain needs every block of the table, but this gateway's archive starts at height ${first}; use another gateway`,
    );
  state.usedMs = performance.now();
  start(state);
  const { thread } = state;
  state.openRequests++;
  if (thread?.isServing() === false) await Promise.race([thread.started, sleep(START_MS, null, { ref: false })]);
  const isWanted = socket === null || state.clients.has(socket);
  const response = thread?.isServing() && isWanted ? await thread.request(text, socket) : null;
  state.openRequests--;
  return response ?? errorsFor(text, "unavailable", "the Ethereum chain is starting or catching up; try again later");
}

function start(state: State): void {
  const { table, clients } = state;
  const { archive } = table;
  if (archive === null || archive.first > 1 || state.thread !== null || state.restart !== null || state.isClosed)
    return;
  const plan = planOf(archive, state.folder);
  if (plan === null) return;
  const notify = (socket: number, text: string): void => clients.get(socket)?.send(text);
  const drop = (socket: number): void => clients.get(socket)?.drop();
  const thread = startThread({ table, archive, plan, notify, drop, warn: (fault) => warnOnce(state, fault) });
  state.thread = thread;
  let isIdle = false;
  const looking = setInterval(() => {
    state.pauseMs = PAUSE_MS.first;
    state.lastWarning = "";
    if (table.observer.isInRoom() || clients.size > 0 || performance.now() - state.usedMs < IDLE_MS) return;
    isIdle = true;
    void thread.close();
  }, IDLE_MS).unref();
  void thread.ended.then(() => {
    clearInterval(looking);
    state.thread = null;
    for (const client of clients.values()) client.drop();
    if (!isIdle && !state.isClosed) restartLater(state);
  });
}

function planOf({ sealed, config: { networkId } }: TableArchive, folder: string | null): WorkerPlan | null {
  const { genesisTimeMs, params } = sealed.genesis;
  if (params.evm === undefined || folder === null) return null;
  return { genesis: { networkId, genesisTimeMs, params: params.evm }, file: join(folder, `evm-${networkId}.db`) };
}

function restartLater(state: State): void {
  state.restart = setTimeout(() => {
    state.restart = null;
    start(state);
  }, state.pauseMs).unref();
  state.pauseMs = Math.min(2 * state.pauseMs, PAUSE_MS.longest);
}

/** A fault that stays is reported once a minute at most. */
function warnOnce(state: State, fault: unknown): void {
  const detail = `the Ethereum chain has failed, and will be retried: ${fault instanceof Error ? fault.message : fault}`;
  if (detail !== state.lastWarning) state.warn(detail);
  state.lastWarning = detail;
}

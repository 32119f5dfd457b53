/**
 * Passes submitted transactions to a table's observer, a whole request at a time and within a window. The other requests
 * wait here, where a request is dropped when its client disconnects or its time is over.
 * The requests of one client are served in the order of arrival, and clients take turns.
 */
import { err } from "@/lib/base/result";
import { refuse } from "./problems";
import type { GivenTransaction } from "./submissions";
import type { GatewayTable, Outcome } from "./table";

export interface Intake {
  /** @param untilMs when the caller will give up, by `performance.now()` */
  submit(client: string, txs: readonly GivenTransaction[], untilMs: number): Submission;
}

interface Submission {
  /** The outcome of each transaction. Rejects with what the table throws. */
  readonly outcomes: Promise<readonly Outcome[]>;
  /** Unless the table has answered, refuses all transactions with `pool-full`. */
  giveUp(): void;
}

/** Transactions that the observer has been given and has not answered: two batches, so that it is never idle. */
const WINDOW = { txs: 2_000, bytes: 4 * 1024 * 1024 };
/** The observer stops waiting for room this long before the caller does, so that the caller learns what was accepted. */
const RESPONSE_MS = 100;

const NO_ROOM = err(
  refuse("pool-full", "the mempool stayed full for the whole waiting time; submit the transaction again", {
    retryAfterMs: 1_000,
  }),
);

interface Request {
  readonly client: string;
  readonly txs: readonly GivenTransaction[];
  readonly bytes: number;
  readonly untilMs: number;
  readonly resolve: (outcomes: readonly Outcome[]) => void;
  readonly reject: (fault: unknown) => void;
}

interface State {
  readonly table: Pick<GatewayTable, "submit">;
  readonly window: typeof WINDOW;
  /** The first client has the turn. */
  readonly queues: Map<string, Set<Request>>;
  /** What is used of the window. */
  readonly used: { txs: number; bytes: number };
}

export function createIntake(table: State["table"], window = WINDOW): Intake {
  const state: State = { table, window, queues: new Map(), used: { txs: 0, bytes: 0 } };
  return { submit: (client, txs, untilMs) => enqueue(state, client, txs, untilMs) };
}

function enqueue(state: State, client: string, txs: readonly GivenTransaction[], untilMs: number): Submission {
  let bytes = 0;
  for (const { payload } of txs) bytes += payload.length;
  let request: Request;
  const outcomes = new Promise<readonly Outcome[]>((resolve, reject) => {
    request = { client, txs, bytes, untilMs, resolve, reject };
    if (txs.length === 0) resolve([]);
    else if (state.queues.size === 0 && fits(state, request)) pass(state, request);
    else state.queues.set(client, (state.queues.get(client) ?? new Set()).add(request));
  });
  function giveUp(): void {
    request.resolve(txs.map(() => NO_ROOM));
    remove(state, request);
    fillWindow(state);
  }
  return { outcomes, giveUp };
}

/** A request that is larger than the window fits when the window is empty. */
const fits = ({ used, window }: State, { txs, bytes }: Request): boolean =>
  used.txs === 0 || (used.txs + txs.length <= window.txs && used.bytes + bytes <= window.bytes);

function pass(state: State, { client, txs, bytes, untilMs, resolve, reject }: Request): void {
  const { used } = state;
  used.txs += txs.length;
  used.bytes += bytes;
  void state.table
    .submit(txs, untilMs - RESPONSE_MS, client)
    .then(resolve, reject)
    .then(() => {
      used.txs -= txs.length;
      used.bytes -= bytes;
      fillWindow(state);
    });
}

function fillWindow(state: State): void {
  while (state.queues.size > 0) {
    const request = state.queues.values().next().value?.values().next().value;
    if (request === undefined || !fits(state, request)) return;
    remove(state, request);
    pass(state, request);
  }
}

/** Ends the client's turn. */
function remove({ queues }: State, request: Request): void {
  const queue = queues.get(request.client);
  if (!queue?.delete(request)) return;
  queues.delete(request.client);
  if (queue.size > 0) queues.set(request.client, queue);
}

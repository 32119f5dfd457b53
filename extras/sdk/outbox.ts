/**
 * Hands transactions to the gateway in the order of the calls, one request at a time. A transaction that must be sent
 * again stays at the front, so that no later one overtakes it. Sending twice is harmless: equal transactions count once.
 * The first call in the queue makes the requests until it has its outcomes, and then the next call does (turns.ts).
 */

import { toHex } from "@/lib/base/bytes";
import { onAbort, untilAborted } from "@/lib/client/abort";
import { RoundtableError } from "@/lib/client/error";
import { notProven } from "@/lib/client/refusals";
import type { RoundtableFault, Submitted } from "@/lib/client/values";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { lastSet } from "@/lib/protocol/lightClient/sets";
import type { Lineage } from "./lineage";
import type { BatchResult } from "./responses";
import { batchForm, read, submittedForm } from "./responses";
import { hasCode, pause, waitAfter, withWait } from "./retry";
import type { Transport } from "./transport";
import { createLine, type Place } from "./turns";

export type Outcome = Submitted | RoundtableFault;

export interface Outbox {
  /**
   * Resolves to an outcome for each transaction, in their order.
   * @param isSingle whether the call is `submit`, which has a route of its own
   * @param signal after it has aborted, no further request has these transactions
   * @throws RoundtableError if a request has failed, so that the outcomes are not known
   */
  send(txs: readonly Transaction[], isSingle: boolean, signal?: AbortSignal): Promise<readonly Outcome[]>;
}

export interface OutboxDeps {
  readonly transport: Transport;
  readonly table: ChainConfig;
  readonly lineage: Pick<Lineage, "sets">;
  /** How long a call goes on while the gateway takes nothing. */
  readonly timeoutMs: number;
  readonly onRetry: ((error: Error) => void) | undefined;
}

interface Call {
  readonly isSingle: boolean;
  readonly signal: AbortSignal | undefined;
  startedMs: number;
  readonly outcomes: Outcome[];
  /** Transactions without an outcome; 0 after a failure too. */
  open: number;
  done(outcomes: readonly Outcome[]): void;
  fail(error: unknown): void;
}

interface Entry {
  readonly call: Call;
  readonly at: number;
  readonly tx: Transaction;
}

interface State extends OutboxDeps {
  queue: Entry[];
  /** How many at the front of the queue the gateway had no room for. They are sent again without later ones. */
  refused: number;
  /** Learned from status 413, and kept. */
  charsMax: number;
  /** The attempts in a row of which the gateway took nothing. */
  failed: number;
  /** Learned from lost requests, and kept until the queue is empty. */
  lostCharsMax: number;
  /** No request is made before this time. */
  resumeAtMs: number;
  /** When a transaction last got its outcome from the gateway. */
  progressMs: number;
  /** Ends the current request or pause, when every call in the queue has been aborted. */
  attempt: AbortController;
}

/** Lost requests make batches smaller down to this size. Only status 413 makes them smaller still. */
const LOST_CHARS_MIN = 32 * 1024;
/** When a call runs out of time, calls that have less than this left end with it. */
const ATTEMPT_MS_MIN = 1_000;

export function createOutbox(deps: OutboxDeps): Outbox {
  const state: State = {
    ...deps,
    queue: [],
    refused: 0,
    charsMax: BATCH_CHARS_MAX,
    failed: 0,
    lostCharsMax: BATCH_CHARS_MAX,
    resumeAtMs: 0,
    progressMs: 0,
    attempt: new AbortController(),
  };
  const enter = createLine();
  return {
    send: (txs, isSingle, signal) =>
      untilAborted(signal, async () => (txs.length === 0 ? [] : send(state, enter(), txs, isSingle, signal))),
  };
}

async function send(
  state: State,
  place: Place,
  txs: readonly Transaction[],
  isSingle: boolean,
  signal: AbortSignal | undefined,
): Promise<readonly Outcome[]> {
  const call: Call = { isSingle, signal, startedMs: Date.now(), outcomes: [], open: txs.length, done() {}, fail() {} };
  const ended = new Promise<readonly Outcome[]>((done, fail) => Object.assign(call, { done, fail }));
  const unlisten = onAbort(signal, () => {
    call.done([]);
    if (!state.attempt.signal.aborted && state.queue.every(isAborted)) state.attempt.abort();
  });
  if (state.queue.every(isAborted)) [state.failed, state.lostCharsMax] = [0, BATCH_CHARS_MAX];
  for (const [at, tx] of txs.entries()) state.queue.push({ call, at, tx });
  // Sealing the payloads of concurrent calls can take seconds. The calls must still run out of time together, or a
  // later one would overtake those that have failed.
  queueMicrotask(() => {
    call.startedMs = Date.now();
  });
  try {
    // Calls that are made together share a request, because even the first one waits here.
    await Promise.race([place.turn, ended]);
    while (place.hasTurn() && call.open > 0 && !signal?.aborted)
      // The caller's `onRetry` may throw, and no call may then be left waiting.
      await attempt(state, place, call).catch((error: unknown) => giveUp(state, () => true, error));
    return await ended;
  } finally {
    unlisten();
    place.leave();
  }
}

/** One request with the first transactions of the queue, and the pause after it, if it has failed. */
async function attempt(state: State, place: Place, own: Call): Promise<void> {
  // Each attempt has its own, because in a Cloudflare Worker a controller belongs to the request that created it.
  state.attempt = new AbortController();
  dropAborted(state);
  const { call } = state.queue[0] as Entry;
  const { signal } = state.attempt;
  const waitMs = state.resumeAtMs - Date.now();
  state.resumeAtMs = 0;
  if (waitMs > 0) return pause(waitMs, signal);
  const first = nextBatch(state);
  const txs = first.slice(0, fitting(first, Math.min(state.charsMax, state.lostCharsMax)));
  const untilMs = Math.max(deadlineOf(state, call), Date.now() + Math.min(state.timeoutMs, ATTEMPT_MS_MIN));
  const { progressMs } = state;
  const error = await postBatch(
    { table: state.table, transport: state.transport.until(signal) },
    txs,
    call.isSingle && txs.length === 1,
    untilMs,
  ).then(
    // A call that was taken for gone must not match its results with a queue that has moved on.
    (results) => (place.hasTurn() ? settleBatch(state, results) : null),
    (thrown: unknown) => thrown,
  );
  // The pauses grow only while the gateway takes nothing.
  if (error === null || state.progressMs > progressMs) state.failed = 0;
  if (error === null || signal.aborted || !place.hasTurn()) return;
  if (!hasCode(error, "body-too-large")) {
    // Some proxies close the connection on a large body, or time out on it, instead of answering 413.
    if (hasCode(error, "unreachable")) state.lostCharsMax = Math.max(LOST_CHARS_MIN, charsOf(txs) / 2);
    await waitOrGiveUp(state, own, txs.length, error, state.failed++);
  } else if (txs.length > 1) state.charsMax = charsOf(txs) / 2;
  else settleBatch(state, [{ code: error.code, detail: error.detail, retryable: false, retryAfterMs: null }]);
}

const isAborted = ({ call }: Entry): boolean => call.signal?.aborted === true;

/** Only between two requests, because results are matched with the queue by position. */
function dropAborted(state: State): void {
  if (!state.queue.some(isAborted)) return;
  state.refused -= state.queue.slice(0, state.refused).filter(isAborted).length;
  state.queue = state.queue.filter((entry) => !isAborted(entry));
}

/**
 * A gateway holds at most `sealedMax` envelopes of a namespace. It would refuse further ones, and still charge them to the
 * client's rate limit.
 */
function nextBatch({ queue, refused, lineage }: State): Transaction[] {
  const { params } = lastSet(lineage.sets());
  const txs = queue.slice(0, refused || BATCH_TXS_MAX).map(({ tx }) => tx);
  let room = params.sealedMax ?? 0;
  const over = txs.findIndex((tx) => isEnvelope(params, tx) && room-- === 0);
  return over < 0 ? txs : txs.slice(0, over);
}

const deadlineOf = ({ progressMs, timeoutMs }: State, { startedMs }: Call): number =>
  Math.max(startedMs, progressMs) + timeoutMs;

/** The gateway's verdict on one transaction of a batch, as opposed to a request that has failed. */
class NoRoom extends RoundtableError {}

/** Takes the results of the queue's first transactions. Returns why some must be sent again, or null if none must. */
function settleBatch(state: State, results: readonly BatchResult[]): RoundtableError | null {
  const again: Entry[] = [];
  let why: RoundtableError | null = null;
  for (const [i, result] of results.entries()) {
    const entry = state.queue[i] as Entry;
    if ("id" in result) settle(entry, result);
    else if (!result.retryable) settle(entry, { code: result.code, detail: result.detail });
    else {
      again.push(entry);
      why ??= withWait(new NoRoom(result.code, result.detail, true), result.retryAfterMs);
    }
  }
  state.queue.splice(0, results.length, ...again);
  state.refused = again.length;
  if (again.length < results.length) state.progressMs = Date.now();
  return why;
}

/**
 * @param own the call that has made the failed attempt
 * @param sent how many transactions that attempt had
 */
async function waitOrGiveUp(state: State, own: Call, sent: number, error: unknown, failed: number): Promise<void> {
  const waitMs = waitAfter(error, failed);
  const calls = state.queue.slice(0, sent).map(({ call }) => call);
  if (waitMs === null) return giveUp(state, (call) => calls.includes(call), error);
  const untilMs = deadlineOf(state, calls[0] as Call);
  const hasTime = Date.now() + waitMs < untilMs;
  if (hasTime) {
    state.onRetry?.(error as RoundtableError);
    // A call that has its outcomes returns now, and leaves the pause to the next call.
    if (own.open === 0) {
      state.resumeAtMs = Date.now() + waitMs;
      return;
    }
    await pause(waitMs, state.attempt.signal);
    if (Date.now() < untilMs) return;
  }
  const endMs = Math.max(untilMs, Date.now() + (hasTime ? 0 : waitMs)) + ATTEMPT_MS_MIN;
  giveUp(state, (call) => deadlineOf(state, call) <= endMs, error);
  // The calls that have time for the wait go on after it.
  if (!hasTime && state.queue.length > 0) state.resumeAtMs = Date.now() + waitMs;
}

/** Ends whole calls: their later transactions must not be sent without the earlier ones. */
function giveUp(state: State, isEnded: (call: Call) => boolean, error: unknown): void {
  const ended = new Set([...new Set(state.queue.map(({ call }) => call))].filter(isEnded));
  for (const entry of state.queue.filter(({ call }) => ended.has(call))) {
    if (error instanceof NoRoom) settle(entry, { code: error.code, detail: error.detail, retryable: true });
    else {
      entry.call.open = 0;
      entry.call.fail(error);
    }
  }
  state.queue = state.queue.filter(({ call }) => !ended.has(call));
  state.refused = 0;
}

function settle({ call, at }: Entry, outcome: Outcome): void {
  call.outcomes[at] = outcome;
  if (--call.open === 0) call.done(call.outcomes);
}

// One request that submits transactions: how many fit into it, and whether the response is about them.

const BATCH_TXS_MAX = 1_000;
/** Below the 1 MiB that nginx takes by default. */
const BATCH_CHARS_MAX = 1_000_000;

/** How many of the first transactions fit into a body of this size; at least one, however large it is. */
function fitting(txs: readonly Transaction[], charsMax: number): number {
  let chars = 0;
  const over = txs.findIndex((tx) => {
    chars += charsOfOne(tx);
    return chars > charsMax;
  });
  return over < 0 ? txs.length : Math.max(1, over);
}

/** An upper bound of the JSON's length. */
const charsOf = (txs: readonly Transaction[]): number => txs.reduce((sum, tx) => sum + charsOfOne(tx), 0);

const charsOfOne = ({ payload }: Transaction): number => 2 * payload.length + 120;

/**
 * Makes one attempt, and resolves to a result for each transaction, in their order.
 * @param isSingle whether to use the route for one transaction
 */
async function postBatch(
  { transport, table }: { readonly transport: Transport; readonly table: ChainConfig },
  txs: readonly Transaction[],
  isSingle: boolean,
  untilMs: number,
): Promise<readonly BatchResult[]> {
  const transactions = txs.map(({ payload, namespace, salt }) => ({
    payload: toHex(payload),
    namespace,
    salt: toHex(salt),
  }));
  const results = isSingle
    ? [read(submittedForm, await transport.post("transactions", transactions[0] as object, untilMs))]
    : read(batchForm, await transport.post("transactions/batch", { transactions }, untilMs)).results;
  if (results.length !== txs.length)
    throw notProven(`the gateway returned ${results.length} results for ${txs.length} transactions`);
  for (const [i, result] of results.entries()) {
    // The id says which bytes were accepted.
    const id = txIdOf(table.networkId, txs[i] as Transaction);
    if ("id" in result && result.id !== id)
      throw notProven(`the gateway acknowledged transaction ${result.id} instead of ${id}`);
  }
  return results;
}

/**
 * Displays a trace file in the views of a live table. There is no validator and there are no links; a worker verifies
 * the recorded inputs.
 */

import { createStore, type StoreApi } from "zustand/vanilla";
import { fromText } from "@/lib/base/plainText";
import { err } from "@/lib/base/result";
import { NodeError } from "@/lib/client/nodeError";
import { createPoolMeter } from "@/lib/page/selectors/poolMeter";
import { createDisplayedView } from "@/lib/page/state/display/displayedView";
import type { PageExtension } from "@/lib/page/state/extension";
import { createPlayer, startOf } from "@/lib/page/state/history/player";
import { createRoundStepper } from "@/lib/page/state/history/roundStepper";
import { createLab } from "@/lib/page/state/lab/lab";
import { NO_PRACTICE } from "@/lib/page/state/lab/practice";
import { PAGE_FIELDS } from "@/lib/page/state/pageSession";
import type { Replay, Tab } from "@/lib/page/state/tab";
import { createLoad } from "@/lib/page/state/transactions/load";
import { readWaiting } from "@/lib/page/state/transactions/readWaiting";
import { createSubmissions } from "@/lib/page/state/transactions/submissions";
import type { NetworkId, TxId } from "@/lib/protocol/chain/ids";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { createHistory, SEGMENT_EVENTS_MAX } from "@/lib/trace/history";
import { nextTask } from "@/lib/trace/nextTask";
import type { Proof } from "@/lib/trace/proof";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { userErrorOf } from "@/lib/trace/texts/userError";
import type { TraceFile } from "@/lib/trace/traceFile";
import { createTraceLog } from "@/lib/trace/traceLog";
import { endedSession } from "@/lib/validator/session/inspection";

export const createProof = (): StoreApi<Proof> => createStore<Proof>(() => ({ type: "checking" }));

export async function openReplay(
  page: Window & typeof globalThis,
  file: TraceFile,
  perspective: number,
  proof: StoreApi<Proof>,
  extensions: readonly PageExtension[] = [],
): Promise<Tab> {
  const { base, events } = file.perspectives[perspective] ?? { base: BEFORE_ALL, events: [] };
  const history = createHistory(null);
  const after = (delayMs: number, run: () => void) => {
    const timer = page.setTimeout(run, delayMs);
    return () => page.clearTimeout(timer);
  };
  const log = createTraceLog((run) => void after(0, run));
  const meter = createPoolMeter();
  history.restart(base);
  for (let from = 0; from < events.length; from += SEGMENT_EVENTS_MAX) {
    const some = events.slice(from, from + SEGMENT_EVENTS_MAX);
    for (const reader of [history, log, meter]) reader.take(some);
    await nextTask();
  }
  const view = history.stateAt(history.range().last) ?? base;
  const roomCode = file.of.type === "tab" ? file.of.roomCode : `seed ${file.of.seed}`;
  const networkId = file.of.type === "tab" ? (file.of.networkId as NetworkId | null) : null;
  const session = endedSession({ ...PAGE_FIELDS, roomCode, networkId, view }, ABSENT);
  const transactions = view.table && recordedTransactions(view.table.networkId, file.recording);
  const clock = { dateMs: Date.now, after };
  const displayed = createDisplayedView(session.store, clock);
  const player = createPlayer(history, displayed, clock, false);
  void player.seek(startOf(history));
  const replay: Replay = { file, perspective, proof, transactionOf: async (id) => (await transactions)?.get(id) };
  return {
    roomCode,
    session,
    displayed,
    log,
    history,
    player,
    roundStepper: createRoundStepper(history, player, {
      typed: () => [],
      read: (id) => readWaiting(session, id, replay),
    }),
    submissions: createSubmissions(),
    practice: NO_PRACTICE,
    faults: NO_FAULTS,
    load: createLoad({ submit: gone, nowMs: Date.now, every: () => () => undefined }),
    meter,
    lab: {
      ...createLab({ sight: () => null, perform: () => Promise.resolve(null), exitIdle: () => undefined }, after),
      unmet: () => NO_CAST,
      run: () => NO_CAST,
    },
    isSandbox: false,
    extensions,
    submit: () => Promise.resolve(err(userErrorOf("left", ABSENT))),
    replay,
    close() {
      player.close();
      displayed.close();
    },
  };
}

const NO_CAST = "This is a recording: it has no validators that could run a scenario.";
const ABSENT = "this is a recording, so there is no running validator";

const gone = (): Promise<never> => Promise.reject(new NodeError("left", ABSENT));

const NO_FAULTS: Tab["faults"] = {
  list: () => [],
  seats: () => [],
  practiceSeats: () => [],
  inject: gone,
  heal: () => Promise.resolve(),
  healAll: () => Promise.resolve(0),
};

/** Lines parsed in one task, so that the page is not blocked. */
const LINES_AT_ONCE = 20;
/** A larger line belongs to a load test, whose payloads nobody reads. */
const LINE_CHARS_MAX = 1_000_000;

/**
 * The transactions in the recorded inputs of a trace file. Its events have only their IDs. An ID is computed here from the
 * bytes, so a forged file cannot give a transaction another text.
 */
export async function recordedTransactions(
  networkId: NetworkId,
  recording: readonly string[],
): Promise<ReadonlyMap<TxId, Transaction>> {
  const found = new Map<TxId, Transaction>();
  const lines = recording.filter((line) => line.length <= LINE_CHARS_MAX && line.includes('"payload"'));
  for (const [at, line] of lines.entries()) {
    if (at % LINES_AT_ONCE === 0) await nextTask();
    const parsed = fromText(line);
    for (const tx of parsed.ok ? transactionsIn(parsed.value) : []) {
      try {
        found.set(txIdOf(networkId, tx), tx);
      } catch {
        // A malformed transaction is in no block.
      }
    }
  }
  return found;
}

/** Visits each object once, because a line can refer to an object from many places. */
function* transactionsIn(value: unknown): Generator<Transaction> {
  const parts = new Set([value]);
  for (const part of parts) {
    if (typeof part !== "object" || part === null || part instanceof Uint8Array) continue;
    if (isTransaction(part)) yield part;
    else
      for (const inner of part instanceof Map || part instanceof Set ? part.values() : Object.values(part))
        parts.add(inner);
  }
}

const isTransaction = (it: object): it is Transaction =>
  "payload" in it && it.payload instanceof Uint8Array && "salt" in it && it.salt instanceof Uint8Array;

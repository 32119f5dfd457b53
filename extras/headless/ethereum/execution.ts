/**
 * Keeps the executor of a headless validator or observer running, once its table has state certificates (E17, E20). The executor
 * is a gateway's EVM worker without clients. Its failure never stops the validator, which votes without it.
 */

import { join } from "node:path";
import type { BridgeView, L1Endpoint, NewestOutput } from "@/extras/bridge/format/view";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import type { BlockSource } from "@/extras/ethereum/host/feed";
import {
  createRestartLoop,
  KEEP_TRYING,
  type RestartLoop,
  type RestartPlan,
  type RestartPolicy,
} from "@/extras/ethereum/host/restartLoop";
import type { SessionBlocks } from "@/extras/ethereum/host/sessionBlocks";
import { sessionBlocks } from "@/extras/ethereum/host/sessionBlocks";
import { takeRestored } from "@/extras/ethereum/snapshotFile/restored";
import { chainFileIn, evmGenesisOf } from "@/extras/ethereum/thread/plan";
import type { HeadlessEvent } from "@/extras/headless/events";
import { present } from "@/lib/base/assert";
import { describeFileError } from "@/lib/base/fileError";
import { messageOf } from "@/lib/base/messageOf";
import { sleep } from "@/lib/base/sleep";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import type { TableLink } from "@/lib/validator/port/execution";
import type { Session } from "@/lib/validator/session/session";
import { paramsIn } from "@/lib/validator/session/state";
import { createStateLog } from "./signals";
import { type Ending, startThread, type Thread } from "./thread";

export interface ExecutionDeps {
  readonly session: Session;
  readonly folder: string;
  readonly l1?: L1Endpoint | undefined;
  linkOf(session: Session): TableLink;
  emit(event: HeadlessEvent): void;
}

export interface Execution {
  /** Null while no worker runs. */
  readonly status: ExecutorStatus | null;
  /** The last table block that the executor has taken; null while it has no chain. */
  readonly height: number | null;
  /** Roughly how long a final block waits for its execution. */
  readonly lateMs: number;
  /** Why a worker has ended. It stays set until a later worker has passed the blocks that may have caused the failure. */
  readonly failure: string | null;
  /** B3: why the seat cannot read the Layer 1, or null. Absent if the node does not read one. */
  readonly l1Error?: string | null | undefined;
  /** B4: undefined until the seat has read the portal. */
  readonly newestOutput?: NewestOutput | undefined;
  /** Roughly how long an output that a relayer must submit at once waits until this seat has seen it on the Layer 1. */
  readonly l1LateMs?: number;
}

export interface KeptExecutor {
  /** Null unless the table has started and has state certificates. */
  read(): Execution | null;
  /** Resolves when the chain's file is closed. */
  close(): Promise<void>;
}

interface State extends ExecutionDeps {
  readonly genesis: EvmGenesis;
  readonly file: string;
  readonly link: TableLink;
  readonly log: ReturnType<typeof createStateLog>;
  readonly lateMs: ReturnType<typeof createLagClock>;
  readonly l1LateMs: ReturnType<typeof createLagClock>;
  readonly awaitedOutput: ReturnType<typeof createAwaitedOutput>;
  thread: Thread | null;
  readonly restarts: RestartLoop<Recovery, Ending>;
  failure: { readonly detail: string; readonly tipHeight: number } | null;
  /** Undefined until the first reading has ended. */
  l1Error: string | null | undefined;
  newestOutput: NewestOutput | undefined;
  isClosed: boolean;
}

interface Recovery extends RestartPlan {
  /** True if the run sets the chain's file aside. */
  readonly isDamaged: boolean;
  /** If a new file fails soon, the file is probably not the cause, so it must not overwrite the one that was set aside. */
  readonly isFileNew: boolean;
}

const RECOVERY: RestartPolicy<Recovery, Ending> = {
  first: { ...KEEP_TRYING.first, isDamaged: false, isFileNew: false },
  next(last, ending) {
    const isDamaged = ending === "damaged" && !last.isFileNew;
    return { ...KEEP_TRYING.next(last), isDamaged, isFileNew: last.isFileNew || isDamaged };
  },
};

/** Call it before the session starts. */
export function keepExecutor(deps: ExecutionDeps): KeptExecutor {
  let state: State | null = null;
  const unsubscribe = deps.session.store.subscribe(({ record, view }, before) => {
    if (state === null && record !== null && hasStateCertificates(paramsIn({ record, view })?.evm)) {
      takeRestoredChain(deps, record.genesis.roomCode);
      state = createState(deps, present(evmGenesisOf(record.genesis), "the genesis of the Ethereum chain"));
      start(state, false);
    } else if (state !== null && view.tip !== before.view.tip) look(state);
  });
  return {
    read: () => state && read(state),
    async close() {
      unsubscribe();
      if (state === null) return;
      state.isClosed = true;
      state.restarts.cancel();
      await state.thread?.close();
    },
  };
}

function takeRestoredChain({ folder, emit }: ExecutionDeps, roomCode: string): void {
  try {
    takeRestored(join(folder, roomCode), folder);
  } catch (error) {
    emit({
      event: "warning",
      code: "folder",
      detail: `the restored Ethereum chain cannot be moved: ${describeFileError(error)}`,
    });
  }
}

function createState(deps: ExecutionDeps, genesis: EvmGenesis): State {
  const state: State = {
    ...deps,
    genesis,
    file: chainFileIn(deps.folder, genesis.networkId),
    link: deps.linkOf(deps.session),
    log: createStateLog(deps.emit),
    lateMs: createLagClock(),
    l1LateMs: createLagClock(),
    awaitedOutput: createAwaitedOutput(),
    thread: null,
    restarts: createRestartLoop({
      policy: RECOVERY,
      after(delayMs, run) {
        const timer = setTimeout(run, delayMs);
        return () => clearTimeout(timer);
      },
      restart: ({ isDamaged }) => start(state, isDamaged),
    }),
    failure: null,
    l1Error: undefined,
    newestOutput: undefined,
    isClosed: false,
  };
  return state;
}

function read(state: State): Execution {
  const { thread, failure, session, lateMs, l1, l1Error, newestOutput, l1LateMs, genesis } = state;
  const height = thread?.height() ?? null;
  const { tip, seat } = session.store.getState().view;
  const bridge = thread?.status()?.bridge;
  // A script that restarts validators in turn must not go on before the endpoint has answered.
  const awaitsPortal = seat !== null && !bridge?.isFrozen && newestOutput === undefined;
  const awaited = bridge?.portal
    ? "the endpoint has not answered yet"
    : "the first committee has not named the portal yet";
  const unread = bridge && (l1Error === undefined || awaitsPortal) ? awaited : null;
  const own = seat === null ? undefined : bridge?.seats[seat];
  const certified = bridge ? state.awaitedOutput(bridge, newestOutput?.status) : 0;
  return {
    status: thread?.status() ?? null,
    height,
    lateMs: lateMs(height ?? 0, tip.height),
    failure: failure?.detail ?? null,
    ...(l1 && genesis.params.l1 && { l1Error: l1Error ?? unread, newestOutput }),
    l1LateMs: l1LateMs(own?.outputNumber ?? certified, certified),
  };
}

function start(state: State, isDamaged: boolean): void {
  const { session, genesis, file, link } = state;
  let detail = "its thread has ended";
  const thread = startThread({
    plan: { genesis, policy: { history: "none" }, file, fileBytesMax: Number.POSITIVE_INFINITY, isDamaged },
    source: (wake) => inBatches(sessionBlocks(session, genesis, wake)),
    submit: async (txs) => txs.map(() => "not-ready: a validator serves no JSON-RPC"),
    receipt: async () => null,
    notify: () => undefined,
    l1: state.l1,
    onL1Error: (text) => noteL1Error(state, text),
    ownsSeat: () => session.store.getState().view.seat !== null,
    onNewestOutput(newest) {
      state.newestOutput = newest;
    },
    onStatus: () => look(state),
    onHead: () => look(state),
    warn(error) {
      detail = messageOf(error);
    },
  });
  state.thread = thread;
  state.restarts.running();
  thread.attach(link);
  void thread.ended.then((ending) => {
    state.thread = null;
    state.l1Error = undefined;
    state.newestOutput = undefined;
    if (state.isClosed) return;
    // E19: a newcomer whose executor has failed must not take a seat.
    link.report({ keepFrom: 0, isReady: false });
    recover(state, ending, detail);
  });
}

function look(state: State): void {
  const { thread, failure, session, log } = state;
  if (failure !== null && (thread?.height() ?? -1) >= failure.tipHeight) state.failure = null;
  const status = thread?.status();
  if (status) log(status, session.store.getState().view, performance.now());
}

function noteL1Error(state: State, text: string | null): void {
  const before = state.l1Error ?? null;
  state.l1Error = text;
  if (text === before) return;
  if (text === null) state.emit({ event: "l1-restored" });
  else state.emit({ event: "warning", code: "l1-unreadable", detail: `this validator reports no deposits: ${text}` });
}

function recover(state: State, ending: Ending, detail: string): void {
  const warn = (code: string, text: string) => state.emit({ event: "warning", code, detail: text });
  if (detail !== state.failure?.detail)
    warn("executor-failed", `the Ethereum chain's executor has failed, and will be restarted: ${detail}`);
  state.failure = { detail, tipHeight: state.session.store.getState().view.tip.height };
  if (state.restarts.failed(ending)?.isDamaged)
    warn("state-damaged", `the Ethereum state will be loaded again, and its file renamed to ${state.file}.damaged`);
}

// B5: a relayer leaves most outputs out, so a validator expects only some of them on the Layer 1.

/** The returned function gives the lowest number that the portal's output can have once it has every deposit and handover. */
export function createAwaitedOutput() {
  let awaited = 0;
  return ({ certified }: Pick<BridgeView, "certified">, portal: NewestOutput["status"]): number => {
    for (const { output } of certified) {
      const withDeposit = portal && output.deposits > portal.executed ? portal.outputNumber + 1 : 1;
      awaited = Math.max(awaited, output.committee === output.nextCommittee ? withDeposit : output.number);
    }
    return awaited;
  };
}

// How often a validator's executor gets blocks, and how far it trails the table.

/** An eighth of the period of states (E16), so a certificate is hardly later. */
const BATCH_MS = 250;

/**
 * Collects new blocks during a pause, because each read of the store runs on the thread that votes. Blocks that were
 * already final at the end of the last pause are read at once.
 */
export function inBatches(source: SessionBlocks): BlockSource {
  let collected = 0;
  async function collect(from: number) {
    await sleep(BATCH_MS);
    collected = source.height();
    return source.read(from);
  }
  return { ...source, read: (from) => (from > collected && from <= source.height() ? collect : source.read)(from) };
}

/**
 * Times one block after another, from the call that shows it final to the call that shows it executed. A lag in blocks would
 * not do, because a table makes between one block a minute and hundreds a second.
 */
export function createLagClock(): (executed: number, tip: number) => number {
  let [timed, sinceMs, lastMs] = [0, performance.now(), 0];
  return (executed, tip) => {
    const nowMs = performance.now();
    if (executed >= timed) [timed, sinceMs, lastMs] = [tip, nowMs, nowMs - sinceMs];
    return executed >= tip ? 0 : Math.max(lastMs, nowMs - sinceMs);
  };
}

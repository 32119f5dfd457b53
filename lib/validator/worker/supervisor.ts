/**
 * Starts the validator when the table is known, and restarts it from its store when a write has failed, the page asks
 * for it, or recovery from lost memory has become possible (P16, P17). A pause and injected faults outlast a restart.
 */

import { messageOf } from "@/lib/base/messageOf";
import { createSerialQueue, type SerialQueue } from "@/lib/base/serialQueue";
import type { Fork } from "@/lib/protocol/chain/certificate";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import { type ChainConfig, isChanging, seatOf } from "@/lib/protocol/chain/genesis";
import { genesisBlockId, type Height } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { SubmitterProof } from "@/lib/protocol/chain/submitter";
import type { ActiveFault, Delay } from "@/lib/trace/fault";
import type { Mode, TraceFact } from "@/lib/trace/trace";
import type { FaultInjector } from "@/lib/validator/faults/faultInjector";
import { foundingSet, presentTable } from "@/lib/validator/machine/boot";
import { NEVER } from "@/lib/validator/machine/sync/finalize";
import type { ExecutionProgress } from "@/lib/validator/port/execution";
import type { FromNode, Keep } from "@/lib/validator/port/port";
import { haltedFact, historyOf, keptFacts, setsFact, tableViewOf } from "@/lib/validator/recording/describe";
import type { Tracer } from "@/lib/validator/recording/tracer";
import type { MessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import type { Runner } from "@/lib/validator/runtime/runner";
import type { Clock } from "@/lib/validator/runtime/timers";
import type { Stop } from "@/lib/validator/runtime/validatorRuntime";
import { StorageError } from "@/lib/validator/storage/store";
import { hadSeat, type Opened, publicKeysOf } from "./identity";
import type { Instruments } from "./instruments";
import type { Links } from "./links";
import { startValidator } from "./start";

export interface SupervisorDeps {
  readonly opened: Opened;
  /** How the validator is called if it gets a seat at a table that has begun (P31). */
  readonly name: string;
  /** A block that the chain has, by the invitation (P34); null if it named none. */
  readonly checkpoint: Checkpoint | null;
  readonly inOrder: boolean;
  readonly keep?: Keep | undefined;
  readonly submitter?: SubmitterProof | undefined;
  readonly createInjector: Instruments["createFaultInjector"] | undefined;
  readonly createRecorder: Instruments["createRecorder"] | undefined;
  /** The validator accepts lies although its key is no practice key. */
  readonly mayLie?: boolean;
  readonly delay?: Delay | undefined;
  readonly earlierFaults?: readonly ActiveFault[] | undefined;
  readonly alwaysSkips?: boolean;
  readonly messageVerifier: MessageVerifier;
  readonly clock: Clock;
  readonly tracer: Tracer;
  readonly links: Links;
  readonly post: (message: FromNode) => void;
}

interface Run {
  readonly table: ChainConfig;
  readonly signedGenesis: SignedGenesis;
  readonly runner: Runner;
  /** A restart has closed the runner's store. */
  isStoreClosed: boolean;
}

export interface Supervisor {
  readonly deps: SupervisorDeps;
  readonly injector: FaultInjector | undefined;
  /** The table is known and the validator runs, or has run. */
  running: Run | null;
  /** Starts happen one at a time: two runtimes at once would be two signers of one seat. */
  readonly inTurn: SerialQueue;
  /** The executor's last report, which each new run gets. */
  progress: ExecutionProgress | null;
  isPaused: boolean;
  modeBeforePause: Mode;
  /** Restarts after failed writes, in a row. */
  restarts: number;
  /** Cancels the wait for room on the disk; null if the validator does not wait for it. */
  stopWaiting: (() => void) | null;
  isClosed: boolean;
}

/** After this many failed writes without a final block between them, the disk counts as broken. */
const RESTARTS_MAX = 5;
/** Between two looks at a full disk. */
const POLL_MS = 2_000;
/** After so many looks the validator is started in any case: votes need less room than the store keeps in reserve. */
const POLLS_MAX = 10;

export function createSupervisor(deps: SupervisorDeps): Supervisor {
  const supervisor: Supervisor = {
    deps,
    injector: deps.createInjector?.({
      clock: deps.clock,
      unit: Math.random,
      delay: deps.delay,
      earlierFaults: deps.earlierFaults,
      record: deps.tracer.record,
      pause(paused) {
        // An earlier fault pauses a validator that has not started yet, which `setPaused` would ignore.
        supervisor.isPaused = paused;
        setPaused(supervisor, paused);
      },
      wake: () => supervisor.running?.runner.wake(),
    }),
    running: null,
    inTurn: createSerialQueue(),
    progress: null,
    isPaused: false,
    modeBeforePause: { type: "waiting" },
    restarts: 0,
    stopWaiting: null,
    isClosed: false,
  };
  return supervisor;
}

/** @throws StorageError if the store does not open, or its log is not that of its tip. */
export const begin = (
  supervisor: Supervisor,
  table: ChainConfig,
  signedGenesis: SignedGenesis,
  restarted: boolean,
): Promise<void> => supervisor.inTurn(() => run(supervisor, table, signedGenesis, restarted, supervisor.deps.opened));

export const restart = (supervisor: Supervisor): Promise<void> => supervisor.inTurn(() => runAgain(supervisor));

/** Stops the validator and closes its store; nothing is signed after that. */
export async function close(supervisor: Supervisor): Promise<void> {
  supervisor.isClosed = true;
  supervisor.stopWaiting?.();
  supervisor.injector?.close();
  supervisor.running?.runner.stop();
  await supervisor.inTurn(async () => undefined);
  supervisor.running?.runner.stop();
  await supervisor.running?.runner.stored();
  // After a restart the validator has another store than the one the seat was opened with.
  (supervisor.running?.runner.store ?? supervisor.deps.opened.store).close();
}

/** Pauses or resumes the validator. Resumed, it shows the mode from before the pause. */
export function setPaused(supervisor: Supervisor, paused: boolean): void {
  const { running, modeBeforePause } = supervisor;
  const { tracer } = supervisor.deps;
  const { mode } = tracer.view;
  if (running === null) return;
  supervisor.isPaused = paused;
  // A stopped validator keeps its mode; if it is restarted, it starts paused.
  if (mode.type === "stopped" || mode.type === "halted") return;
  if (paused) {
    running.runner.pause();
    showPaused(supervisor);
  } else {
    if (mode.type === "paused") tracer.record({ type: "mode", mode: modeBeforePause });
    running.runner.resume();
  }
}

function showPaused(supervisor: Supervisor): void {
  const { tracer } = supervisor.deps;
  if (tracer.view.mode.type === "paused" || tracer.view.mode.type === "halted") return;
  supervisor.modeBeforePause = tracer.view.mode;
  tracer.record({ type: "mode", mode: { type: "paused" } });
}

async function run(
  supervisor: Supervisor,
  table: ChainConfig,
  signedGenesis: SignedGenesis,
  restarted: boolean,
  from: Pick<Opened, "store" | "image">,
): Promise<void> {
  const { opened, messageVerifier, tracer, links, clock } = supervisor.deps;
  const { store, image } = restarted ? from : { store: from.store, image: await from.store.boot() };
  const present = presentTable(table, image);
  const { signingKey } = publicKeysOf(opened);
  const seat = signingKey === null ? null : seatOf(present, signingKey);
  // Where the set can change, who has keys and no seat waits for one (P31).
  const keys = seat === null && !isChanging(table) ? null : opened.keys;
  const tip =
    image.tip === null
      ? { height: 0, id: genesisBlockId(table.networkId) }
      : { height: image.tip.header.height, id: image.tip.blockId };
  const blocks = await historyOf(store, tip.height);
  const wasFull = tracer.view.storageFull;
  tracer.record({
    type: "began",
    table: tableViewOf(present),
    seat,
    tip,
    logSize: image.tip?.header.logSize ?? 0,
    blocks,
  });
  if (present.from > 1) tracer.record(setsFact(present, [foundingSet(table), ...image.sets]));
  for (const fact of await keptFacts(store, image)) tracer.record(fact);
  const why = opened.why ?? (keys === null ? "no-seat" : hadSeat(image, signingKey) ? "replaced" : "standing-in");
  if (seat === null) tracer.record({ type: "mode", mode: { type: "observing", why } });
  const runner = await startValidator({
    table,
    signedGenesis,
    store,
    image,
    keys,
    formerVrfSecret: why === "replaced" ? opened.vrfSecret : undefined,
    restarted,
    fork: forkSeenBy(supervisor),
    messageVerifier,
    clock,
    tracer,
    link: links.link,
    toExecutor: supervisor.deps.post,
    wasFull,
    isPaused: () => supervisor.isPaused,
    onStop: (stop) => void onStopped(supervisor, stop, tip.height),
    injector: supervisor.injector,
    isOfKeyFile: opened.isOfKeyFile ?? false,
    practice: image.identity.purpose === "practice" || supervisor.deps.mayLie === true,
    name: supervisor.deps.name,
    checkpoint: supervisor.deps.checkpoint,
    inOrder: supervisor.deps.inOrder,
    alwaysSkips: supervisor.deps.alwaysSkips ?? false,
    createRecorder: supervisor.deps.createRecorder,
    keep: supervisor.deps.keep,
    submitter: supervisor.deps.submitter ?? null,
    onReplaced: () => eraseKey(supervisor),
    onRecoverable: () => void restart(supervisor),
  });
  supervisor.running = { table, signedGenesis, runner, isStoreClosed: false };
  if (supervisor.isPaused) showPaused(supervisor);
  if (supervisor.progress !== null) runner.executor.report(supervisor.progress);
  links.attach(runner);
  // An earlier run may have ended, or found the disk full, before it had erased the key.
  if (image.voteFloor === NEVER && seat === null && hadSeat(image, signingKey)) eraseKey(supervisor);
}

/**
 * P32: erases the key of a validator that has lost its seat. `close` waits for that. After a failure, the store still lets
 * the key sign no vote, and the next start tries again.
 */
function eraseKey({ inTurn, deps }: Supervisor): void {
  inTurn(async () => deps.opened.retire?.()).catch(() => undefined);
}

/** Restarts after a failed write (P16), on a full disk once there is room. Any other stop is final and shown to the page. */
async function onStopped(supervisor: Supervisor, stop: Stop, from: Height): Promise<void> {
  const { tracer, links, post } = supervisor.deps;
  links.detach();
  tracer.record(traceOf(stop));
  if (stop.type === "halt") return;
  if (stop.type === "wrongChain")
    return post({ type: "refused", what: "genesis", code: stop.rejection.code, detail: stop.rejection.detail });
  if (stop.type === "assertion") return post({ type: "failed", code: "crash", detail: messageOf(stop.error) });
  if ((supervisor.running?.runner.node.core.tip.height ?? from) > from) supervisor.restarts = 0;
  if (stop.error.code === "quota") awaitRoom(supervisor, stop.error);
  else if (supervisor.restarts++ < RESTARTS_MAX) await restart(supervisor);
  else giveUp(supervisor, "storage", stop.error.message);
}

function forkSeenBy({ running }: Supervisor): Fork | undefined {
  const mode = running?.runner.node.core.mode;
  return mode?.type === "stopped" ? mode.fork : undefined;
}

/** P24: if the store cannot take a fork, the trace is the last place for its certificates. */
function giveUp(supervisor: Supervisor, code: "storage" | "seat-lost", detail: string): void {
  const fork = forkSeenBy(supervisor);
  if (fork !== undefined) supervisor.deps.tracer.record(haltedFact(fork));
  supervisor.deps.post({ type: "failed", code, detail });
}

/** Restarts when the store has its reserve again (P22). The same wait serves for a store that is locked. */
function awaitRoom(supervisor: Supervisor, error: StorageError, looks = 1): void {
  const { clock, post } = supervisor.deps;
  if (supervisor.isClosed) return;
  const code = error.code === "quota" ? "disk-full" : "store-busy";
  if (looks === 1) post({ type: "warning", warning: { code, detail: error.message } });
  const stopWaiting = clock.schedule(POLL_MS, () => void poll());
  supervisor.stopWaiting = stopWaiting;

  async function poll(): Promise<void> {
    // A store that was closed for a failed restart does not answer: only the next restart tells.
    const usage = await supervisor.running?.runner.store.usage().catch(() => undefined);
    if (supervisor.stopWaiting !== stopWaiting) return;
    const isFull = usage !== undefined && usage.quotaBytes !== null && usage.usedBytes >= usage.quotaBytes;
    if (isFull && looks < POLLS_MAX) awaitRoom(supervisor, error, looks + 1);
    else await restart(supervisor);
  }
}

async function runAgain(supervisor: Supervisor): Promise<void> {
  const { running } = supervisor;
  const { opened, links, post } = supervisor.deps;
  if (running === null || supervisor.isClosed) return;
  supervisor.stopWaiting?.();
  const hasWaited = supervisor.stopWaiting !== null;
  supervisor.stopWaiting = null;
  running.runner.stop();
  links.detach();
  let reopened: Pick<Opened, "store" | "image"> | undefined;
  try {
    await running.runner.stored();
    running.isStoreClosed = true;
    running.runner.store.close();
    reopened = await opened.reopen();
    if (hasWaited) post({ type: "warning", warning: null });
    await run(supervisor, running.table, running.signedGenesis, true, reopened);
  } catch (error) {
    reopened?.store.close();
    if (error instanceof StorageError && (error.code === "quota" || error.code === "blocked"))
      return awaitRoom(supervisor, error);
    const lost = error instanceof StorageError && error.code === "lost";
    giveUp(supervisor, lost ? "seat-lost" : "storage", String(error));
  }
}

/** Why a validator stopped, as an event of the trace. */
function traceOf(stop: Stop): TraceFact {
  if (stop.type === "halt") return haltedFact(stop.certificates);
  if (stop.type === "wrongChain")
    return { type: "mode", mode: { type: "stopped", code: stop.rejection.code, detail: stop.rejection.detail } };
  const code = stop.type === "assertion" ? "crash" : `storage-${stop.error.code}`;
  return { type: "mode", mode: { type: "stopped", code, detail: messageOf(stop.error) } };
}

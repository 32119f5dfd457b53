/** Runs the validator of `npm run validator`, in the process that owns its store and its links. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { awaitingSpace } from "@/extras/headless/cli/awaitSpace";
import { respondTo } from "@/extras/headless/cli/control/seats";
import { serveControl } from "@/extras/headless/cli/control/socket";
import { EARLIER_RUNS } from "@/extras/headless/cli/supervise";
import { submitAlloc } from "@/extras/headless/ethereum/alloc";
import { keepExecutor } from "@/extras/headless/ethereum/execution";
import { checkEndpoint } from "@/extras/headless/ethereum/l1";
import type { Emit } from "@/extras/headless/events";
import { type HeadlessEvent, report } from "@/extras/headless/events";
import { exportForks, FORK_FILE } from "@/extras/headless/forkFile";
import { type Headless, openHeadless } from "@/extras/headless/headless";
import { createServerFetch } from "@/extras/headless/serverFetch";
import { reportWaits } from "@/extras/headless/waiting";
import { describeFileError } from "@/lib/base/fileError";
import { FILE_MODE } from "@/lib/base/files/privateFiles";
import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import { readMonitorAddress } from "@/lib/cli/monitorAddress";
import { harmIn } from "@/lib/protocol/chain/harm";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { paramsIn } from "@/lib/validator/session/state";
import { tableLinkOf } from "@/lib/validator/session/tableLink";
import { fillingGap } from "./continuity";
import { checkFounding } from "./founded";
import { keepWarning } from "./keep";
import type { Monitor } from "./monitor";
import type { CommandOptions } from "./options";
import { NO_VITALS, type Vitals } from "./readiness";
import { type LineDeps, notStarted } from "./submitLines";
import { type VitalsWatch, watchVitals } from "./vitals";

export interface Seat {
  /** Resolves to the exit code, after the last event. */
  readonly ended: Promise<number>;
  readonly submit: LineDeps["submit"];
  stop(): void;
}

export interface Restart {
  /** The last block that the crashed run reported; null if it reported none. */
  readonly height: Height | null;
}

/**
 * @param restart null for the first run
 * @param linkOf for a test that changes the messages of the executor
 */
export function runSeat(options: CommandOptions, restart: Restart | null, emit: Emit, linkOf = tableLinkOf): Seat {
  let headless: Headless | null = null;
  let monitor: Monitor | null = null;
  let watch: VitalsWatch | null = null;
  let starting = NO_VITALS;
  const vitals = (): Vitals => watch?.read() ?? starting;
  let end = (_code: number): void => undefined;
  const ending = new Promise<number>((resolve) => {
    end = resolve;
  });
  const gap = fillingGap(restart?.height ?? null, () => headless?.api, emit);

  const take = options.isServerOptional ? ignoringAbsentServer(options.origin, handle) : handle;

  function handle(event: HeadlessEvent): void {
    monitor?.count(event);
    void gap(event);
    if (event.event === "failed") end(1);
    const params = headless ? paramsIn(headless.session.store.getState()) : undefined;
    for (const warning of [keepWarning(event, options.keep, params), harmWarning(event, params)])
      if (warning) take(warning);
  }

  /** Listens first, so that a port that is in use ends the command before it takes a seat. */
  async function runMonitored(): Promise<number> {
    const refusal = haltRefusal(options.folder);
    const opened = refusal === null ? await monitorIfWanted(vitals) : err(refusal);
    if (!opened.ok) {
      console.error(opened.error);
      return 1;
    }
    monitor = opened.value;
    return run().finally(() => monitor?.close());
  }

  async function run(): Promise<number> {
    const fetch = serverFetchOf(options, restart, take);
    const warn = (code: string, detail: string) => take({ event: "warning", code, detail });
    const { refusal, watch: markFounding } = checkFounding(options, take);
    const awaitSpace = awaitingSpace(ending, (detail) => {
      starting = { ...NO_VITALS, view: { ...NO_VITALS.view, storageFull: true } };
      warn("disk-full", detail);
    });
    const opened = await openHeadless({ ...options, warn, fetch, awaitSpace, isFounded: refusal !== null });
    starting = NO_VITALS;
    if (!opened.ok) {
      console.error(opened.error);
      return 1;
    }
    const unseeded = await seedIfWanted(options, ending, take);
    if (unseeded !== null) return opened.value.close().then(() => unseeded);
    headless = opened.value;
    const { session, pending, close } = headless;
    process.once("unhandledRejection", (reason) => take({ event: "failed", code: "crash", detail: String(reason) }));
    take({ event: "listening", peers: headless.address, metrics: monitor?.url ?? null });
    markFounding(session.store);
    exportForks(session, options.folder, warn);
    report(session, notingHalt(options.folder, take));
    const executor = keepExecutor({ session, folder: options.folder, l1: options.l1, linkOf, emit: take });
    watch = watchVitals(session, take, executor.read, refusal?.detail);
    const stopReporting = reportWaits(session.store, take, options.genesis?.genesis.validators, refusal);
    const closeControl = await openControl(options, headless, vitals, take);
    if (restart === null) checkEndpoint(session, options, take);
    void session.start();
    const stopping = new AbortController();
    void submitAlloc(session, options, stopping.signal, take);
    const code = await ending;
    stopping.abort();
    watch.stop();
    closeControl();
    stopReporting();
    // The lock of the folder also covers the executor's file.
    await executor.close();
    const notFinal = await pending();
    await close();
    if (notFinal > 0) take(pendingWarning(notFinal, options.folder));
    await gap({ event: "stopped" });
    return code;
  }

  return {
    ended: runMonitored(),
    async submit(line, salt, retryFrom) {
      if (headless === null) throw notStarted();
      const tx = { payload: new Uint8Array(line), namespace: 0, salt: new Uint8Array(salt) };
      const { txId, duplicate } = await headless.session.node().ask({ type: "submit", ...tx, retryFrom });
      return { id: txId, duplicate };
    },
    stop: () => end(0),
  };
}

function serverFetchOf(options: CommandOptions, restart: Restart | null, emit: Emit) {
  // A proxy's refusal is not fatal after a restart: the URL is known to be correct, and a table runs without its
  // server. At the default address, another program may be the one that refuses.
  const onRefused = (detail: string) =>
    restart === null && !options.isServerOptional
      ? emit({ event: "failed", code: "proxy-refused", detail })
      : undefined;
  return createServerFetch({ origin: options.origin, authorization: options.authorization, onRefused });
}

/** E21. Resolves to null if the validator can start, or else to the exit code. */
async function seedIfWanted(
  { from, folder, genesis }: CommandOptions,
  ending: Promise<number>,
  emit: Emit,
): Promise<number | null> {
  if (from === undefined || genesis === undefined) return null;
  const stopping = new AbortController();
  void ending.then(() => stopping.abort());
  let steps = 0;
  const { seedValidator } = await import("@/extras/ethereum/snapshotFile/install");
  try {
    await seedValidator(from, folder, genesis.genesis, () => {
      stopping.signal.throwIfAborted();
      if (steps++ === 0) emit({ event: "waiting", what: "executor", detail: `the import of ${from}` });
    });
    return null;
  } catch (error) {
    if (stopping.signal.aborted) return ending;
    console.error(`Cannot start from the snapshot ${from}: ${describeFileError(error)}`);
    return 1;
  }
}

/** Some file systems have no sockets. The validator then runs without `roundtable seats`. */
const openControl = (
  { folder, identity, origin }: CommandOptions,
  headless: Headless,
  vitals: () => Vitals,
  emit: Emit,
) =>
  serveControl(folder, (line) =>
    respondTo(line, { ...headless, vitals, origin, hasKeyFile: identity !== undefined }),
  ).catch((error) => {
    emit({
      event: "warning",
      code: "no-control",
      detail: `the seats command will not work: ${describeFileError(error)}`,
    });
    return (): void => undefined;
  });

async function monitorIfWanted(vitals: () => Vitals): Promise<Result<Monitor | null, string>> {
  const address = readMonitorAddress(process.env);
  if (!address.ok) return address;
  if (address.value === null) return ok(null);
  const { openMonitor } = await import("./monitor");
  return openMonitor(address.value, vitals, EARLIER_RUNS ?? 0);
}

const pendingWarning = (count: number, folder: string): HeadlessEvent => ({
  event: "warning",
  code: "not-final",
  detail: `${countOf(count, "accepted transaction is", "accepted transactions are")} not final. Start this validator again with the folder ${folder}, which may have the only copy.`,
});

// P40: a table can have a harmful value from its history, or from the server's API.

/** Warns when the validator becomes ready, because until then it may not know of an amendment that has corrected the value. */
export function harmWarning(event: HeadlessEvent, params: Params | undefined): HeadlessEvent | null {
  const harm = params && event.event === "readiness" && !event.reason ? harmIn(params) : undefined;
  if (harm === undefined) return null;
  return { event: "warning", code: "harmful-value", detail: `${harm}. Correct it with \`roundtable amend\`` };
}

export function ignoringAbsentServer(origin: string, emit: Emit): Emit {
  const detail = `a --peer that has the table, or a server that starts the table (--server, default ${origin})`;
  let hasResponded = false;
  return (event) => {
    hasResponded ||= event.event === "online";
    if (hasResponded) return emit(event);
    if (event.event === "offline" || (event.event === "warning" && event.code === "unreachable")) return;
    emit(event.event === "waiting" && event.what === "server" ? { ...event, detail } : event);
  };
}

// P24: the file `halted` in a validator's folder. A validator exits when it first sees a fork. After a restart it stays up, halted
// by its store, so that its readiness and its metrics report the fork.

const HALTED_FILE = "halted";

/** Passes events on. Notes a new halt in the folder, and turns a known one into a warning. */
export const notingHalt =
  (folder: string, emit: Emit): Emit =>
  (event) => {
    if (event.event !== "failed" || event.code !== "halted") return emit(event);
    const path = join(folder, HALTED_FILE);
    const detail = `${event.detail}; the evidence is in ${join(folder, FORK_FILE)}`;
    if (existsSync(path)) return emit({ event: "warning", code: "halted", detail });
    try {
      writeFileSync(path, `${detail}\n`, { mode: FILE_MODE });
    } catch (error) {
      emit({ event: "warning", code: "storage", detail: String(error) });
    }
    emit({ ...event, detail });
  };

/** Releases before 2.0.0 stored no certificates, so only their file, which names no evidence, tells of the halt. Null otherwise. */
export function haltRefusal(folder: string): string | null {
  const path = join(folder, HALTED_FILE);
  if (!existsSync(path) || readFileSync(path, "utf8").includes(FORK_FILE)) return null;
  return `This validator has seen two final blocks at one height, as ${path} records, and must not vote again. Create a new table without the faulty validators.`;
}

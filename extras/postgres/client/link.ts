/**
 * The connections of one process to Postgres, which all go to one host. A watchdog checks that host once a second on a
 * connection of its own. If the host is silent, gone or read-only, the watchdog destroys the pool and dials all hosts
 * again. Until it has found a host, queries fail at once.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { PostgresPoolClient } from "kysely";
import type { HostConfig } from "./authentication";
import { type Dialed, dial, isWritable, readOnlyFault } from "./dial";
import { codeIn, connectFault, isPermanent, messageIn, NO_SUCH_TABLE, READ_ONLY, statementFault } from "./faults";
import { DatabaseFault, type DatabaseHealth } from "./health";
import { type HostPool, openHostPool } from "./pool";
import type { Target } from "./target";

export interface LinkDeps {
  readonly target: Target;
  readonly health: DatabaseHealth;
  /** Including the watchdog's connection. */
  readonly connectionsMax: number;
  readonly beatMs: number;
  readonly responseMs: number;
  /** Called for each new pool, and after a statement has failed because a database table is missing. */
  ensureSchema(): Promise<void>;
  onReconnect(): void;
}

export interface Link {
  /** One round of the watchdog. @throws DatabaseFault if no host can be used */
  check(): Promise<void>;
  /** Starts repeating `check`, and reports the results to `health`. */
  watch(): void;
  config(): HostConfig | undefined;
  /** @param limitMs timeout of each statement @throws DatabaseFault */
  connect(limitMs: number): Promise<PostgresPoolClient>;
  end(): Promise<void>;
}

interface Current {
  /** The watchdog's connection. */
  readonly dialed: Dialed;
  readonly pool: HostPool;
}

interface State extends LinkDeps {
  phase: "starting" | "watching" | "closed";
  current: Current | undefined;
  /** Why there is no current host. */
  fault: DatabaseFault;
  hasSchema: boolean;
  /** Aborted to end the watchdog's pause early. */
  pause: AbortController;
}

const CLOSED = new DatabaseFault("unreachable", "the pool is closed", false);

export function createLink(deps: LinkDeps): Link {
  const pause = new AbortController();
  const state: State = { ...deps, phase: "starting", current: undefined, fault: CLOSED, hasSchema: false, pause };
  return {
    check: () => check(state),
    watch: () => void watch(state),
    config: () => state.current?.dialed.config,
    async connect(limitMs) {
      const { current } = state;
      if (current === undefined) throw state.fault;
      return current.pool.connect(limitMs).catch((fault: DatabaseFault) => {
        if (current === state.current && state.phase === "watching") state.health.note(fault);
        throw fault;
      });
    },
    async end() {
      const { current } = state;
      state.phase = "closed";
      state.current = undefined;
      state.fault = CLOSED;
      state.pause.abort();
      void current?.dialed.client.end();
      await current?.pool.end();
      current?.dialed.destroy();
    },
  };
}

async function watch(state: State): Promise<void> {
  state.phase = "watching";
  while (state.phase === "watching") {
    state.pause = new AbortController();
    await sleep(state.beatMs, undefined, { ref: false, signal: state.pause.signal }).catch(() => undefined);
    await check(state).catch((error) => {
      if (state.phase !== "watching") return;
      state.fault = connectFault(error);
      state.health.report("connection", state.fault);
    });
  }
}

async function check(state: State): Promise<void> {
  if (state.current !== undefined) await probe(state, state.current);
  if (state.phase === "closed") return;
  // A session that began read-only may stay so. Only a new connection shows that writes are possible again.
  if (state.current?.dialed.isWritable !== true) {
    const dialed = await dial(state.target, state.responseMs);
    if (state.current === undefined || dialed.isWritable) await adopt(state, dialed);
    else dialed.destroy();
  }
  if (!state.hasSchema) await state.ensureSchema();
  state.hasSchema = true;
  const dialed = state.current?.dialed;
  if (dialed !== undefined) state.health.report("connection", dialed.isWritable ? null : readOnlyFault(dialed));
}

/** Drops the host if it is silent or gone, or has become read-only. */
async function probe(state: State, current: Current): Promise<void> {
  const { dialed, pool } = current;
  try {
    if (!(await isWritable(dialed, state.responseMs)) && dialed.isWritable) drop(state, current, readOnlyFault(dialed));
    pool.widen();
  } catch (error) {
    drop(state, current, goneFault(dialed, error));
  }
}

const goneFault = ({ label }: Dialed, error: unknown): DatabaseFault =>
  new DatabaseFault("unreachable", `${label}: ${messageIn(error)}`);

async function adopt(state: State, dialed: Dialed): Promise<void> {
  const pool = await openHostPool({
    config: dialed.config,
    connectionsMax: state.connectionsMax - 1,
    graceMs: state.beatMs,
    explain: (error) => explain(state, next, error),
  });
  const next: Current = { dialed, pool };
  if (state.phase === "closed") return dialed.destroy();
  state.current?.pool.destroy();
  state.current?.dialed.destroy();
  dialed.client.on("error", (error) => drop(state, next, goneFault(dialed, error)));
  state.current = next;
  state.hasSchema = false;
  if (state.phase === "watching") state.onReconnect();
}

/** Updates the link's state after a failed statement, and returns the error to throw to the caller. */
function explain(state: State, current: Current, error: unknown): DatabaseFault {
  const code = codeIn(error);
  const isSilent = error instanceof DatabaseFault;
  const fault = isSilent ? error : statementFault(error);
  if (fault === null) {
    // During the start, the caller reports the error and gives up.
    if (isPermanent(code) && state.phase === "watching") state.health.name(code, messageIn(error));
    return new DatabaseFault("failing", messageIn(error), !isPermanent(code));
  }
  if (code === NO_SUCH_TABLE) state.hasSchema = false;
  // A connection that is silent or read-only stays so, and the other connections to that host are suspect.
  if (isSilent || (code === READ_ONLY && current.dialed.isWritable)) drop(state, current, fault);
  // A statement timeout is reported too: a commit that waits for a missing standby hangs although the host responds.
  if (code !== READ_ONLY && state.phase === "watching") state.health.note(fault);
  return fault;
}

function drop(state: State, current: Current, fault: DatabaseFault): void {
  if (current !== state.current) return;
  state.current = undefined;
  state.fault = fault;
  current.pool.destroy();
  current.dialed.destroy();
  state.health.report("connection", fault);
  state.pause.abort();
}

/**
 * The connections of one process to Postgres, which all go to one host. A watchdog checks that host once a second on a
 * connection of its own. If the host is silent, gone or read-only, the watchdog destroys the pool and dials all hosts
 * again. Until it has found a host, queries fail at once.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { PostgresPoolClient } from "kysely";
import type { HostConfig } from "./authentication";
import { type Dialed, dial, isWritable, readOnlyError } from "./dial";
import { codeIn, connectError, isPermanent, messageIn, NO_SUCH_TABLE, READ_ONLY, statementError } from "./errors";
import { DatabaseFailure, type DatabaseHealth } from "./health";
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
  /** One round of the watchdog. @throws DatabaseFailure if no host can be used */
  check(): Promise<void>;
  /** Starts repeating `check`, and reports the results to `health`. */
  watch(): void;
  config(): HostConfig | undefined;
  /** @param limitMs timeout of each statement @throws DatabaseFailure */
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
  error: DatabaseFailure;
  hasSchema: boolean;
  /** Aborted to end the watchdog's pause early. */
  pause: AbortController;
}

const CLOSED = new DatabaseFailure("unreachable", "the pool is closed", false);

export function createLink(deps: LinkDeps): Link {
  const pause = new AbortController();
  const state: State = { ...deps, phase: "starting", current: undefined, error: CLOSED, hasSchema: false, pause };
  return {
    check: () => check(state),
    watch: () => void watch(state),
    config: () => state.current?.dialed.config,
    async connect(limitMs) {
      const { current } = state;
      if (current === undefined) throw state.error;
      return current.pool.connect(limitMs).catch((error: DatabaseFailure) => {
        if (current === state.current && state.phase === "watching") state.health.note(error);
        throw error;
      });
    },
    async end() {
      const { current } = state;
      state.phase = "closed";
      state.current = undefined;
      state.error = CLOSED;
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
      state.error = connectError(error);
      state.health.report("connection", state.error);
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
  if (dialed !== undefined) state.health.report("connection", dialed.isWritable ? null : readOnlyError(dialed));
}

/** Drops the host if it is silent or gone, or has become read-only. */
async function probe(state: State, current: Current): Promise<void> {
  const { dialed, pool } = current;
  try {
    if (!(await isWritable(dialed, state.responseMs)) && dialed.isWritable) drop(state, current, readOnlyError(dialed));
    pool.widen();
  } catch (error) {
    drop(state, current, goneError(dialed, error));
  }
}

const goneError = ({ label }: Dialed, error: unknown): DatabaseFailure =>
  new DatabaseFailure("unreachable", `${label}: ${messageIn(error)}`);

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
  dialed.client.on("error", (error) => drop(state, next, goneError(dialed, error)));
  state.current = next;
  state.hasSchema = false;
  if (state.phase === "watching") state.onReconnect();
}

/** Updates the link's state after a failed statement, and returns the error to throw to the caller. */
function explain(state: State, current: Current, error: unknown): DatabaseFailure {
  const code = codeIn(error);
  const isSilent = error instanceof DatabaseFailure;
  const thrown = isSilent ? error : statementError(error);
  if (thrown === null) {
    // During the start, the caller reports the error and gives up.
    if (isPermanent(code) && state.phase === "watching") state.health.name(code, messageIn(error));
    return new DatabaseFailure("failing", messageIn(error), !isPermanent(code));
  }
  if (code === NO_SUCH_TABLE) state.hasSchema = false;
  // A connection that is silent or read-only stays so, and the other connections to that host are suspect.
  if (isSilent || (code === READ_ONLY && current.dialed.isWritable)) drop(state, current, thrown);
  // A statement timeout is reported too: a commit that waits for a missing standby hangs although the host responds.
  if (code !== READ_ONLY && state.phase === "watching") state.health.note(thrown);
  return thrown;
}

function drop(state: State, current: Current, error: DatabaseFailure): void {
  if (current !== state.current) return;
  state.current = undefined;
  state.error = error;
  current.pool.destroy();
  current.dialed.destroy();
  state.health.report("connection", error);
  state.pause.abort();
}

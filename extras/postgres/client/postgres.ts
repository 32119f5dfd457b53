/**
 * The one way in which web servers and gateways open Postgres: it reads DATABASE_URL, waits for the database, creates the
 * schema, and leaves the connections to a watchdog (link.ts).
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Kysely, PostgresDialect, sql } from "kysely";
import type { HostConfig } from "./authentication";
import { createDatabaseHealth, DatabaseFailure, type DatabaseHealth } from "./health";
import { createLink } from "./link";
import { readTarget } from "./target";

export interface Timing {
  /** Interval between two checks, and between two connection attempts. */
  readonly beatMs: number;
  /** Timeout for opening a connection, for getting one from the pool, and for the watchdog's query. */
  readonly responseMs: number;
  /** Timeout for one statement. */
  readonly statementMs: number;
}

export const TIMING: Timing = { beatMs: 1_000, responseMs: 5_000, statementMs: 6_000 };
/** Timeout for statements that scan a whole database table. */
const SLOW_STATEMENT_MS = 10 * 60_000;

/** A fault stays active for longer than a retried statement takes to time out again, so the state does not flap. */
export const createHealth = (log: (line: string) => void, { statementMs, beatMs }: Timing): DatabaseHealth =>
  createDatabaseHealth(log, statementMs + 2 * beatMs);

export interface Schema<T> {
  /** If the database has all of these tables and indexes, `create` is not called. */
  readonly relations: readonly string[];
  /**
   * Creates the missing tables and indexes. It must skip the other indexes, because only a table's owner may run
   * CREATE INDEX, even with IF NOT EXISTS.
   */
  create(database: Kysely<T>, isMissing: (relation: string) => boolean): Promise<void>;
}

export interface PostgresOptions<T> {
  readonly url: string;
  readonly schema: Schema<T>;
  /** Including the watchdog's connection. */
  readonly connectionsMax: number;
  readonly timing: Timing;
  log(line: string): void;
  /** Called for each new pool after the first. The host may be a different one, with different data. */
  onReconnect?(): void;
}

export interface Postgres<T> {
  /** Every query that fails rejects with a DatabaseFailure. */
  readonly database: Kysely<T>;
  /** The same connections, with a long limit for each statement. */
  readonly slow: Kysely<T>;
  readonly health: DatabaseHealth;
  /** The configuration for opening another connection to the current host; undefined while there is no host. */
  config(): HostConfig | undefined;
  close(): Promise<void>;
}

/**
 * Resolves when the database has the schema. While the database is down, the log says so and this function waits.
 * @throws if the URL is invalid, or the database refuses it for a reason that waiting does not cure
 */
export async function openPostgres<T>(options: PostgresOptions<T>): Promise<Postgres<T>> {
  const { url, schema, timing, log } = options;
  const target = readTarget(url, process.env);
  if (!target.ok) throw new Error(target.error);
  for (const warning of target.value.warnings) log(warning);
  const health = createHealth(log, timing);
  const link = createLink({
    ...timing,
    target: target.value,
    health,
    connectionsMax: options.connectionsMax,
    ensureSchema: () => createSchema(database, schema),
    onReconnect: () => options.onReconnect?.(),
  });
  const kysely = (limitMs: number): Kysely<T> =>
    new Kysely<T>({ dialect: new PostgresDialect({ pool: { connect: () => link.connect(limitMs), end: link.end } }) });
  const database = kysely(timing.statementMs);
  await untilAvailable(link.check, health, timing).catch(async (error) => {
    health.close();
    await link.end();
    throw error;
  });
  link.watch();
  return {
    database,
    slow: kysely(SLOW_STATEMENT_MS),
    health,
    config: link.config,
    async close() {
      health.close();
      await link.end();
    },
  };
}

/** Retries startup work for as long as it fails with a transient fault. @throws any other fault */
export async function untilAvailable<T>(work: () => Promise<T>, health: DatabaseHealth, timing: Timing): Promise<T> {
  for (; ; await sleep(timing.beatMs)) {
    try {
      const result = await work();
      health.report("start", null);
      return result;
    } catch (error) {
      if (!(error instanceof DatabaseFailure && error.isPassing)) throw error;
      health.report(
        "start",
        new DatabaseFailure(error.kind, `${error.message}. Waiting for the database before starting`),
      );
    }
  }
}

/** An arbitrary ID for the advisory lock that guards schema creation. Concurrent CREATEs of one table would fail. */
const SCHEMA_LOCK = 7_305_117;

async function createSchema<T>(database: Kysely<T>, { relations, create }: Schema<T>): Promise<void> {
  const missing = await sql<{ name: string }>`
    select name from unnest(${relations}::text[]) as name where to_regclass(name) is null`.execute(database);
  if (missing.rows.length === 0) return;
  await database.transaction().execute(async (change) => {
    await sql`select pg_advisory_xact_lock(${SCHEMA_LOCK})`.execute(change);
    await create(change, (relation) => missing.rows.some(({ name }) => name === relation));
  });
}

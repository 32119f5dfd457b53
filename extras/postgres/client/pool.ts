/** A pool of connections to one Postgres host, in which every statement has a time limit. */
import { Socket } from "node:net";
import type { PostgresPoolClient } from "kysely";
import type { Pool, PoolClient } from "pg";
import type { HostConfig } from "./authentication";
import { inTime } from "./dial";
import { codeIn, connectError, TOO_MANY_CONNECTIONS } from "./errors";

export interface HostPool {
  /** @param limitMs timeout of each statement @throws DatabaseFailure */
  connect(limitMs: number): Promise<PostgresPoolClient>;
  /** Allows the full number of connections again, after the server has refused some. */
  widen(): void;
  /** Waits a moment for statements that are running, then destroys the pool. */
  end(): Promise<void>;
  /** Closes all sockets at once, which fails the statements that are running. */
  destroy(): void;
}

export interface HostPoolOptions {
  readonly config: HostConfig;
  readonly connectionsMax: number;
  /** How long after a statement's limit the server may take to report the timeout itself. */
  readonly graceMs: number;
  /** Takes the error of a statement; returns the error to throw. */
  explain(error: unknown): Error;
}

/**
 * With these timeouts, Postgres itself ends a statement or transaction whose client has gone, and frees its locks. If
 * the operator has set a lower timeout, that one is kept. They are not startup parameters because PgBouncer refuses
 * those.
 */
const SET_LIMITS = `
  select set_config(name, least(nullif(reset_val::int, 0), $1)::text, false) from pg_settings
  where name in ('statement_timeout', 'idle_in_transaction_session_timeout')`;

export async function openHostPool({ config, connectionsMax, graceMs, explain }: HostPoolOptions): Promise<HostPool> {
  const { default: pg } = await import("pg");
  const sockets = new Set<Socket>();
  const limits = new WeakMap<PoolClient, number>();
  const stream = (): Socket => {
    const socket = new Socket().once("close", () => sockets.delete(socket));
    sockets.add(socket);
    return socket;
  };
  // One connection stays open, so that this process is not locked out when the database runs short of connections.
  const pool = new pg.Pool({ ...config, stream, min: 1, max: connectionsMax });
  // An error event without a listener would crash the process. The pool drops a broken connection by itself.
  pool.on("error", () => undefined);
  pool.on("connect", (client) => void client.on("error", () => undefined));

  async function connect(limitMs: number): Promise<PostgresPoolClient> {
    const client = await acquire(pool);
    const run = (text: string, values: readonly unknown[]) =>
      inTime(client.query(text, [...values]), limitMs + graceMs).catch((error) => Promise.reject(explain(error)));
    if (limits.get(client) !== limitMs) {
      await run(SET_LIMITS, [limitMs]).catch((error) => {
        client.release(true);
        throw error;
      });
      limits.set(client, limitMs);
    }
    // Kysely passes a cursor only if it is configured with pg-cursor.
    const query = (text: unknown, values: readonly unknown[] = []): unknown => run(String(text), values);
    return { query: query as PostgresPoolClient["query"], release: (discard?: boolean) => client.release(discard) };
  }

  function destroy(): void {
    if (!pool.ending) void pool.end();
    for (const socket of sockets) socket.destroy();
  }

  return {
    connect,
    destroy,
    widen() {
      pool.options.max = connectionsMax;
    },
    async end() {
      await inTime(pool.end(), graceMs).catch(() => undefined);
      destroy();
    },
  };
}

/** If the server refuses one more connection, the pool shrinks, and the caller waits for a connection that is open. */
async function acquire(pool: Pool): Promise<PoolClient> {
  for (let triesLeft = pool.options.max; ; triesLeft--) {
    try {
      return await pool.connect();
    } catch (error) {
      if (codeIn(error) !== TOO_MANY_CONNECTIONS || pool.totalCount === 0 || triesLeft === 0) throw connectError(error);
      pool.options.max = pool.totalCount;
    }
  }
}

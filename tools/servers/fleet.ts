/**
 * Starts several web servers that share one Postgres database, all on this machine. A simulated load balancer sends
 * requests to the servers in turn, and tries the next server if a connection is refused.
 */

import { type Postgres, startPostgres } from "@/extras/postgres/testing/postgres";
import { programArgs } from "@/lib/cli/tools";
import { type Started, startProcess } from "@/tools/harness/process";

export interface WebServer {
  readonly origin: string;
  /** Kills the server, simulating a crash. */
  kill(): Promise<unknown>;
  /** Restarts the server on the same port. */
  restart(): Promise<void>;
}

export interface Fleet {
  readonly postgres: Postgres;
  readonly servers: readonly WebServer[];
  /** Sends a request through the load balancer. The URL's origin is ignored. */
  readonly fetch: typeof globalThis.fetch;
  end(): Promise<void>;
}

/** @param settings Postgres settings */
export async function startFleet(size: number, settings: Readonly<Record<string, string>> = {}): Promise<Fleet> {
  const postgres = await startPostgres(settings);
  try {
    const servers = await Promise.all(Array.from({ length: size }, () => startServer(postgres.url)));
    return {
      postgres,
      servers,
      fetch: balanced(servers),
      async end() {
        await Promise.all(servers.map((server) => server.kill()));
        await postgres.remove();
      },
    };
  } catch (error) {
    await postgres.remove();
    throw error;
  }
}

async function startServer(databaseUrl: string): Promise<WebServer> {
  let started: Started;
  let port = "0";

  async function start(): Promise<void> {
    const env = { DATABASE_URL: databaseUrl, PORT: port, NODE_ENV: "production" };
    started = startProcess(process.execPath, programArgs("tools/servers/program.ts"), { env, ipc: true });
    [port] = await started.line(/(?<=^port )\d+$/m);
  }

  await start();
  return {
    get origin() {
      return `http://127.0.0.1:${port}`;
    },
    restart: start,
    kill: () => started.end("SIGKILL"),
  };
}

function balanced(servers: readonly WebServer[]): typeof globalThis.fetch {
  let turn = 0;
  return async (input, init) => {
    const { pathname, search } = new URL(String(input), "http://table.invalid");
    turn += 1;
    let error: unknown;
    for (let tried = 0; tried < servers.length; tried++) {
      const { origin = "" } = servers[(turn + tried) % servers.length] ?? {};
      try {
        return await fetch(`${origin}${pathname}${search}`, init);
      } catch (cause) {
        error = cause;
        if (!isRefused(cause)) throw cause;
      }
    }
    throw error;
  };
}

/**
 * A refused connection is safe to retry because nothing was sent. After any later failure, the server may have
 * processed the request.
 */
const isRefused = (error: unknown): boolean =>
  error instanceof Error && (error.cause as NodeJS.ErrnoException | undefined)?.code === "ECONNREFUSED";

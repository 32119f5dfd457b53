/**
 * Starts several web servers that share one Postgres database, all on this machine. A simulated load balancer sends
 * requests to the servers in turn, and tries the next server if a connection is refused.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { programArgs } from "@/lib/cli/tools";
import { type Postgres, startPostgres } from "@/lib/network/testing/postgres";

export interface WebServer {
  readonly origin: string;
  readonly process: ChildProcess;
  /** Kills the server, simulating a crash. */
  kill(): Promise<void>;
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
  } catch (fault) {
    await postgres.remove();
    throw fault;
  }
}

async function startServer(databaseUrl: string): Promise<WebServer> {
  let child: ChildProcess;
  let port = 0;

  async function start(): Promise<void> {
    const [launcher, program] = programArgs("tools/servers/program.ts");
    child = fork(launcher, [program], {
      execArgv: ["--expose-gc"],
      env: { ...process.env, DATABASE_URL: databaseUrl, PORT: String(port), NODE_ENV: "production" },
    });
    const [address] = (await Promise.race([once(child, "message"), failedStart(child)])) as [AddressInfo];
    port = address.port;
  }

  await start();
  return {
    get origin() {
      return `http://127.0.0.1:${port}`;
    },
    get process() {
      return child;
    },
    restart: start,
    async kill() {
      if (child.exitCode !== null || child.signalCode !== null) return;
      const gone = once(child, "exit");
      child.kill("SIGKILL");
      await gone;
    },
  };
}

async function failedStart(child: ChildProcess): Promise<never> {
  const [code] = await once(child, "exit");
  throw new Error(`A server exited with code ${code} before it was ready.`);
}

function balanced(servers: readonly WebServer[]): typeof globalThis.fetch {
  let turn = 0;
  return async (input, init) => {
    const { pathname, search } = new URL(String(input), "http://table.invalid");
    turn += 1;
    let fault: unknown;
    for (let tried = 0; tried < servers.length; tried++) {
      const { origin = "" } = servers[(turn + tried) % servers.length] ?? {};
      try {
        return await fetch(`${origin}${pathname}${search}`, init);
      } catch (cause) {
        fault = cause;
        if (!isRefused(cause)) throw cause;
      }
    }
    throw fault;
  };
}

/**
 * A refused connection is safe to retry because nothing was sent. After any later failure, the server may have
 * processed the request.
 */
const isRefused = (fault: unknown): boolean =>
  fault instanceof Error && (fault.cause as NodeJS.ErrnoException | undefined)?.code === "ECONNREFUSED";

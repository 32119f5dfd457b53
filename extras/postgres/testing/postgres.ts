/**
 * A real Postgres of its own for tests, in a temporary folder and on a free port. Debian's package `postgresql` brings
 * what it takes; without it such tests are skipped.
 */
import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { Timing } from "@/extras/postgres/client/postgres";
import { freePorts } from "@/lib/network/testing/freePorts";

export interface Postgres {
  /** For DATABASE_URL. */
  readonly url: string;
  readonly pid: number;
  readonly port: number;
  /** Belongs to the user that runs Postgres. It has Postgres's Unix socket. */
  readonly folder: string;
  /** Ends it as a crash would. */
  kill(): Promise<void>;
  /** Starts it again on the same port, with what was committed. */
  start(): Promise<void>;
  /** Ends it and deletes its folder. */
  remove(): Promise<void>;
}

/** Of its programs; undefined where there are none. */
export const POSTGRES_FOLDER: string | undefined = [
  ...(process.env.PATH ?? "").split(":"),
  // Debian puts only the clients into PATH.
  ...foldersIn("/usr/lib/postgresql").map((version) => `/usr/lib/postgresql/${version}/bin`),
].find((folder) => ["initdb", "postgres"].every((program) => existsSync(join(folder, program))));

function foldersIn(path: string): readonly string[] {
  return existsSync(path) ? readdirSync(path).toSorted((a, b) => Number(b) - Number(a)) : [];
}

/** Postgres refuses to run as root, so the package's user runs it then. */
function owner(): { readonly uid?: number; readonly gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const idOf = (flag: string): number => Number(execFileSync("id", [flag, "postgres"], { encoding: "utf8" }));
  return { uid: idOf("-u"), gid: idOf("-g") };
}

/** @param settings as in postgresql.conf */
export async function startPostgres(settings: Readonly<Record<string, string>> = {}): Promise<Postgres> {
  if (POSTGRES_FOLDER === undefined) throw new Error("there is no Postgres on this machine");
  const programs = POSTGRES_FOLDER;
  const user = owner();
  const folder = mkdtempSync(join(tmpdir(), "roundtable-postgres-"));
  if (user.uid !== undefined && user.gid !== undefined) chownSync(folder, user.uid, user.gid);
  const data = join(folder, "data");
  const options = { ...user, cwd: folder };
  await promisify(execFile)(
    join(programs, "initdb"),
    ["-D", data, "-U", "postgres", "--auth=trust", "--no-sync", "--encoding=UTF8", "--locale=C"],
    options,
  );
  const [port = 0] = await freePorts(1);
  const url = `postgres://postgres@127.0.0.1:${port}/postgres`;
  const given = Object.entries({ listen_addresses: "127.0.0.1", unix_socket_directories: folder, ...settings });
  let child: ChildProcess | undefined;

  async function start(): Promise<void> {
    const args = ["-D", data, "-p", String(port), ...given.flatMap(([name, value]) => ["-c", `${name}=${value}`])];
    child = spawn(join(programs, "postgres"), args, { ...options, stdio: "ignore" });
    await untilReady(url, child);
  }

  async function end(signal: NodeJS.Signals): Promise<void> {
    const running = child;
    child = undefined;
    if (running === undefined || running.exitCode !== null || running.signalCode !== null) return;
    const ended = once(running, "exit");
    running.kill(signal);
    await ended;
  }

  await start();
  return {
    url,
    port,
    folder,
    get pid() {
      return child?.pid ?? 0;
    },
    kill: () => end("SIGKILL"),
    start,
    async remove() {
      await end("SIGINT");
      rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

/** Runs statements on a connection of their own; resolves to the rows if there is one statement. */
export async function runSql(url: string, text: string): Promise<readonly Record<string, unknown>[]> {
  const { default: pg } = await import("pg");
  const client = new pg.Client({ connectionString: url });
  client.on("error", () => undefined);
  await client.connect();
  try {
    return (await client.query(text)).rows;
  } finally {
    await client.end();
  }
}

let databases = 0;

/** Creates an empty database; resolves to its name. */
export async function newDatabase({ url }: Postgres): Promise<string> {
  const name = `test${++databases}`;
  await runSql(url, `create database ${name}`);
  return name;
}

export const urlAt = (port: number, database: string): string => `postgres://postgres@127.0.0.1:${port}/${database}`;

/** Short timeouts. A busy machine may exceed them, which makes a server connect again and does no harm. */
export const QUICK: Timing = { beatMs: 50, responseMs: 1_000, statementMs: 1_000 };
/** For tests in which no request may time out: only the checks come often. */
export const PATIENT: Timing = { beatMs: 50, responseMs: 20_000, statementMs: 20_000 };

const READY_MS = 60_000;

async function untilReady(url: string, child: ChildProcess): Promise<void> {
  const { default: pg } = await import("pg");
  for (const untilMs = performance.now() + READY_MS; performance.now() < untilMs; await sleep(100)) {
    const client = new pg.Client({ connectionString: url });
    client.on("error", () => undefined);
    const isReady = await client.connect().then(
      () => true,
      () => false,
    );
    await client.end().catch(() => undefined);
    if (isReady) return;
    if (child.exitCode !== null) throw new Error(`Postgres ended with ${child.exitCode}`);
  }
  throw new Error("Postgres did not start in time");
}

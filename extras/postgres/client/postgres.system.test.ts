/** Connecting to a real Postgres in each way that DATABASE_URL can ask for, and staying connected while it fails. */
import { execFileSync, spawnSync } from "node:child_process";
import { chownSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sql } from "kysely";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { startRelay } from "@/extras/postgres/testing/databaseRelay";
import {
  newDatabase,
  PATIENT,
  POSTGRES_FOLDER,
  QUICK,
  runSql,
  startPostgres,
  type Postgres as TestPostgres,
  urlAt,
} from "@/extras/postgres/testing/postgres";
import { DatabaseFailure, databaseMetrics } from "./health";
import { openPostgres, type Postgres, type Schema } from "./postgres";

const SOON = { timeout: 20_000, interval: 20 };
const SCHEMA: Schema<unknown> = {
  relations: ["notes"],
  create: async (database) => void (await sql`create table if not exists notes (text text)`.execute(database)),
};

let server: TestPostgres;
const log: string[] = [];

async function open(url: string, timing = PATIENT): Promise<Postgres<unknown>> {
  const postgres = await openPostgres({
    url,
    schema: SCHEMA,
    connectionsMax: 4,
    timing,
    log: (l) => log.push(l),
  });
  onTestFinished(postgres.close);
  return postgres;
}

async function relayed(database: string) {
  const relay = await startRelay(server.port);
  onTestFinished(relay.close);
  return { relay, url: `${urlAt(relay.port, database)}?sslmode=disable` };
}

const ask = async ({ database }: Postgres<unknown>, text: string) => (await sql.raw(text).execute(database)).rows;
const writes = (postgres: Postgres<unknown>): Promise<unknown> =>
  ask(postgres, "insert into notes values ('')").then(
    () => "written",
    (error) => (error instanceof DatabaseFailure ? error.kind : error),
  );
const disconnect = (database: string) =>
  runSql(server.url, `select pg_terminate_backend(pid) from pg_stat_activity where datname = '${database}'`);

describe.skipIf(POSTGRES_FOLDER === undefined)("a real Postgres", () => {
  beforeAll(async () => {
    server = await startPostgres({ fsync: "off" });
  });
  afterAll(() => server.remove());
  afterEach(() => void log.splice(0));

  test("is reached over a Unix socket with a keyword=value connection string, whose options apply", async () => {
    const postgres = await open(`host=${server.folder} port=${server.port} user=postgres options='-c work_mem=7MB'`);
    expect(await ask(postgres, "select inet_client_addr() as address, current_setting('work_mem') as memory")).toEqual([
      { address: null, memory: "7MB" },
    ]);
  });

  test("that refuses the URL fails the startup with advice that omits the password", async () => {
    await runSql(server.url, "create role ada login superuser password 'p@ss/ sesame'");
    writeFileSync(
      join(server.folder, "data", "pg_hba.conf"),
      "host all ada all scram-sha-256\nhost all all all trust\n",
    );
    await runSql(server.url, "select pg_reload_conf()");
    const at = `127.0.0.1:${server.port}`;
    const refusal = (url: string) => open(url).then(String, ({ message }: Error) => message);
    await expect.poll(() => refusal(`postgres://ada:sesame@${at}/postgres`), SOON).toContain("check the user and");
    expect(await refusal(`postgres://ada:sesame@${at}/postgres`)).not.toContain("sesame");
    expect(await refusal(`postgres://ada@${at}/postgres`)).toContain("asks for a password");
    expect(await refusal(`postgres://postgres@${at}/none`)).toContain("createdb");
    expect(await refusal(`${server.url}?sslmode=require`)).toContain("use sslmode=prefer");
    expect(await writes(await open(`postgresql://ada:p%40ss%2F%20sesame@${at}/postgres`))).toBe("written");

    const file = join(server.folder, "mounted.pgpass");
    writeFileSync(file, `\uFEFF*:1:*:ada:wrong\r\n# Comment\r\n${at}:*:ada:p@ss/ sesame\r\n`, { mode: 0o440 });
    vi.stubEnv("PGPASSFILE", file);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await writes(await open(`postgres://ada@${at}/postgres`))).toBe("written");
    writeFileSync(`${file}2`, "*:*:*:ben:sesame\n");
    vi.stubEnv("PGPASSFILE", `${file}2`);
    expect(await refusal(`postgres://ada@${at}/postgres`)).toContain("has no entry for");
  });

  test.skipIf(spawnSync("openssl", ["version"]).status !== 0)("gets each sslmode's TLS checks", async () => {
    const [own, other] = [certificate("own"), certificate("other")];
    for (const setting of [`ssl_cert_file = '${own}.crt'`, `ssl_key_file = '${own}.key'`, "ssl = on"])
      await runSql(server.url, `alter system set ${setting}`);
    await runSql(server.url, "select pg_reload_conf()");
    const outcome = (query: string): Promise<unknown> =>
      open(`${server.url}?${query}`)
        .then(async (postgres) => {
          const rows = await ask(postgres, "select from pg_stat_ssl where pid = pg_backend_pid() and ssl");
          await postgres.close();
          return rows.length === 1 ? "encrypted" : "plain";
        })
        .catch(({ message }: Error) => message);
    await expect.poll(() => outcome("sslmode=require"), SOON).toBe("encrypted");
    for (const [query, expected] of [
      ["", "encrypted"],
      ["sslmode=disable", "plain"],
      ["sslmode=allow", "plain"],
      [`sslmode=require&sslrootcert=${other}.crt`, "set sslrootcert"],
      [`sslmode=verify-ca&sslrootcert=${own}.crt`, "encrypted"],
      [`sslmode=verify-ca&sslrootcert=${own}.none`, "cannot be read"],
      ["sslmode=verify-full", "set sslrootcert"],
      [`sslmode=verify-full&sslrootcert=${own}.crt`, "use a host name that the certificate lists"],
      [`sslmode=verify-full&sslrootcert=${own}.crt&host=db.example&hostaddr=127.0.0.1`, "encrypted"],
    ] as const)
      expect(await outcome(query), query).toContain(expected);

    await runSql(server.url, "create role ben login superuser password 'sesame'");
    const rules = "host all ben all scram-sha-256\nhost all all all trust\n";
    writeFileSync(join(server.folder, "data", "pg_hba.conf"), rules);
    await runSql(server.url, "select pg_reload_conf()");
    const ben = "user=ben&password=sesame";
    await expect.poll(() => outcome(`${ben}&channel_binding=require`), SOON).toBe("encrypted");
    expect(await outcome(`${ben}&require_auth=scram-sha-256`)).toBe("encrypted");
    expect(await outcome(`${ben}&channel_binding=require&sslmode=disable`)).toContain("without channel binding");
    expect(await outcome("channel_binding=require")).toContain("method none without channel binding");
  });

  test("that is empty gets its schema when four clients start at once, and again after the schema is dropped", async () => {
    const url = urlAt(server.port, await newDatabase(server));
    const all = await Promise.all(Array.from({ length: 4 }, () => open(url)));
    await runSql(url, "drop table notes");
    for (const postgres of all) await expect.poll(() => writes(postgres), SOON).toBe("written");
    expect(log.join()).toContain("has lost data");
  });

  test("that hangs is detected without a query; queries fail, and succeed again after it recovers", async () => {
    const { relay, url } = await relayed("postgres");
    const postgres = await open(url, QUICK);
    relay.set("silent");
    const caught = writes(postgres);
    await expect.poll(() => postgres.health.state, SOON).toBe("unreachable");
    expect([await caught, await writes(postgres)]).not.toContain("written");
    expect(databaseMetrics(postgres.health)).toContain('roundtable_database_state{state="unreachable"} 1');
    relay.set("open");
    await expect.poll(() => postgres.health.state, SOON).toBe("ok");
    await expect.poll(() => writes(postgres), SOON).toBe("written");
    expect(log).toEqual(
      expect.arrayContaining([expect.stringContaining("cannot be reached"), "The database works again."]),
    );
  });

  test("that is silent at the start is waited for, and the log says so", async () => {
    const { relay, url } = await relayed("postgres");
    relay.set("silent");
    const opening = open(url, QUICK);
    await expect.poll(() => log.join(), SOON).toContain("Waiting for the database before starting");
    relay.set("open");
    const postgres = await opening;
    await expect.poll(() => writes(postgres), SOON).toBe("written");
  });

  test("is found at the second host when the first one fails", async () => {
    const [first, second] = [await relayed("postgres"), await relayed("postgres")];
    const hosts = [first, second].map(({ relay }) => `127.0.0.1:${relay.port}`).join(",");
    const postgres = await open(
      `postgres://postgres@${hosts}/postgres?target_session_attrs=read-write&sslmode=disable`,
    );
    expect(postgres.config()?.port).toBe(first.relay.port);
    first.relay.close();
    await expect.poll(() => postgres.config()?.port, SOON).toBe(second.relay.port);
    expect(await writes(postgres)).toBe("written");
  });

  test("that is read-only serves reads, and writes succeed again once it is writable", async () => {
    const name = await newDatabase(server);
    const url = urlAt(server.port, name);
    const [postgres, strict] = [await open(url), await open(`${url}?target_session_attrs=read-write`)];
    await runSql(server.url, `alter database ${name} set default_transaction_read_only = on`);
    await disconnect(name);
    for (const each of [postgres, strict]) await expect.poll(() => each.health.state, SOON).toBe("read-only");
    expect(await ask(await open(url), "select * from notes")).toEqual([]);
    await expect(ask(strict, "select * from notes")).rejects.toThrow("accepts no writes");
    expect(await writes(postgres)).toBe("read-only");
    await runSql(server.url, `alter database ${name} reset default_transaction_read_only`);
    for (const each of [postgres, strict]) await expect.poll(() => writes(each), SOON).toBe("written");
  });

  test("with a low connection limit still serves all queries", async () => {
    const name = await newDatabase(server);
    await runSql(server.url, `create role few login connection limit 2; alter database ${name} owner to few`);
    const postgres = await open(`postgres://few@127.0.0.1:${server.port}/${name}?sslmode=disable`);
    expect(new Set(await Promise.all(Array.from({ length: 12 }, () => writes(postgres))))).toEqual(
      new Set(["written"]),
    );
  });

  test("frees the locks of a process that has gone silent in a transaction", async () => {
    const name = await newDatabase(server);
    const { relay, url } = await relayed(name);
    const [gone, other] = [await open(url, QUICK), await open(urlAt(server.port, name))];
    // In one message, because Postgres ends the transaction if this process pauses for a second in between.
    await ask(gone, "begin; lock table notes");
    relay.set("silent");
    await expect.poll(() => writes(other), SOON).toBe("written");
  });

  test("has the health state `full` for a while after a disk-full error, and a permanent SQL error is logged once", async () => {
    const postgres = await open(urlAt(server.port, await newDatabase(server)), { ...PATIENT, statementMs: 1_000 });
    for (const text of ["select 1 / 0", "select 2 / 0", "do 'begin raise unique_violation; end'"])
      await expect(ask(postgres, text)).rejects.toThrow(DatabaseFailure);
    expect(log.filter((line) => line.includes("refuses"))).toEqual([expect.stringContaining("division by zero")]);
    expect(postgres.health.state).toBe("ok");
    await expect(ask(postgres, "do 'begin raise disk_full; end'")).rejects.toThrow(DatabaseFailure);
    expect(postgres.health.state).toBe("full");
    await expect.poll(() => postgres.health.state, SOON).toBe("ok");
  });
});

/** Makes a self-signed certificate for db.example; returns its path without the extension. */
function certificate(name: string): string {
  const path = join(server.folder, name);
  const request = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -subj /CN=db.example".split(" ");
  execFileSync("openssl", [...request, "-keyout", `${path}.key`, "-out", `${path}.crt`], { stdio: "ignore" });
  const { uid, gid } = statSync(server.folder);
  chownSync(`${path}.key`, uid, gid);
  return path;
}

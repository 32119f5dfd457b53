/**
 * The engine of lib/validator/storage on a SQLite file, with one table for all records. One transaction runs at a time,
 * reads included: the file is locked for this engine alone. A commit waits for the disk in another thread, and the
 * validator goes on meanwhile. SQLite comes from the native module libsql, because Node.js 20 has none.
 *
 * The file is attached to a connection in memory. Prepared statements keep a closed connection, with its file and its
 * lock, until their objects are collected (https://github.com/tursodatabase/libsql-js/issues/228), and Windows neither
 * renames nor removes an open file. Detaching closes the file at once.
 */
import { statfs } from "node:fs/promises";
import { dirname } from "node:path";
import Sqlite from "libsql/promise";
import type { Bytes } from "@/lib/base/bytes";
import { makeFile } from "@/lib/base/files/privateFiles";
import { codeOf } from "@/lib/base/files/processes";
import { messageOf } from "@/lib/base/messageOf";
import { createSerialQueue } from "@/lib/base/serialQueue";
import type { Change, Engine, Reader } from "@/lib/validator/storage/engine";
import { formatAfter, refuseNewer } from "@/lib/validator/storage/format";
import { StorageError } from "@/lib/validator/storage/store";
import { type Ask, convertIfSparse, createShrinker } from "./freePages";

export interface SqliteEngine extends Engine {
  /** Resolves when the file is closed: it can be opened again, renamed or removed. */
  closed(): Promise<void>;
}

/** The parts of libsql that are used here; its own types say `any`. */
interface Connection {
  exec(sql: string): Promise<void>;
  prepare(sql: string): Promise<Statement>;
  close(): void;
}

interface Statement {
  run(parameters: readonly Value[]): unknown;
  /** Reads the first row on this thread, and resets the statement unless the read fails. */
  get(parameters: readonly Value[]): Row | undefined;
  /** Reads to the end, after a switch to another thread. */
  all(parameters: readonly Value[]): Promise<readonly Row[]>;
}

type Value = string | number | Uint8Array;
interface Row {
  readonly key: string;
  readonly value: ArrayBuffer;
}

/** These apply to a file that is attached afterwards. On macOS only F_FULLFSYNC flushes the cache of the drive. */
const BEFORE_ATTACH = ["locking_mode = EXCLUSIVE", "fullfsync = ON", "checkpoint_fullfsync = ON"];
/** FULL: a commit waits until the disk has it. What is removed is overwritten, as keys have to be (P32). */
const SETTINGS = ["journal_mode = WAL", "synchronous = FULL", "secure_delete = FAST"];

/** A row has its place in the order of writing, so the values of a table lie beside those of the same time. */
const SCHEMA = `create table if not exists seat.records (
  tbl text not null, key text not null, value blob not null, primary key (tbl, key)) strict`;

const WITHIN = "where tbl = ? and key >= ? and key < ?";

export interface EngineOptions {
  /** The file is full at so many pages of 4 KiB; left out, when the disk is. For tests. */
  readonly pagesMax?: number | undefined;
  /** Other processes may read the file meanwhile. Only for a gateway's observer, which has no votes. */
  readonly allowsBackup?: boolean | undefined;
}

/**
 * Opens the file, or makes it.
 * @throws StorageError `blocked` while it is open elsewhere, `newer`, `quota`, `failed`
 */
export async function openSqliteEngine(
  path: string,
  { pagesMax, allowsBackup }: EngineOptions = {},
): Promise<SqliteEngine> {
  const database: Connection = new Sqlite(":memory:", {});
  try {
    for (const setting of BEFORE_ATTACH) await database.exec(`pragma ${setting}`);
    if (allowsBackup) {
      // The lock on a second file keeps other engines out instead.
      await attach(database, `${path}-guard`, "guard");
      await database.exec(
        "pragma guard.journal_mode = OFF; pragma guard.user_version = 0; pragma locking_mode = NORMAL",
      );
      await database.exec("pragma guard.locking_mode = EXCLUSIVE");
    }
    await attach(database, path, "seat");
    refuseNewer(await askOf(database)("pragma seat.user_version"));
    // This must precede the first write to a new file. On a file that has the setting, it would be a write itself.
    if ((await askOf(database)("pragma seat.auto_vacuum")) === 0)
      await database.exec("pragma seat.auto_vacuum = INCREMENTAL");
    for (const setting of SETTINGS) await database.exec(`pragma seat.${setting}`);
    if (pagesMax !== undefined) await database.exec(`pragma seat.max_page_count = ${pagesMax}`);
    await database.exec(SCHEMA);
    // A damaged file still opens, and the reads of its damaged records fail.
    await convertIfSparse(askOf(database), path).catch(() => undefined);
    return createEngine(path, database, await createRecords(database));
  } catch (error) {
    // Detaching fails if the file was never attached.
    await detach(database).catch(() => undefined);
    throw explain(error);
  }
}

function attach(database: Connection, path: string, name: string): Promise<void> {
  // SQLite would create the file readable by all users. Its log gets the mode of the file.
  makeFile(path);
  return database.exec(`attach '${path.replaceAll("'", "''")}' as ${name}`);
}

const askOf =
  (database: Connection): Ask =>
  async (sql) => {
    const [row = {}] = await (await database.prepare(sql)).all([]);
    return Number(Object.values(row)[0]);
  };

/** Within a transaction, which covers `user_version` too. */
async function raiseFormat(database: Connection, format: number): Promise<void> {
  if (format > (await askOf(database)("pragma seat.user_version")))
    await database.exec(`pragma seat.user_version = ${format}`);
}

interface Records {
  readonly reader: Reader;
  begin(): void;
  /** Within a transaction. */
  change(change: Change): void;
}

async function createRecords(database: Connection): Promise<Records> {
  const [one, many, keys, last, put, remove, begin] = await Promise.all([
    prepareFirst(database, "select value from records where tbl = ? and key = ?"),
    database.prepare(`select key, value from records ${WITHIN} order by key limit ?`),
    prepareFirst(database, `select json_group_array(key) as key from (select key from records ${WITHIN} order by key)`),
    prepareFirst(database, `select key from records ${WITHIN} order by key desc limit 1`),
    database.prepare("insert into records values (?, ?, ?) on conflict do update set value = excluded.value"),
    database.prepare(`delete from records ${WITHIN}`),
    database.prepare("begin"),
  ]);
  /** Two questions at once would share one statement, and mix their results. */
  const inTurn = createSerialQueue();
  const rows = (statement: Statement, ...parameters: readonly Value[]) => inTurn(() => statement.all(parameters));
  return {
    reader: {
      async get(table, key) {
        const row = await one(table, key);
        return row && bytesOf(row);
      },
      async entries(table, { from, until }, countMax = -1) {
        const found = await rows(many, table, from, until, countMax);
        return found.map((row) => ({ key: row.key, value: bytesOf(row) }));
      },
      keys: async (table, { from, until }) => JSON.parse((await keys(table, from, until))?.key ?? "[]"),
      lastKey: async (table, { from, until }) => (await last(table, from, until))?.key,
    },
    begin: () => void begin.run([]),
    change(change) {
      if (change.type === "put") put.run([change.table, change.key, change.value]);
      else remove.run([change.table, change.range.from, change.range.until]);
    },
  };
}

/**
 * Returns a function that reads a query's first row on this thread. A vote waits for several small reads, and a switch of
 * threads costs more than such a read.
 */
async function prepareFirst(database: Connection, sql: string) {
  let ready: Statement | null = await database.prepare(sql);
  return async (...parameters: readonly Value[]): Promise<Row | undefined> => {
    const statement = ready ?? (await database.prepare(sql));
    // After a failed read, the statement would ignore new parameters and read the same record again.
    ready = null;
    const row = statement.get(parameters);
    ready = statement;
    return row;
  };
}

const bytesOf = ({ value }: Row): Bytes => new Uint8Array(value);

function createEngine(path: string, database: Connection, { reader, begin, change }: Records): SqliteEngine {
  /** The error that ended this engine. */
  let broken: StorageError | undefined;
  const serially = createSerialQueue();

  const inTurn = <T>(task: () => Promise<T>): Promise<T> =>
    serially(() => (broken === undefined ? task() : Promise.reject(broken)));

  const shrinker = createShrinker(askOf(database), (step) =>
    inTurn(() =>
      step().catch((error) => {
        // After an I/O error it is unknown what the file has. A full disk or a damaged page only undoes the step.
        if (codeOf(error)?.startsWith("SQLITE_IOERR")) broken ??= explain(error);
      }),
    ),
  );
  shrinker.wake();

  /** A full disk refuses the whole transaction. After another fault it is unknown what the file has. */
  async function commit(changes: readonly Change[]): Promise<void> {
    try {
      begin();
      for (const one of changes) change(one);
      const format = formatAfter(changes);
      if (format > 0) await raiseFormat(database, format);
      await database.exec("commit");
    } catch (error) {
      const told = explain(error);
      const isUndone = await undo(database);
      if (told.code === "quota" && isUndone) throw told;
      broken ??= new StorageError("failed", told.message, { cause: error });
      throw broken;
    }
  }

  let closing: Promise<void> | undefined;
  return {
    isAlone: true,
    read: (_tables, body) => inTurn(() => body(reader).catch(rethrow)),
    write: (_tables, _durability, body) =>
      inTurn(async () => {
        const { changes, value } = await body(reader).catch(rethrow);
        if (changes.length > 0) await commit(changes);
        if (changes.some(({ type }) => type === "remove")) shrinker.wake();
        return value;
      }),
    async usage() {
      const { blocks, bavail, bsize } = await statfs(dirname(path));
      return { usedBytes: (blocks - bavail) * bsize, quotaBytes: blocks * bsize };
    },
    close() {
      shrinker.stop();
      broken ??= new StorageError("lost", "the store was closed");
      closing ??= serially(() => detach(database)).catch(rethrow);
      // `closed` reports a failure.
      closing.catch(() => {});
    },
    closed: () => closing ?? Promise.resolve(),
  };
}

/** Whether nothing of the transaction remains. */
async function undo(database: Connection): Promise<boolean> {
  try {
    await database.exec("rollback");
    return true;
  } catch (error) {
    // SQLite may have ended the transaction itself.
    return error instanceof Error && error.message.includes("no transaction is active");
  }
}

/** Closes the file. SQLite moves its log into it and removes the log, unless the disk is full. */
async function detach(database: Connection): Promise<void> {
  try {
    await database.exec("detach seat");
  } finally {
    // Most engines have no guard.
    await database.exec("detach guard").catch(() => undefined);
    database.close();
  }
}

/** https://sqlite.org/rescode.html */
export function explain(error: unknown): StorageError {
  if (error instanceof StorageError) return error;
  const code = codeOf(error);
  const detail = messageOf(error);
  if (code === "SQLITE_FULL" || code === "ENOSPC" || code === "EDQUOT")
    return new StorageError("quota", "the disk is full", { cause: error });
  if (code?.startsWith("SQLITE_BUSY"))
    return new StorageError("blocked", "the file is open elsewhere", { cause: error });
  return new StorageError("failed", detail, { cause: error });
}

/** Faults of SQLite have a code; all others are bugs of this program and pass unchanged. */
function rethrow(error: unknown): never {
  throw error instanceof Error && error.name === "SqliteError" ? explain(error) : error;
}

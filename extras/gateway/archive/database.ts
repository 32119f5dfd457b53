/**
 * The tables of the archive, and how they are opened: in a SQLite file of this machine, or in a Postgres database that
 * several gateways may share. Ids and encodings are bytes, heights and places in the log are whole numbers.
 * SQLite needs no setup and Postgres scales. One set of Kysely queries serves both.
 */

import { type ColumnDataType, CompiledQuery, Kysely, type SqliteDatabase, SqliteDialect, sql } from "kysely";
import { codeIn, messageIn } from "@/extras/postgres/client/errors";
import {
  DatabaseFailure,
  type DatabaseHealth,
  type DatabaseStatus,
  type FailureKind,
} from "@/extras/postgres/client/health";
import {
  createHealth,
  openPostgres,
  type Schema,
  type Timing,
  untilAvailable,
} from "@/extras/postgres/client/postgres";
import type { Bytes } from "@/lib/base/bytes";
import { type Access, type SqliteFile, sqliteFileAt } from "@/lib/base/files/sqliteFile";
import type { Result } from "@/lib/base/result";
import { refuseNewer } from "@/lib/validator/storage/format";

/** Bytes as a driver returns them: libsql gives buffers, pg views of one. */
export type Stored = ArrayBuffer | Uint8Array;

export interface ArchiveTables {
  readonly tables: { readonly network_id: Stored; readonly room: string; readonly sealed: Stored };
  readonly blocks: {
    readonly network_id: Stored;
    readonly height: number;
    readonly block_id: Stored;
    readonly header: Stored;
    /** Null where only a later block's certificate proves it. */
    readonly certificate: Stored | null;
    readonly tx_count: number;
    readonly log_size: number;
    /** Of all its transactions as they are encoded, so that a range can be cut without reading them. */
    readonly body_bytes: number;
  };
  readonly transactions: {
    readonly network_id: Stored;
    /** Its place in the whole log, from 0. */
    readonly log_index: number;
    /** Not unique: in genesis version 3 an ID may be ordered again after the deduplication window. */
    readonly tx_id: Stored;
    readonly height: number;
    readonly namespace: number;
    readonly tx: Stored;
  };
  /** What a block has of each namespace (P27), from the first question about one of them on. */
  readonly namespaces: { readonly network_id: Stored; readonly height: number; readonly entries: Stored };
  /** Where an archive starts that lacks the table's oldest blocks (anchors.ts). */
  readonly anchors: { readonly network_id: Stored; readonly height: number; readonly steps: Stored };
  /** The tables that are no longer served (extras/gateway/deletion.ts). */
  readonly deletions: { readonly network_id: Stored; readonly room: string; readonly deleted_ms: number };
  /** When the validators last turned a gateway away (refusals.ts). */
  readonly refusals: { readonly network_id: Stored; readonly refused_ms: number };
  /** Nodes of the Merkle log (lib/protocol/merkle/tiles.ts). */
  readonly tiles: { readonly network_id: Stored; readonly level: number; readonly idx: number; readonly bytes: Stored };
}

export type Database = Kysely<ArchiveTables>;

export const ID_BYTES = 32;

export const bytesOf = (stored: Stored): Bytes => new Uint8Array(stored);

/**
 * Runs SQL without the query builder, which costs more than a short statement does.
 * @param text names `$1`, `$2` and so on for the first time in this order, because SQLite numbers them by appearance
 */
export const query = <R>(database: Database, text: string, parameters: unknown[]) =>
  database.executeQuery<R>(CompiledQuery.raw(text, parameters));

/** @throws on bytes that this project did not write: the archive is damaged */
export function intact<T>(decoded: Result<T, { readonly detail: string }>): T {
  if (!decoded.ok) throw new Error(`the archive is damaged: ${decoded.error.detail}`);
  return decoded.value;
}

/** An open database. Every query that fails because of the database rejects with a DatabaseFailure. */
export interface Storage {
  readonly database: Database;
  /** The same database, for statements that may take minutes. */
  readonly slow: Database;
  readonly health: DatabaseHealth;
  /** True for a SQLite file. No other gateway answers from it, so blocks may wait before they are written. */
  readonly isPrivate: boolean;
  /** Resolves to true if no failure of the machine can undo the commits so far. */
  persist(): Promise<boolean>;
  close(): Promise<void>;
}

export interface StorageOptions {
  /** Takes a line about each change of the database's state. */
  readonly log: (line: string) => void;
  readonly timing: Timing;
  /** Called before each retry while a SQLite file cannot be opened yet. */
  readonly onWait?: ((status: DatabaseStatus) => void) | undefined;
  /** Of a SQLite file. With `exclusive`, opening fails instead of waiting. Default: `own`. */
  readonly access?: Access;
}

/** The highest `user_version` that this release reads. */
const ARCHIVE_FORMAT = 0;

/** SQLite waits for a lock synchronously, so the whole gateway stands still for this long. */
const SQLITE_BUSY_MS = 500;

/**
 * Waits while the file is locked or its disk is full.
 * @param path of a file, made if it is missing
 * @throws if the file cannot be used
 */
export async function openSqlite(path: string, { log, timing, onWait, access }: StorageOptions): Promise<Storage> {
  const file = sqliteFileAt(path, access === "exclusive" ? 0 : SQLITE_BUSY_MS, access);
  const health = createHealth(log, timing);
  let isOpen = false;
  const watched = withFailureReports(file, (error) => (isOpen ? health.note(error) : undefined));
  const database = new Kysely<ArchiveTables>({ dialect: new SqliteDialect({ database: watched }) });
  async function prepare(): Promise<void> {
    if (health.state !== "ok") onWait?.(health);
    const version = (from: Database) => sql<{ user_version: number }>`pragma user_version`.execute(from);
    const { rows } = await (access === "read" ? version(database) : database.transaction().execute(version));
    refuseNewer(rows[0]?.user_version ?? 0, ARCHIVE_FORMAT);
    if (access === "read") return;
    // A power cut may take the last blocks, which the follower then copies again. The file itself stays whole.
    await sql`pragma journal_mode = WAL`.execute(database);
    await sql`pragma synchronous = NORMAL`.execute(database);
    // The index of IDs is written at random places. With a larger cache and rarer checkpoints a row costs a quarter less.
    await sql`pragma cache_size = -32768`.execute(database);
    await sql`pragma wal_autocheckpoint = 4096`.execute(database);
    // On macOS only F_FULLFSYNC flushes the cache of the drive.
    await sql`pragma fullfsync = ON`.execute(database);
    await sql`pragma checkpoint_fullfsync = ON`.execute(database);
    await createTables(database, "blob", () => true);
  }
  async function close(): Promise<void> {
    health.close();
    await database.destroy();
  }
  await (access === "exclusive" ? prepare() : untilAvailable(prepare, health, timing)).catch(async (error) => {
    await close();
    throw error;
  });
  isOpen = true;
  /** A commit does not wait for the disk, but a checkpoint does. A reader, such as a backup, can keep it incomplete. */
  async function persist(): Promise<boolean> {
    const { rows } = await sql<Record<"busy" | "log" | "checkpointed", number>>`pragma wal_checkpoint`.execute(
      database,
    );
    return rows.some(({ busy, log, checkpointed }) => busy === 0 && log === checkpointed);
  }
  return { database, slow: database, health, isPrivate: true, persist, close };
}

const SQLITE_FAILURES: readonly (readonly [RegExp, FailureKind])[] = [
  [/^SQLITE_(BUSY|LOCKED)/, "busy"],
  [/^SQLITE_FULL/, "full"],
  [/^SQLITE_READONLY/, "read-only"],
  [/^SQLITE_(IOERR|CORRUPT|NOTADB|CANTOPEN)/, "failing"],
];

const WRITES = /^(insert|update|delete) /;
/** Statements that may find the file locked, and therefore run through `exec` (see `locked`). */
const UNPREPARED = /^(begin$|commit$|create |pragma \w+ = )/;
/** Statements that stay prepared. The archive has far fewer texts than this limit. */
const PREPARED = { pattern: /^(select|insert|begin|commit)\b/, max: 256 };

type Statement = ReturnType<SqliteDatabase["prepare"]>;

/** The same file, whose statements throw a DatabaseFailure if the file or its disk is at fault. */
function withFailureReports(file: SqliteFile, onError: (error: DatabaseFailure) => void): SqliteDatabase {
  const prepared = new Map<string, Statement>();
  function watch<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      // A statement that has failed is not reset (see `locked`).
      prepared.clear();
      const kind = SQLITE_FAILURES.find(([pattern]) => pattern.test(codeIn(error)))?.[1];
      if (kind === undefined) throw error;
      const thrown = new DatabaseFailure(kind, `archive.db: ${messageIn(error)}`, ["busy", "full"].includes(kind));
      onError(thrown);
      throw thrown;
    }
  }
  /**
   * libsql does not reset a prepared statement that has found the file locked, and until that statement is garbage collected
   * every commit fails. So `exec` takes the write lock before a prepared statement writes.
   */
  function locked<T>(write: () => T): T {
    if (file.inTransaction) return write();
    file.exec("begin immediate");
    try {
      const result = write();
      file.exec("commit");
      return result;
    } finally {
      if (file.inTransaction) file.exec("rollback");
    }
  }
  function prepare(text: string): Statement {
    // A failure rolls back the whole transaction, so SQLite need not copy pages to undo one statement. That saves a third.
    const statement: Statement = watch(() => file.prepare(text.replace(/^insert into/, "insert or fail into")));
    const isWrite = WRITES.test(text);
    const step = <T>(work: () => T): T => watch(() => (isWrite ? locked(work) : work()));
    return {
      reader: statement.reader && !UNPREPARED.test(text),
      all: (parameters) => step(() => statement.all(parameters)),
      run(parameters) {
        if (!UNPREPARED.test(text)) return step(() => statement.run(parameters));
        watch(() => file.exec(text === "begin" ? "begin immediate" : text));
        return { changes: 0, lastInsertRowid: 0 };
      },
      iterate: (parameters) => statement.iterate(parameters),
    };
  }
  return {
    close() {
      prepared.clear();
      file.close();
    },
    get inTransaction() {
      return file.inTransaction;
    },
    prepare(text) {
      const known = prepared.get(text);
      if (known !== undefined) return known;
      const statement = prepare(text);
      if (prepared.size >= PREPARED.max) prepared.clear();
      if (PREPARED.pattern.test(text)) prepared.set(text, statement);
      return statement;
    },
  };
}

const CONNECTIONS_MAX = 10;

const SCHEMA: Schema<ArchiveTables> = {
  relations: [
    "tables",
    "blocks",
    "transactions",
    "namespaces",
    "tiles",
    "anchors",
    "deletions",
    "refusals",
    "transactions_by_id",
    "transactions_by_namespace",
    "pending",
    "hosted",
  ],
  async create(database, isMissing) {
    await createTables(database, "bytea", isMissing);
    // See pending.ts.
    await sql`
      create table if not exists pending (
        network_id bytea not null, tx_id bytea not null, until timestamptz not null, primary key (network_id, tx_id)
      )`.execute(database);
    // See `isHosted` in inventory.ts.
    await sql`create table if not exists hosted (network_id bytea primary key)`.execute(database);
  },
};

/** Waits while the database is down. @param url as in DATABASE_URL @throws if the database refuses the URL */
export const openShared = async (url: string, options: StorageOptions): Promise<Storage> => ({
  ...(await openPostgres({ ...options, url, schema: SCHEMA, connectionsMax: CONNECTIONS_MAX })),
  isPrivate: false,
  persist: async () => false,
});

async function createTables(
  { schema }: Database,
  bytes: ColumnDataType,
  isMissing: (index: string) => boolean,
): Promise<void> {
  await schema
    .createTable("tables")
    .ifNotExists()
    .addColumn("network_id", bytes, (column) => column.primaryKey())
    .addColumn("room", "text", (column) => column.notNull())
    .addColumn("sealed", bytes, (column) => column.notNull())
    .execute();
  await schema
    .createTable("blocks")
    .ifNotExists()
    .addColumn("network_id", bytes, (column) => column.notNull())
    .addColumn("height", "bigint", (column) => column.notNull())
    .addColumn("block_id", bytes, (column) => column.notNull())
    .addColumn("header", bytes, (column) => column.notNull())
    .addColumn("certificate", bytes)
    .addColumn("tx_count", "bigint", (column) => column.notNull())
    .addColumn("log_size", "bigint", (column) => column.notNull())
    .addColumn("body_bytes", "bigint", (column) => column.notNull())
    .addPrimaryKeyConstraint("blocks_key", ["network_id", "height"])
    .execute();
  await schema
    .createTable("transactions")
    .ifNotExists()
    .addColumn("network_id", bytes, (column) => column.notNull())
    .addColumn("log_index", "bigint", (column) => column.notNull())
    .addColumn("tx_id", bytes, (column) => column.notNull())
    .addColumn("height", "bigint", (column) => column.notNull())
    .addColumn("namespace", "bigint", (column) => column.notNull())
    .addColumn("tx", bytes, (column) => column.notNull())
    .addPrimaryKeyConstraint("transactions_key", ["network_id", "log_index"])
    .execute();
  await schema
    .createTable("namespaces")
    .ifNotExists()
    .addColumn("network_id", bytes, (column) => column.notNull())
    .addColumn("height", "bigint", (column) => column.notNull())
    .addColumn("entries", bytes, (column) => column.notNull())
    .addPrimaryKeyConstraint("namespaces_key", ["network_id", "height"])
    .execute();
  await schema
    .createTable("tiles")
    .ifNotExists()
    .addColumn("network_id", bytes, (column) => column.notNull())
    .addColumn("level", "bigint", (column) => column.notNull())
    .addColumn("idx", "bigint", (column) => column.notNull())
    .addColumn("bytes", bytes, (column) => column.notNull())
    .addPrimaryKeyConstraint("tiles_key", ["network_id", "level", "idx"])
    .execute();
  await schema
    .createTable("anchors")
    .ifNotExists()
    .addColumn("network_id", bytes, (column) => column.notNull())
    .addColumn("height", "bigint", (column) => column.notNull())
    .addColumn("steps", bytes, (column) => column.notNull())
    .addPrimaryKeyConstraint("anchors_key", ["network_id", "height"])
    .execute();
  await schema
    .createTable("deletions")
    .ifNotExists()
    .addColumn("network_id", bytes, (column) => column.primaryKey())
    .addColumn("room", "text", (column) => column.notNull())
    .addColumn("deleted_ms", "bigint", (column) => column.notNull())
    .execute();
  await schema
    .createTable("refusals")
    .ifNotExists()
    .addColumn("network_id", bytes, (column) => column.primaryKey())
    .addColumn("refused_ms", "bigint", (column) => column.notNull())
    .execute();
  const index = (name: string, columns: ("network_id" | "tx_id" | "namespace" | "log_index")[]) =>
    isMissing(name) && schema.createIndex(name).ifNotExists().on("transactions").columns(columns).execute();
  await index("transactions_by_id", ["network_id", "tx_id"]);
  await index("transactions_by_namespace", ["network_id", "namespace", "log_index"]);
}

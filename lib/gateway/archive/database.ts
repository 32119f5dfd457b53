/**
 * The tables of the archive, and how they are opened: in a SQLite file of this machine, or in a Postgres database that
 * several gateways may share. Ids and encodings are bytes, heights and places in the log are whole numbers.
 */

import { type ColumnDataType, Kysely, PostgresDialect, SqliteDialect } from "kysely";
import Sqlite from "libsql";
import type { Bytes } from "@/lib/base/bytes";
import type { Result } from "@/lib/base/result";
import { connectionTo, openPool } from "@/lib/network/server/shared/pool";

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
    readonly tx_id: Stored;
    readonly height: number;
    readonly namespace: number;
    readonly tx: Stored;
  };
  /** What a block has of each namespace (P27), from the first question about one of them on. */
  readonly namespaces: { readonly network_id: Stored; readonly height: number; readonly entries: Stored };
  /** Nodes of the Merkle log (lib/protocol/merkle/tiles.ts). */
  readonly tiles: { readonly network_id: Stored; readonly level: number; readonly idx: number; readonly bytes: Stored };
}

export type Database = Kysely<ArchiveTables>;

export const bytesOf = (stored: Stored): Bytes => new Uint8Array(stored);

/** @throws on bytes that this project did not write: the archive is damaged */
export function intact<T>(decoded: Result<T, { readonly detail: string }>): T {
  if (!decoded.ok) throw new Error(`the archive is damaged: ${decoded.error.detail}`);
  return decoded.value;
}

/** @param path of a file, made if it is missing. @throws where it can't be written */
export async function openSqlite(path: string): Promise<Database> {
  const file = new Sqlite(path);
  // A power cut may take the last blocks; the observer still has them. The file itself stays whole.
  file.pragma("journal_mode = WAL");
  file.pragma("synchronous = NORMAL");
  // Another gateway may write into the same file.
  file.pragma("busy_timeout = 10000");
  const database = new Kysely<ArchiveTables>({
    dialect: new SqliteDialect({ database: file }),
  });
  await createTables(database, "blob");
  return database;
}

/** @param url `postgres://user:password@host/database` */
export async function openPostgres(url: string): Promise<Database> {
  const pool = await openPool(await connectionTo(url));
  const database = new Kysely<ArchiveTables>({ dialect: new PostgresDialect({ pool }) });
  await createTables(database, "bytea");
  return database;
}

async function createTables({ schema }: Database, bytes: ColumnDataType): Promise<void> {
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
  const index = (name: string, columns: ("network_id" | "tx_id" | "namespace" | "log_index")[]) =>
    schema.createIndex(name).ifNotExists().on("transactions").columns(columns).execute();
  await index("transactions_by_id", ["network_id", "tx_id"]);
  await index("transactions_by_namespace", ["network_id", "namespace", "log_index"]);
}

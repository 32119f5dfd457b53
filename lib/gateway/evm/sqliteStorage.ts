/** The derived chain's storage in one SQLite file, with a database table for each `StorageTable`. */
import { dirname } from "node:path";
import Sqlite from "libsql";
import type { Bytes } from "@/lib/base/bytes";
import type { Storage, StorageTable } from "@/lib/evm/chain/types";
import { Damage } from "@/lib/evm/engine/damage";
import { closeWhole } from "@/lib/gateway/closeWhole";
import { makeFile, makeFolder } from "@/lib/validator/headless/privateFiles";

const SETTINGS = ["busy_timeout = 2000", "journal_mode = WAL", "cache_size = -32768", "fullfsync = ON"];

export interface SqliteStorage extends Storage {
  /** The size of the database, without its write-ahead log. */
  bytes(): number;
  close(): void;
}

/**
 * @param onUnreadable is told of a failed read, because the JSON-RPC server turns the exception into a response
 * @throws if the file cannot be opened
 */
export function openSqliteStorage(path: string, onUnreadable?: (fault: unknown) => void): SqliteStorage {
  makeFolder(dirname(path));
  makeFile(path);
  const database = new Sqlite(path);
  for (const setting of SETTINGS) database.exec(`pragma ${setting}`);
  const tables: Record<StorageTable, ReturnType<typeof openTable>> = {
    marks: openTable(database, "marks"),
    state: openTable(database, "state"),
    obsolete: openTable(database, "obsolete"),
    headers: openTable(database, "headers"),
    bodies: openTable(database, "bodies"),
    hashes: openTable(database, "hashes"),
    pending: openTable(database, "pending"),
  };
  const size = database.prepare("select page_count * page_size from pragma_page_count(), pragma_page_size()").raw();
  function reading<T>(read: () => T): T {
    try {
      return read();
    } catch (fault) {
      onUnreadable?.(fault);
      throw fault;
    }
  }
  return {
    get: (table, key) =>
      reading(() => {
        const row = tables[table].get.get([blobOf(key)]);
        return Array.isArray(row) ? bytesOf(row[0]) : undefined;
      }),
    entries: (table, from, until, countMax) =>
      reading(() =>
        tables[table].range
          .all([blobOf(from), blobOf(until), Math.min(countMax, Number.MAX_SAFE_INTEGER)])
          .filter(Array.isArray)
          .map(([key, value]) => [bytesOf(key), bytesOf(value)]),
      ),
    bytes: () => Number(size.all([]).flat()[0]),
    write(changes, durable = false) {
      // With a write-ahead log, NORMAL may lose the newest commits in a power failure, but never a part of a commit.
      database.exec(`pragma synchronous = ${durable ? "FULL" : "NORMAL"}; begin immediate`);
      try {
        for (const [table, key, value] of changes)
          if (value === null) tables[table].remove.run([blobOf(key)]);
          else tables[table].put.run([blobOf(key), blobOf(value)]);
        database.exec("commit");
      } catch (fault) {
        // SQLite has rolled back by itself if the disk is full.
        if (database.inTransaction) database.exec("rollback");
        throw fault;
      }
    },
    close: () => closeWhole(database),
  };
}

function openTable(database: Sqlite.Database, name: StorageTable) {
  // Without a rowid, a table is one B-tree instead of two. SQLite recommends that only for small rows.
  const layout = name === "hashes" || name === "pending" || name === "marks" ? "without rowid" : "";
  database.exec(`create table if not exists ${name} (key blob primary key not null, value blob not null) ${layout}`);
  return {
    get: database.prepare(`select value from ${name} where key = ?`).raw(),
    range: database
      .prepare(`select key, value from ${name} where key >= ? and key < ? order by key limit cast(? as integer)`)
      .raw(),
    put: database.prepare(`insert or replace into ${name} values (?, ?)`),
    remove: database.prepare(`delete from ${name} where key = ?`),
  };
}

const blobOf = (bytes: Bytes): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

/** libsql returns a Buffer from `get` and an ArrayBuffer from `all`. */
function bytesOf(stored: unknown): Bytes {
  if (stored instanceof ArrayBuffer) return new Uint8Array(stored);
  if (stored instanceof Uint8Array) return new Uint8Array(stored);
  throw new Damage(`got a stored value of type ${typeof stored}, want bytes`);
}

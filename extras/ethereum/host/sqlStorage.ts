/**
 * A chain's storage in SQLite, with a database table for each `StorageTable`. Each value has a checksum that also covers its
 * table and key, so that damage stops the node instead of changing a response or a state root.
 */

import { EVM_STORAGE_VERSION, MARK, NUMBER } from "@/extras/ethereum/chain/records";
import { missingAddresses } from "@/extras/ethereum/chain/states";
import { type Change, STORAGE_TABLES, type Storage, type StorageTable } from "@/extras/ethereum/chain/types";
import { Damage } from "@/extras/ethereum/engine/damage";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { guard, unguard } from "@/lib/validator/storage/checksum";

/** A connection in WAL mode: libsql in Node.js, or SQLite in WebAssembly. A blob is read as a plain `Uint8Array`. */
export interface SqlDatabase {
  exec(sql: string): unknown;
  prepare(sql: string, rows: "none" | "one" | "many"): (values: readonly (Bytes | number)[]) => readonly unknown[][];
}

/** Is told of every failed access, also of one whose exception the JSON-RPC server turns into a response. */
export type OnError = (error: unknown, access: "read" | "write") => void;

type Rows = ReturnType<typeof openRows>;

/** Above every key. */
const END = new Uint8Array(256).fill(255);

/** @throws if the database is damaged, or the disk is too full to upgrade it */
export function openSqlStorage(database: SqlDatabase, onError: OnError): Storage {
  const rows = openRows(database);
  upgrade(rows);
  // A lost row of this small table would go unnoticed, because the chain would take it for a shorter queue (E6).
  if (database.prepare("pragma integrity_check(marks)", "many")([])[0]?.[0] !== "ok") throw damaged("marks");
  for (const [key, value] of database.prepare("select key, value from marks", "many")([]))
    checked("marks", bytesIn("marks", key), bytesIn("marks", value));

  function reporting<T>(access: Parameters<OnError>[1], run: () => T): T {
    try {
      return run();
    } catch (error) {
      onError(error, access);
      throw error;
    }
  }
  return {
    get: (table, key) =>
      reporting("read", () => {
        const stored = rows.get(table, key);
        return stored && checked(table, key, stored);
      }),
    entries: (table, ...range) =>
      reporting("read", () => rows.entries(table, ...range).map(([key, value]) => [key, checked(table, key, value)])),
    write: (changes, durable = false) => reporting("write", () => rows.write(changes, durable)),
  };
}

/** The rows of a damaged database, up to the first that cannot be read. The caller must verify the values itself. */
export function* salvage(database: SqlDatabase, table: StorageTable): Generator<readonly [Bytes, Bytes]> {
  for (const [key, stored] of openRows(database).scan(table, 1)) yield [key, valueIn(table, key, stored) ?? stored];
}

/** Version 1 lacks the addresses of E18, and on a gateway the checksums. One transaction adds them, so a crash changes nothing. */
function upgrade(rows: Rows): void {
  const stored = rows.get("marks", MARK.version) ?? new Uint8Array(0);
  const hasChecksums = valueIn("marks", MARK.version, stored) !== undefined;
  if (toHex(hasChecksums ? checked("marks", MARK.version, stored) : stored) !== toHex(NUMBER.encode(1))) return;
  function* changes(): Generator<Change> {
    // Few rows at a time, because a block's body can have megabytes.
    for (const table of hasChecksums ? [] : STORAGE_TABLES)
      for (const row of rows.scan(table, 64)) yield [table, ...row];
    yield* missingAddresses(rows);
    yield ["marks", MARK.version, NUMBER.encode(EVM_STORAGE_VERSION)];
  }
  rows.write(changes(), true);
}

/** Writes values with their checksums, and reads them as they are stored. */
function openRows(database: SqlDatabase) {
  const opened = STORAGE_TABLES.map((name) => [name, openTable(database, name)]);
  const tables: Record<StorageTable, ReturnType<typeof openTable>> = Object.fromEntries(opened);
  const entries: Storage["entries"] = (table, from, until, countMax) =>
    tables[table]
      .range([from, until, Math.min(countMax, 2 ** 31 - 1)])
      .map(([key, value]) => [bytesIn(table, key), bytesIn(table, value)]);
  return {
    get: (table: StorageTable, key: Bytes) => tables[table].get([key]).map(([value]) => bytesIn(table, value))[0],
    entries,
    *scan(table: StorageTable, step: number) {
      for (let from: Bytes | undefined = new Uint8Array(0); from !== undefined; ) {
        const found = entries(table, from, END, step);
        yield* found;
        const key = found.at(-1)?.[0];
        // A damaged index can return keys out of order, and the scan would then never end.
        if (key !== undefined && toHex(key) < toHex(from)) throw damaged(table);
        from = key && Uint8Array.of(...key, 0);
      }
    },
    write(changes: Iterable<Change>, durable: boolean): void {
      // With a write-ahead log, NORMAL may lose the newest commits in a power failure, but never a part of a commit.
      database.exec(`pragma synchronous = ${durable ? "FULL" : "NORMAL"}; begin immediate`);
      try {
        for (const [table, key, value] of changes)
          if (value === null) tables[table].remove([key]);
          else tables[table].put([key, guard(table + toHex(key), value)]);
        database.exec("commit");
      } catch (error) {
        try {
          database.exec("rollback");
        } catch {
          // SQLite has rolled back by itself if the disk is full. The first error is the one to report.
        }
        throw error;
      }
    },
  };
}

function openTable({ exec, prepare }: SqlDatabase, name: StorageTable) {
  // Without a rowid, a table is one B-tree instead of two. SQLite recommends that only for small rows.
  const layout = name === "hashes" || name === "marks" ? "without rowid" : "";
  exec(`create table if not exists ${name} (key blob primary key not null, value blob not null) ${layout}`);
  const range = `select key, value from ${name} where key >= ? and key < ? order by key limit cast(? as integer)`;
  return {
    get: prepare(`select value from ${name} where key = ?`, "one"),
    range: prepare(range, "many"),
    // `replace` would move the row to the table's end, and the upgrade would leave the file much larger.
    put: prepare(`insert into ${name} values (?, ?) on conflict (key) do update set value = excluded.value`, "none"),
    remove: prepare(`delete from ${name} where key = ?`, "none"),
  };
}

const valueIn = (table: StorageTable, key: Bytes, stored: Bytes) => unguard(table + toHex(key), stored);
const checked = (table: StorageTable, key: Bytes, stored: Bytes): Bytes => bytesIn(table, valueIn(table, key, stored));
const damaged = (table: StorageTable) => new Damage(`the stored Ethereum chain is damaged in the table ${table}`);

function bytesIn(table: StorageTable, value: unknown): Bytes {
  if (value instanceof Uint8Array) return value as Bytes;
  throw damaged(table);
}

/** The SQLite file of a chain, through libsql. */
import { dirname } from "node:path";
import type { SqlDatabase } from "@/extras/ethereum/host/sqlStorage";
import { makeFile, makeFolder } from "@/lib/base/files/privateFiles";
import { sqliteFileAt } from "@/lib/base/files/sqliteFile";

const BUSY_MS = 2_000;
const SETTINGS = ["journal_mode = WAL", "cache_size = -32768", "fullfsync = ON"];

/** The size limit shrinks the write-ahead log after an unusually large transaction, such as an upgrade. */
const WRITE_AHEAD_LOG = {
  // Keys are hashes, so one full block changes more than the default of 1,000 pages, and most of them again and again.
  large: [`journal_size_limit = ${64 * 2 ** 20}`, "wal_autocheckpoint = 12000"],
  // For a validator, whose whole chain is often smaller than the large log.
  small: [`journal_size_limit = ${4 * 2 ** 20}`],
};

export interface ChainFile extends SqlDatabase {
  /** The size of the database, without its write-ahead log. */
  bytes(): number;
  close(): void;
}

/** @throws if the file cannot be opened */
export function openChainFile(path: string, log: keyof typeof WRITE_AHEAD_LOG = "large"): ChainFile {
  makeFolder(dirname(path));
  makeFile(path);
  const database = sqliteFileAt(path, BUSY_MS);
  try {
    for (const setting of [...SETTINGS, ...WRITE_AHEAD_LOG[log]]) database.exec(`pragma ${setting}`);
  } catch (error) {
    database.close();
    throw error;
  }
  const factors = ["page_count", "page_size"].map((name) => database.prepare(`pragma ${name}`).raw());
  return {
    exec: database.exec,
    prepare(sql, rows) {
      const statement = rows === "none" ? database.prepare(sql) : database.prepare(sql).raw();
      return (values) => {
        // A copy in Node's pool costs less than a view, for which V8 would have to move a small array out of its heap.
        const bound = values.map((it) => (typeof it === "number" ? it : Buffer.from(it)));
        const found = rows === "many" ? statement.all(bound) : [statement[rows === "one" ? "get" : "run"](bound)];
        return found.filter(Array.isArray).map((row) => row.map(plain));
      };
    },
    bytes: () => factors.reduce((product, factor) => product * Number(factor.all([]).flat()[0]), 1),
    close: database.close,
  };
}

/** libsql returns a Buffer from `get` and an ArrayBuffer from `all`. */
const plain = (value: unknown): unknown =>
  value instanceof ArrayBuffer ? new Uint8Array(value) : value instanceof Buffer ? new Uint8Array(value) : value;

/**
 * SQLite in WebAssembly. Its module builds URLs at run time, which the bundler cannot follow, so the module and its
 * WebAssembly are served unchanged as static files.
 */
import type { Database, PreparedStatement, SAHPoolUtil, Sqlite3Static } from "@sqlite.org/sqlite-wasm";
import type { SqlDatabase } from "@/extras/ethereum/host/sqlStorage";

const MODULE = new URL("../../../node_modules/@sqlite.org/sqlite-wasm/sqlite-wasm/jswasm/sqlite3.mjs", import.meta.url);
const WASM = new URL("../../../node_modules/@sqlite.org/sqlite-wasm/sqlite-wasm/jswasm/sqlite3.wasm", import.meta.url);

const absolute = (file: URL): string => new URL(file.href, self.location.origin).href;

export async function loadSqlite(): Promise<Sqlite3Static> {
  const module: { default(): Promise<Sqlite3Static> } = await import(/* turbopackIgnore: true */ absolute(MODULE));
  // The bundler adds a hash to the file's name, and the module ignores the option `locateFile`.
  Object.assign(Reflect.get(globalThis, "sqlite3InitModuleState"), { wasmFilename: absolute(WASM) });
  // With shared memory, SQLite would start another worker for a file system that is not used here. Without, it warns.
  Reflect.deleteProperty(globalThis, "SharedArrayBuffer");
  // SQLite also throws each error that it logs.
  Reflect.set(globalThis, "sqlite3ApiConfig", { warn() {}, error() {} });
  return module.default();
}

/**
 * Opens the files of a store. SQLite first tests the browser's file API by creating a file, which fails on a full disk,
 * although the store could be read and shrunk. Every supported browser passes that test, so it gets a folder that writes nothing.
 */
export function openFiles(sqlite: Sqlite3Static, directory: string): Promise<SAHPoolUtil> {
  const file = { createSyncAccessHandle: () => ({ close() {} }) };
  Reflect.set(navigator.storage, "getDirectory", () => ({ getFileHandle: () => file, removeEntry() {} }));
  // The database, its write-ahead log, and the rollback journal of its first transaction.
  const opening = sqlite.installOpfsSAHPoolVfs({ directory, initialCapacity: 3 });
  Reflect.deleteProperty(navigator.storage, "getDirectory");
  return opening;
}

/** Each page is one call of the browser's file API, which is slow. Without shared memory, a write-ahead log needs the exclusive lock. */
const SETTINGS = [
  "page_size = 16384",
  "wal_autocheckpoint = 500",
  "locking_mode = EXCLUSIVE",
  "journal_mode = WAL",
  "cache_size = -8192",
  "temp_store = MEMORY",
];

export function sqlDatabaseOf(database: Database): SqlDatabase & { close(): void } {
  for (const setting of SETTINGS) database.exec(`pragma ${setting}`);
  const statements: PreparedStatement[] = [];
  return {
    close() {
      // SQLite keeps the files open as long as a statement exists.
      for (const statement of statements) statement.finalize();
      database.close();
    },
    exec: (sql) => database.exec(sql),
    prepare(sql) {
      const statement = database.prepare(sql);
      statements.push(statement);
      return (values) => {
        const rows: unknown[][] = [];
        try {
          if (values.length > 0) statement.bind(values);
          while (statement.step()) rows.push(statement.get([]));
        } finally {
          statement.reset();
        }
        return rows;
      };
    },
  };
}

/**
 * A SQLite file that is closed when `close` returns. libsql keeps a connection open until its prepared statements are garbage
 * collected (https://github.com/tursodatabase/libsql-js/issues/228), and Windows neither renames nor removes an open file.
 * The file is therefore attached to a connection in memory, because detaching closes it at once.
 */
import Sqlite from "libsql";

export interface SqliteFile {
  exec(sql: string): void;
  prepare(sql: string): Sqlite.Statement;
  readonly inTransaction: boolean;
  /** Afterwards the file alone holds all of its data, unless the disk is full or another process still reads it. */
  close(): void;
}

/**
 * `own`: for the one process that writes the file. `read`: never writes or checkpoints, so the owner may be running.
 * `exclusive`: fails with SQLITE_BUSY if another connection has the file open, and locks all others out until `close`.
 */
export type Access = "own" | "read" | "exclusive";

/** Other statements find their database table in any schema. These would apply to the database in memory. */
const NEEDS_SCHEMA = /(?:^|; )(?:pragma|create (?:table|index)(?: if not exists)?) /gim;

/**
 * The first statement opens the file, and so reports a locked or damaged file.
 * @param busyMs how long a statement waits for another connection's lock
 */
export function sqliteFileAt(path: string, busyMs: number, access: Access = "own"): SqliteFile {
  const connection = new Sqlite(":memory:");
  // With one page, the database in memory refuses a table that was meant for the file.
  connection.exec(`pragma busy_timeout = ${busyMs}; pragma user_version = 0; pragma max_page_count = 1`);
  if (access === "read") connection.exec("pragma query_only = ON");
  if (access === "exclusive") connection.exec("pragma locking_mode = EXCLUSIVE");
  let isAttached = false;
  function forFile(sql: string): string {
    if (!isAttached) connection.exec(`attach '${path.replaceAll("'", "''")}' as file`);
    isAttached = true;
    return sql.replace(NEEDS_SCHEMA, "$&file.");
  }
  function attempt(sql: string): void {
    try {
      connection.exec(sql);
    } catch {
      // The disk is full or the file is damaged. The log stays, and SQLite reads it at the next start.
    }
  }
  return {
    exec: (sql) => void connection.exec(forFile(sql)),
    prepare: (sql) => connection.prepare(forFile(sql)),
    get inTransaction() {
      return connection.inTransaction;
    },
    close() {
      if (!connection.open) return;
      if (connection.inTransaction) attempt("rollback");
      // A backup that is reading keeps a part of the log in use, and can take too long to wait for.
      if (access !== "read") attempt("pragma busy_timeout = 0; pragma file.wal_checkpoint(TRUNCATE)");
      attempt("detach file");
      connection.close();
    },
  };
}

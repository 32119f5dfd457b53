/** Closes a SQLite file so that the file alone holds all of its data. */
import type Sqlite from "libsql";

/**
 * SQLite moves the write-ahead log into the file when the connection closes. But libsql keeps a connection open until its
 * prepared statements are garbage collected, which an exiting process never does.
 */
export function closeWhole(database: Sqlite.Database): void {
  try {
    // A backup that is reading keeps a part of the log in use, and can take too long to wait for.
    if (database.open) database.exec("pragma busy_timeout = 0; pragma wal_checkpoint(TRUNCATE)");
  } catch {
    // The disk is full or the file is damaged. The log stays, and SQLite reads it at the next start.
  }
  database.close();
}

/** Returns the disk reserve of an observer's closed store to the file system. The next session writes the reserve again. */
import { readdirSync, statSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { sqliteFileAt } from "@/lib/base/files/sqliteFile";
import { refuseNewer } from "@/lib/validator/storage/format";
import { RESERVE_KEYS } from "@/lib/validator/storage/reserve";

const STORE_FILE = /^[0-9A-Z]{8}-\w+\.db$/;
/** The oldest stores shrink only if they are rewritten, which holds up the gateway. This is 16 MiB. */
const REWRITTEN_PAGES_MAX = 4_096;

/** @param folder a table's folder @throws the errors of the file system and of SQLite */
export function releaseReserve(folder: string): void {
  const before = statSync(folder, { throwIfNoEntry: false });
  if (!before?.isDirectory()) return;
  for (const name of readdirSync(folder)) if (STORE_FILE.test(name)) releaseIn(join(folder, name));
  // The folder's time tells which tables were used last.
  utimesSync(folder, before.atime, before.mtime);
}

function releaseIn(path: string): void {
  const file = sqliteFileAt(path, 0);
  const pragma = (name: string): number => Number(Object.values(file.prepare(`pragma ${name}`).all()[0] ?? {})[0]);
  try {
    refuseNewer(pragma("user_version"));
    file.exec(
      `delete from records where tbl = 'marks' and key >= '${RESERVE_KEYS.from}' and key < '${RESERVE_KEYS.until}'`,
    );
    if (pragma("freelist_count") === 0) return;
    if (pragma("auto_vacuum") !== 0) pragma(`incremental_vacuum(${REWRITTEN_PAGES_MAX})`);
    else if (pragma("page_count") <= REWRITTEN_PAGES_MAX) file.exec("vacuum file");
  } finally {
    file.close();
  }
}

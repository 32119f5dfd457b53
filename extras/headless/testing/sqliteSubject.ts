/** Seats in SQLite files, ready for the contract. */
import * as fs from "node:fs/promises";
import Sqlite from "libsql";
import { createSqliteSeat, openSqliteSeat, type SqliteStore } from "@/extras/headless/seats/sqliteSeat";
import type { DurableOptions } from "@/lib/validator/storage/durable";
import { slotKey } from "@/lib/validator/storage/keys";
import type { Subject } from "@/lib/validator/storage/testing/check";
import { sampleIdentity } from "@/lib/validator/storage/testing/samples";

/** @param pathFor one that does not exist, in a folder that does */
export const sqliteSubject = (pathFor: () => string, options: DurableOptions): Subject => ({
  kind: "in a SQLite file",
  exclusive: true,
  async create(name) {
    let path = pathFor();
    let store = await createSqliteSeat(path, sampleIdentity(name), options);
    /** What the system has of the files when a process is killed is what it finds when it starts again. */
    async function crash(spoil: (path: string) => void = () => {}): Promise<SqliteStore> {
      const left = pathFor();
      for (const ending of ["", "-wal"]) await fs.copyFile(`${path}${ending}`, `${left}${ending}`);
      await removeSeat(path, store);
      spoil(left);
      path = left;
      store = await openSqliteSeat(path, options);
      return store;
    }
    return {
      store,
      crash: () => crash(),
      second: () => openSqliteSeat(path, options),
      damage: (slot) => crash((left) => damage(left, "slots", slotKey(slot))),
      remove: () => removeSeat(path, store),
    };
  },
});

async function removeSeat(path: string, store: SqliteStore): Promise<void> {
  store.close();
  await store.closed();
  await fs.rm(path);
}

/** Cuts off a record's first byte, behind the store's back. */
function damage(path: string, table: string, key: string): void {
  const file = new Sqlite(path);
  file.exec(`update records set value = substr(value, 2) where tbl = '${table}' and key = '${key}'`);
  file.close();
}

import { readFileSync } from "node:fs";
import { join } from "node:path";
import Sqlite from "libsql";
import { expect, onTestFinished, test } from "vitest";
import { TIMING } from "@/extras/postgres/client/postgres";
import { testFolder } from "@/lib/base/files/testing/folders";
import { type Database, openSqlite, query } from "./database";
import { createInventory } from "./inventory";

test("an archive of a later format is refused, and stays unchanged", async () => {
  const folder = testFolder();
  const path = join(folder, "archive.db");
  const file = new Sqlite(path);
  file.exec("pragma user_version = 1");
  file.close();
  const before = readFileSync(path);
  await expect(openSqlite(path, { log: () => {}, timing: TIMING })).rejects.toThrow("from a newer release");
  expect(readFileSync(path)).toEqual(before);
});

test("a stored mark of a deletion is read", async () => {
  const storage = await openSqlite(":memory:", { log: () => {}, timing: TIMING });
  onTestFinished(storage.close);
  const networkId = "ab".repeat(32);
  const row = `(network_id, room, deleted_ms) values (x'${networkId}', '7QK4MZ2X', 1798900000000)`;
  await query(storage.database, `insert into deletions ${row}`, []);
  expect(await createInventory(storage).deleted()).toEqual([{ room: "7QK4MZ2X", networkId }]);
});

test("an insert that fails at its second row writes no row, both inside and outside an SQL transaction", async () => {
  const { database, close } = await openSqlite(":memory:", { log: () => {}, timing: TIMING });
  onTestFinished(close);
  const insert = (into: Database) => query(into, "insert into anchors values (x'00', 1, x'00'), (x'00', 2, null)", []);
  await expect(insert(database)).rejects.toThrow("NOT NULL");
  await expect(database.transaction().execute(insert)).rejects.toThrow("NOT NULL");
  expect((await query(database, "select * from anchors", [])).rows).toEqual([]);
});

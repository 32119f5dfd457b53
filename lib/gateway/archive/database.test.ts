import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Sqlite from "libsql";
import { expect, onTestFinished, test } from "vitest";
import { TIMING } from "@/lib/network/postgres/postgres";
import { type Database, openSqlite, query } from "./database";

test("an archive of a later format is refused, and stays unchanged", async () => {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-archive-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "archive.db");
  const file = new Sqlite(path);
  file.exec("pragma user_version = 1");
  file.close();
  const before = readFileSync(path);
  await expect(openSqlite(path, { log: () => {}, timing: TIMING })).rejects.toThrow("from a newer release");
  expect(readFileSync(path)).toEqual(before);
});

test("an insert that fails at its second row writes no row, both inside and outside an SQL transaction", async () => {
  const { database, close } = await openSqlite(":memory:", { log: () => {}, timing: TIMING });
  onTestFinished(close);
  const insert = (into: Database) => query(into, "insert into anchors values (x'00', 1, x'00'), (x'00', 2, null)", []);
  await expect(insert(database)).rejects.toThrow("NOT NULL");
  await expect(database.transaction().execute(insert)).rejects.toThrow("NOT NULL");
  expect((await query(database, "select * from anchors", [])).rows).toEqual([]);
});

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { sqliteFileAt } from "./sqliteFile";

const NAME = "José's file.db";

function newFolder() {
  const folder = testFolder();
  function open() {
    const file = sqliteFileAt(join(folder, NAME), 0);
    onTestFinished(file.close);
    return file;
  }
  return { folder, open };
}

test("close releases the SQLite file even if a prepared statement and a transaction are still open", () => {
  const { folder, open } = newFolder();
  const file = open();
  file.exec("pragma journal_mode = WAL; create table if not exists notes (note)");
  const insert = file.prepare("insert into notes values (?)");
  insert.run(["kept"]);
  file.exec("begin");
  insert.run(["undone"]);
  // SQLite removes the log and its index when the last connection closes the file.
  expect(readdirSync(folder)).toHaveLength(3);
  file.close();
  expect(readdirSync(folder)).toHaveLength(1);
  expect(open().prepare("select note from notes").all([])).toEqual([{ note: "kept" }]);
});

test("pragmas apply to the SQLite file, and creating a database table in memory by mistake fails", () => {
  const file = newFolder().open();
  file.exec("pragma synchronous = OFF; pragma synchronous = EXTRA");
  expect(file.prepare("/* not rewritten */ pragma file.synchronous").all([])).toEqual([{ synchronous: 3 }]);
  expect(() => file.exec("/* not rewritten */ create table lost (note)")).toThrow("full");
});

test("a SQLite file that was locked during the first statement opens on a later statement", () => {
  const { open } = newFolder();
  const [holder, file] = [open(), open()];
  holder.exec("pragma user_version = 7; begin exclusive");
  expect(() => file.prepare("pragma user_version")).toThrow(expect.objectContaining({ code: "SQLITE_BUSY" }));
  holder.close();
  expect(file.prepare("pragma user_version").all([])).toEqual([{ user_version: 7 }]);
});

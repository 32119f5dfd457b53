import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Sqlite from "libsql";
import { expect, onTestFinished, test } from "vitest";
import { TIMING } from "@/lib/network/postgres/postgres";
import { openSqlite } from "./database";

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

/** A seat's file shrinks after records were removed, on a real disk. */
import { copyFileSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import Sqlite from "libsql";
import { expect, test, vi } from "vitest";
import { end } from "@/extras/headless/testing/end";
import { testFolder } from "@/lib/base/files/testing/folders";
import type { Change } from "@/lib/validator/storage/engine";
import { openSqliteEngine, type SqliteEngine } from "./sqliteEngine";
import { isWalDamaged } from "./sqliteSeat";

const MIB = 2 ** 20;
const RECORDS = Array.from({ length: 160 }, (_, index) => ({
  key: String(index).padStart(3, "0"),
  value: new Uint8Array(MIB / 8).fill(index),
}));

function newPath(): string {
  const folder = testFolder();
  return join(folder, "seat.db");
}

/** An empty file as release 1.1.0 creates it. */
function oldFile(): string {
  const path = newPath();
  const old = new Sqlite(":memory:");
  old.exec(`attach '${path}' as seat; pragma seat.journal_mode = WAL; create table seat.records (
    tbl text not null, key text not null, value blob not null, primary key (tbl, key)) strict; detach seat`);
  old.close();
  return path;
}

const write = (engine: SqliteEngine, changes: readonly Change[]) =>
  engine.write(["slots"], "strict", async () => ({ changes, value: null }));
const fill = (engine: SqliteEngine) =>
  write(
    engine,
    RECORDS.map((record) => ({ type: "put", table: "slots", ...record })),
  );
/** Removes the oldest records, so the pages of the others must move. */
const prune = (engine: SqliteEngine) =>
  write(engine, [{ type: "remove", table: "slots", range: { from: "", until: "152" } }]);

async function expectShrunk(engine: SqliteEngine, path: string): Promise<void> {
  await vi.waitFor(() => expect(statSync(path).size).toBeLessThan(6 * MIB), { timeout: 60_000 });
  const kept = await engine.read(["slots"], (reader) => reader.entries("slots", { from: "", until: "~" }));
  const bytesOf = (records: typeof kept) => Buffer.concat(records.map(({ value }) => value));
  expect(bytesOf(kept).equals(bytesOf(RECORDS.slice(152)))).toBe(true);
}

test("a SQLite file shrinks after pruning, without being closed", async () => {
  const path = newPath();
  const engine = await openSqliteEngine(path);
  await fill(engine);
  expect(statSync(path).size).toBeGreaterThan(20 * MIB);
  await prune(engine);
  await expectShrunk(engine, path);
  await end(engine);
});

test("a pruned SQLite file of release 1.1.0 shrinks when it is next opened, and from then on shrinks while it is open", async () => {
  const path = oldFile();
  const first = await openSqliteEngine(path);
  await fill(first);
  await prune(first);
  await end(first);
  expect(statSync(path).size).toBeGreaterThan(20 * MIB);
  const engine = await openSqliteEngine(path);
  expect(statSync(path).size).toBeLessThan(2 * MIB);
  await expectShrunk(engine, path);
  await fill(engine);
  await prune(engine);
  await expectShrunk(engine, path);
  await end(engine);
});

test("P32: compacting a SQLite file leaves no copy of a secret key that would survive the key's deletion", async () => {
  const path = oldFile();
  const secret = Buffer.from("a secret key of thirty-two bytes");
  const identity = (value: Uint8Array<ArrayBuffer>): Change => ({
    type: "put",
    table: "marks",
    key: "identity",
    value,
  });
  const first = await openSqliteEngine(path);
  await write(first, [identity(Buffer.concat([secret, Buffer.alloc(200)]))]);
  await fill(first);
  await prune(first);
  await end(first);
  const engine = await openSqliteEngine(path);
  expect(statSync(path).size).toBeLessThan(2 * MIB);
  await write(engine, [identity(new Uint8Array(1))]);
  await end(engine);
  expect(readFileSync(path).includes(secret)).toBe(false);
});

test("a write-ahead log over 2 GiB, which a crash during compaction can leave, can be checked for damage", async () => {
  const path = newPath();
  const engine = await openSqliteEngine(path);
  await write(engine, [{ type: "put", table: "slots", key: "vote", value: new Uint8Array(1) }]);
  const log = `${path}-left`;
  copyFileSync(`${path}-wal`, log);
  await end(engine);
  // A damaged head ends the check early, so the test need not read the whole sparse file.
  truncateSync(log, 2 ** 31 + MIB);
  writeFileSync(log, "\0", { flag: "r+" });
  expect(isWalDamaged(log)).toBe(true);
});

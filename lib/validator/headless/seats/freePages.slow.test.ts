/** A seat's file shrinks after records were removed, on a real disk. */
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Sqlite from "libsql";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Change } from "@/lib/validator/storage/engine";
import { openSqliteEngine, type SqliteEngine } from "./sqliteEngine";

const MIB = 2 ** 20;
const RECORDS = Array.from({ length: 160 }, (_, index) => ({
  key: String(index).padStart(3, "0"),
  value: new Uint8Array(MIB / 8).fill(index),
}));

function newPath(): string {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-shrink-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return join(folder, "seat.db");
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

async function end(engine: SqliteEngine): Promise<void> {
  engine.close();
  await engine.closed();
}

async function expectShrunk(engine: SqliteEngine, path: string): Promise<void> {
  await vi.waitFor(() => expect(statSync(path).size).toBeLessThan(6 * MIB), { timeout: 60_000 });
  const kept = await engine.read(["slots"], (reader) => reader.entries("slots", { from: "", until: "~" }));
  const bytesOf = (records: typeof kept) => Buffer.concat(records.map(({ value }) => value));
  expect(bytesOf(kept).equals(bytesOf(RECORDS.slice(152)))).toBe(true);
}

test("a file shrinks while it is open", { timeout: 90_000 }, async () => {
  const path = newPath();
  const engine = await openSqliteEngine(path);
  await fill(engine);
  expect(statSync(path).size).toBeGreaterThan(20 * MIB);
  await prune(engine);
  await expectShrunk(engine, path);
  await end(engine);
});

test("a file of 1.1.0 shrinks at its next opening, and from then on while it is open", {
  timeout: 90_000,
}, async () => {
  const path = newPath();
  const old = new Sqlite(":memory:");
  old.exec(`attach '${path}' as seat; pragma seat.journal_mode = WAL; create table seat.records (
    tbl text not null, key text not null, value blob not null, primary key (tbl, key)) strict; detach seat`);
  old.close();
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

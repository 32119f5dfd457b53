/** The engine's reads on the calling thread, on SQLite files of a real disk. */
import * as fs from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { end } from "@/extras/headless/testing/end";
import { testFolder } from "@/lib/base/files/testing/folders";
import type { Change } from "@/lib/validator/storage/engine";
import { openSqliteEngine, type SqliteEngine } from "./sqliteEngine";

const PAGE_BYTES = 4_096;
const ALL = { from: "", until: "~" };

async function newPath(): Promise<string> {
  const folder = testFolder();
  return join(folder, "seat.db");
}

const put = (key: string, value: Uint8Array<ArrayBuffer>): Change => ({ type: "put", table: "slots", key, value });
const write = (engine: SqliteEngine, changes: readonly Change[]) =>
  engine.write(["slots"], "strict", async () => ({ changes, value: null }));

test("a damaged page fails only the reads of its own records", async () => {
  const path = await newPath();
  const values = {
    a: new Uint8Array(3_000).fill(1),
    b: new Uint8Array(3_000).fill(2),
    c: new Uint8Array(3_000).fill(3),
  };
  const first = await openSqliteEngine(path);
  await write(
    first,
    Object.entries(values).map(([key, value]) => put(key, value)),
  );
  await end(first);
  const file = await fs.readFile(path);
  const at = Math.floor(file.lastIndexOf(values.b) / PAGE_BYTES) * PAGE_BYTES;
  await fs.writeFile(path, file.fill(0, at, at + PAGE_BYTES));
  const engine = await openSqliteEngine(path);
  const get = (key: string) => engine.read(["slots"], (reader) => reader.get("slots", key));
  await expect(get("b")).rejects.toMatchObject({ code: "failed" });
  expect([await get("a"), await get("c"), await get("d")]).toEqual([values.a, values.c, undefined]);
  await expect(get("b")).rejects.toMatchObject({ code: "failed" });
  await end(engine);
});

test("keys are listed in sorted order, and reads do not make SQLite's write-ahead log grow without limit", async () => {
  const path = await newPath();
  const engine = await openSqliteEngine(path);
  const read = () =>
    engine.read(["slots"], async (reader) => [
      await reader.keys("slots", ALL),
      await reader.lastKey("slots", ALL),
      (await reader.get("slots", "b"))?.length,
    ]);
  expect(await read()).toEqual([[], undefined, undefined]);
  await write(engine, [put("c", new Uint8Array(1)), put('a"\\', new Uint8Array(0))]);
  // SQLite starts its log again after about 4 MiB, unless a statement is still reading.
  for (let fill = 1; fill <= 12; fill++) {
    await write(engine, [put("b", new Uint8Array(2 ** 20).fill(fill))]);
    expect(await read()).toEqual([['a"\\', "b", "c"], "c", 2 ** 20]);
  }
  expect((await fs.stat(`${path}-wal`)).size).toBeLessThan(7 * 2 ** 20);
  await end(engine);
});

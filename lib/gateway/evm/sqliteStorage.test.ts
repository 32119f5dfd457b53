import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { openSqliteStorage } from "./sqliteStorage";

const bytes = (...values: number[]) => new Uint8Array(values);

test("keeps empty values, deletions and the order of keys across a restart", () => {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-evm-"));
  const first = openSqliteStorage(join(folder, "evm.db"));
  first.write([2, 200, 1, 3, 255].map((key) => ["state", bytes(9, key).subarray(1), key === 1 ? bytes() : bytes(key)]));
  first.write([["state", bytes(3), null]], true);
  first.close();
  const storage = openSqliteStorage(join(folder, "evm.db"));
  onTestFinished(() => {
    storage.close();
    rmSync(folder, { recursive: true, maxRetries: 3 });
  });
  expect([1, 2, 3].map((key) => storage.get("state", bytes(key)))).toEqual([bytes(), bytes(2), undefined]);
  expect(storage.get("marks", bytes(2))).toBeUndefined();
  expect(storage.entries("state", bytes(), bytes(255), Number.POSITIVE_INFINITY)).toEqual([
    [bytes(1), bytes()],
    [bytes(2), bytes(2)],
    [bytes(200), bytes(200)],
  ]);
  expect(storage.entries("state", bytes(2), bytes(255), 1)).toEqual([[bytes(2), bytes(2)]]);
});

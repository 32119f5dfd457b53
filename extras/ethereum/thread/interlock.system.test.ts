/** In a process of its own, because a failure aborts the process. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";

test("a worker thread that reads SQLite in a tight loop can be terminated without crashing the process", async () => {
  const args = ["../../../lib/cli/run.mjs", "testing/busyReaders.ts"].map((path) => join(import.meta.dirname, path));
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(stdout).toBe("all have ended\n");
});

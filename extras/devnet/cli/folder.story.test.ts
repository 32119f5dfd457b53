import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { finished } from "node:stream/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { assert } from "@/lib/base/assert";
import { removeTreeSync } from "@/lib/base/files/rename";
import { OWNED_FOLDER_VARIABLE } from "@/lib/base/owned";
import { openDevnetFolder } from "./folder";
import { readOptions } from "./options";

test.each([
  ["kept if stdin says 'restart'", "restart"],
  ["deleted if stdin is empty", ""],
])("on exit, a devnet's temporary folder is %s", async (_, text) => {
  const path = mkdtempSync(join(tmpdir(), "roundtable-folder-"));
  const input = new PassThrough();
  const stdin = vi.spyOn(process, "stdin", "get").mockReturnValue(input as never);
  vi.stubEnv(OWNED_FOLDER_VARIABLE, path);
  onTestFinished(() => {
    stdin.mockRestore();
    vi.unstubAllEnvs();
    removeTreeSync(path);
  });
  const options = readOptions([]);
  assert(options.ok, "the defaults are valid");
  const folder = await openDevnetFolder(options.value);
  assert(folder.ok, "a new folder opens");
  await finished(input.end(text).resume());
  await folder.value.close();
  expect(existsSync(path)).toBe(text === "restart");
});

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { compile } from "./codeCache";

function afterFirstStart() {
  const folder = testFolder();
  const [source, cache] = [join(folder, "program.js"), join(folder, "cache", "program")];
  function start(cacheFile = cache) {
    const { script, save } = compile(source, cacheFile);
    const result: unknown = script.runInThisContext();
    save?.();
    return { result, isCached: save === null };
  }
  writeFileSync(source, "(() => 1)()");
  expect(start()).toEqual({ result: 1, isCached: false });
  return { source, cache, start };
}

test("a second start uses the cached code", () => {
  expect(afterFirstStart().start()).toEqual({ result: 1, isCached: true });
});

test("after a source edit that keeps the file's length, the new code runs instead of the cached code", () => {
  const { source, start } = afterFirstStart();
  writeFileSync(source, "(() => 2)()");
  expect(start()).toEqual({ result: 2, isCached: false });
});

test.each([
  ["is empty", (bytes: Buffer) => bytes.subarray(0, 0)],
  ["is cut off", (bytes: Buffer) => bytes.subarray(0, -9)],
  ["has a flipped bit", (bytes: Buffer) => bytes.map((byte, at) => (at === 60 ? byte ^ 1 : byte))],
])("a cache file that %s is replaced", (_, damage) => {
  const { cache, start } = afterFirstStart();
  writeFileSync(cache, damage(readFileSync(cache)));
  expect(start()).toEqual({ result: 1, isCached: false });
  expect(start()).toEqual({ result: 1, isCached: true });
});

test("the script runs even if its cache cannot be written", () => {
  const { source, start } = afterFirstStart();
  expect(start(join(source, "below-a-file"))).toEqual({ result: 1, isCached: false });
});

import { expect, test } from "vitest";
import { affectedBy, reachedBy } from "./affected";

const SOURCES = [
  { path: "lib/a/low.ts", text: 'import type { High } from "./high";' },
  { path: "lib/a/high.ts", text: 'import { low } from "./low";' },
  { path: "lib/b/index.ts", text: 'const high = await import("@/lib/a/high");' },
  { path: "lib/c/c.test.ts", text: 'import { b } from "@/lib/b";' },
  { path: "lib/d/d.test.ts", text: 'const file = new URL("../c/stored.json", import.meta.url);' },
];

test.each([
  [
    "a module affects the module and its direct and indirect importers",
    "lib/a/low.ts",
    ["lib/a/high.ts", "lib/b/index.ts", "lib/c/c.test.ts"],
  ],
  ["a JSON file affects the file and the test that uses it", "lib/c/stored.json", ["lib/d/d.test.ts"]],
  ["a test file affects only that file", "lib/d/d.test.ts", []],
])("a change to %s", (_, changed, others) => {
  expect([...reachedBy([changed], SOURCES)]).toEqual([changed, ...others]);
});

const READERS = ["tools/bench/pages.test.ts", "tools/build/wasm.test.ts", "tools/sim/mutantList.test.ts"];
const TESTS = ["lib/c/c.test.ts", "lib/d/d.test.ts", ...READERS];

test.each([
  ["lib/a/wasm/exports.rs", READERS],
  ["lib/a/testing/helper.ts", READERS],
  ["lib/a/testing/version1.sql", TESTS],
])("a change to %s, which nothing imports, selects the tests that may read it", (changed, selected) => {
  expect(affectedBy([changed], TESTS, SOURCES)).toEqual(selected);
});

test.each([
  ["lib/a/low.ts", ["lib/a/low.slow.test.ts"]],
  ["lib/a/high.ts", ["lib/a/high.model.slow.test.ts"]],
  ["lib/a/low.slow.test.ts", ["lib/a/low.slow.test.ts"]],
  ["package.json", []],
])("a change to %s selects only these slow tests: %j", (changed, selected) => {
  const slower = ["lib/a/low.slow.test.ts", "lib/a/low.system.test.ts", "lib/a/high.model.slow.test.ts"];
  expect(affectedBy([changed], slower, SOURCES)).toEqual(selected);
});

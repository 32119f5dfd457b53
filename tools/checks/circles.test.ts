import { expect, test } from "vitest";
import { findCircles } from "./circles";

const circlesOf = (files: Readonly<Record<string, string>>) =>
  findCircles(Object.entries(files).map(([path, text]) => ({ path, text }))).map((found) => found.split("\n")[0]);

test.each([
  ["a type", 'import type { X } from "@/lib/a/x";'],
  ["a lazy import", 'const x = () => import("@/lib/a/x");'],
  ["a relative path", 'import { x } from "../a/x";'],
  ["a worker", 'new Worker(new URL("../a/worker.ts", import.meta.url));'],
])("finds a circle that %s closes", (_, text) => {
  expect(circlesOf({ "lib/a/x.ts": 'import "@/lib/b/y";', "lib/b/z.ts": text })).toEqual(["lib/a/ → lib/b/ → lib/a/"]);
});

test("finds a circle through three folders, and names its imports", () => {
  const files = ["a", "b", "c"].map((name, at) => ({
    path: `lib/page/state/${name}/deep/f.ts`,
    text: `import "@/lib/page/state/${"bca"[at]}/g";`,
  }));
  expect(findCircles(files)).toEqual([expect.stringContaining("c/deep/f.ts imports lib/page/state/a/g")]);
});

test("an entry point in lib may import an extra that imports other folders of lib", () => {
  const files = { "lib/commands/a.ts": 'import "@/extras/x/b";', "extras/x/b.ts": 'import "@/lib/cli/c";' };
  expect(circlesOf(files)).toEqual([]);
  expect(circlesOf({ ...files, "lib/cli/c.ts": 'import "@/extras/x/b";' })).toHaveLength(1);
});

test("ignores tests, packages, and the imports between a folder and its own subfolders", () => {
  const files = {
    "lib/a/x.ts": 'import "@/lib/b/y"; import "./inner/z"; import "@noble/curves/ed25519";',
    "lib/a/inner/z.ts": 'import "@/lib/a/x";',
    "lib/b/y.test.ts": 'import "@/lib/a/x";',
    "lib/b/testing/y.ts": 'import "@/lib/a/x";',
  };
  expect(circlesOf(files)).toEqual([]);
});

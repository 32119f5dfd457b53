import { expect, test } from "vitest";
import { reachedBy } from "./affected";

const SOURCES = [
  { path: "lib/a/low.ts", text: 'import type { High } from "./high";' },
  { path: "lib/a/high.ts", text: 'import { low } from "./low";' },
  { path: "lib/b/index.ts", text: 'const high = await import("@/lib/a/high");' },
  { path: "lib/c/c.test.ts", text: 'import { b } from "@/lib/b";' },
  { path: "lib/d/d.test.ts", text: 'const file = new URL("../c/stored.json", import.meta.url);' },
];

test.each([
  ["lib/a/low.ts", ["lib/a/high.ts", "lib/b/index.ts", "lib/c/c.test.ts"]],
  ["lib/c/stored.json", ["lib/d/d.test.ts"]],
  ["lib/d/d.test.ts", []],
])("a change to %s reaches %j", (changed, others) => {
  expect([...reachedBy([changed], SOURCES)]).toEqual([changed, ...others]);
});

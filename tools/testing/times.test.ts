import { expect, test } from "vitest";
import { linesOfTimes } from "./times";

test("the timing report sums the test durations of each file, and lists the slowest file first", () => {
  const lines = linesOfTimes([
    ["a.ts", 9_000],
    ["b.ts", 6_000],
    ["b.ts", 4_500],
  ]);
  expect(lines).toEqual(["   10.5 s  b.ts", "    9.0 s  a.ts"]);
});

/** Tests how a run with real validators counts lost and duplicated transactions. */
import { expect, test } from "vitest";
import { compare } from "./real";

test("a transaction counts as lost if any validator lacks it, and as duplicated if it appears twice in one validator's chain", () => {
  const chain = (...txIds: string[]) => ({ tip: "b7", txIds });
  expect(compare([chain("a", "b"), chain("a", "b")], ["a", "b"])).toEqual({ lost: 0, doubled: 0 });
  expect(compare([chain("a", "b"), chain("a")], ["a", "b", "c"])).toEqual({ lost: 2, doubled: 0 });
  expect(compare([chain("a", "b", "a"), chain("a", "b")], ["a"])).toEqual({ lost: 0, doubled: 1 });
});

test("the benchmark throws if two validators have different blocks at the same height", () => {
  expect(() =>
    compare(
      [
        { tip: "b7", txIds: [] },
        { tip: "b8", txIds: [] },
      ],
      [],
    ),
  ).toThrow("different blocks");
});

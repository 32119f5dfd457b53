import { expect, test } from "vitest";
import { logLevel, ownShare, proposalLimit } from "./logCapacity";

const tableOf = (maxLogSize: number, n = 4) => ({ n, params: { maxLogSize, awayMs: 0 } });

test("P19: a chain with a transaction limit reserves room for validator set changes only if the set can change", () => {
  expect([1, 10, 1_000, 2 ** 24].map((max) => max - proposalLimit(tableOf(max)))).toEqual([0, 1, 32, 256]);
  expect(proposalLimit({ n: 4, params: { maxLogSize: 10 } })).toBe(10);
});

test("P19: a node's transaction quota is positive on an empty chain, and all quotas together fit a chain limited to 100 transactions", () => {
  for (const n of [1, 4, 64]) {
    for (const max of [1, 2, 5, 100]) expect(ownShare(tableOf(max, n), 0)).toBeGreaterThan(0);
    const table = tableOf(100, n);
    for (let used = 0; used <= proposalLimit(table); used++)
      expect(used + (n + 1) * ownShare(table, used)).toBeLessThanOrEqual(proposalLimit(table));
  }
});

test.each([
  [799, "room"],
  [800, "nearly-full"],
  [932, "nearly-full"],
  [933, "full"],
  [968, "closed"],
  [1_000, "closed"],
])("a chain that holds %i of at most 1,000 transactions reports its capacity status as “%s”", (size, level) => {
  expect(logLevel(tableOf(1_000), size)).toBe(level);
});

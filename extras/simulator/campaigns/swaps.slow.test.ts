/** A short version of `npm run sim -- --swaps 1000`. */
import { expect, test } from "vitest";
import { runSwaps } from "./swaps";

const SWAPS = 60;

test("a front-runner sandwiches unsealed swaps, and more if it proposes late", () => {
  const prompt = runSwaps(0, SWAPS, { isSealed: false, isLate: false });
  const late = runSwaps(0, SWAPS, { isSealed: false, isLate: true });
  expect([prompt.swaps, late.swaps]).toEqual([SWAPS, SWAPS]);
  expect(prompt.sandwiched).toBeGreaterThan(0);
  expect(prompt.lost).toBeGreaterThan(0);
  expect(late.sandwiched).toBeGreaterThan(prompt.sandwiched);
});

test.each([
  ["on time", false],
  ["late", true],
])("a front-runner that proposes %s sandwiches no sealed swap", (_, isLate) => {
  const result = runSwaps(0, SWAPS, { isSealed: true, isLate });
  expect(result).toMatchObject({ swaps: SWAPS, sandwiched: 0, lost: 0 });
  expect(result.attackerBlocks).toBeGreaterThan(0);
});

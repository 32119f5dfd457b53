import { expect, test } from "vitest";
import { MUTANTS } from "./mutantList";
import { knownSeeds, seedsToTry } from "./mutantSeeds";

test("the known seed comes first, and no other seed is left out", () => {
  expect(seedsToTry(2).slice(0, 4)).toEqual([2, 0, 1, 3]);
  expect(seedsToTry(2).toSorted((a, b) => a - b)).toEqual(seedsToTry());
});

test("every known seed belongs to a planted bug", () => {
  expect(Object.keys(knownSeeds()).filter((known) => !MUTANTS.some(({ name }) => name === known))).toEqual([]);
});

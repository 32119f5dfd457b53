import { expect, test } from "vitest";
import { MUTANTS } from "./mutantList";
import { knownSeeds, seedsToTry } from "./mutantSeeds";

test("the search for a planted bug first tries the seed known to expose the bug, and then every other seed", () => {
  expect(seedsToTry(2).slice(0, 4)).toEqual([2, 0, 1, 3]);
  expect(seedsToTry(2).toSorted((a, b) => a - b)).toEqual(seedsToTry());
});

test("every stored seed belongs to a planted bug that still exists", () => {
  expect(Object.keys(knownSeeds()).filter((known) => !MUTANTS.some(({ name }) => name === known))).toEqual([]);
});

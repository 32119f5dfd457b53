import { expect, test } from "vitest";
import { DIMENSIONS, drawSituations, type Traits } from "./draw";
import { measure } from "./measure";

const namesOf = (seed: number): string[] => drawSituations(seed).map(({ name }) => name);

test("the same seed draws the same situations, and another seed draws others", () => {
  expect(namesOf(1)).toEqual(namesOf(1));
  expect(namesOf(2).filter((name) => namesOf(1).includes(name))).toEqual([]);
});

test.each([1, 2, 3])("draw %i has each value of each dimension at least five times", (seed) => {
  const situations = drawSituations(seed);
  for (const key of Object.keys(DIMENSIONS) as (keyof Traits)[])
    for (const value of DIMENSIONS[key])
      expect(situations.filter(({ traits }) => traits[key] === value).length, `${key} ${value}`).toBeGreaterThan(4);
});

test("the figures of a situation show its sudden delay", () => {
  const waitsMs = drawSituations(1)
    .filter(({ traits }) => traits.seats === 4 && traits.pace === "fast" && traits.change === "delay begins")
    .slice(0, 1)
    .map((situation) => measure(situation, [1]).waitMs);
  expect(waitsMs[0]).toBeGreaterThan(3_000);
});

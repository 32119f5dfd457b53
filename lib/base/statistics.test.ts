import { expect, test } from "vitest";
import { median, nearestRank, upperMedian } from "./statistics";

test("the medians differ only for an even number of values", () => {
  expect([median([10, 1, 4]), upperMedian([10, 1, 4])]).toEqual([4, 4]);
  expect([median([10, 1, 4, 2]), upperMedian([10, 1, 4, 2])]).toEqual([3, 4]);
});

test("a percentile is one of the values, or null without values", () => {
  expect([0, 50, 51, 100].map((p) => nearestRank([10, 1, 4, 2], p))).toEqual([1, 2, 4, 10]);
  expect(nearestRank([], 50)).toBeNull();
});

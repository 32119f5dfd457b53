/** Medians and percentiles. The values need not be sorted. */
import { present } from "./assert";

/** The p-th percentile (0 … 100) by the nearest-rank method; null without values. */
export const nearestRank = (values: readonly number[], p: number): number | null =>
  nthSmallest(values, Math.max(0, Math.ceil((p / 100) * values.length) - 1));

/** Of an even number of values, the larger of the two in the middle; null without values. */
export const upperMedian = (values: readonly number[]): number | null => nthSmallest(values, values.length >> 1);

/** Of an even number of values, the mean of the two in the middle. @throws without values */
export const median = (values: readonly number[]): number =>
  (present(nearestRank(values, 50), "a value") + present(upperMedian(values), "a value")) / 2;

const nthSmallest = (values: readonly number[], n: number) => values.toSorted((a, b) => a - b)[n] ?? null;

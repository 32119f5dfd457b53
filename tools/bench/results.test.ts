import { describe, expect, test } from "vitest";
import { type Measured, measure, reaches } from "./measure";
import { missed, type PartResults, partsTable } from "./results";

const line = (change: Partial<Measured>): Measured => ({
  name: "a thing",
  unit: "1/s",
  median: 1_234_567,
  min: 900,
  max: 2_000_000,
  repetitions: 3,
  target: 1_000_000,
  aim: null,
  ...change,
});
const origin = { machine: "One, 2 CPUs", node: "20.20.2", commit: "1234567", release: "1.0.0", rulesVersion: 1 };
const results = (change: Partial<Measured>): PartResults => ({
  ...origin,
  command: "npm run bench",
  measuredAt: "",
  benches: [line(change)],
});

test("a benchmark's row shows its median, its range and its target", () => {
  expect(partsTable(results({}))).toMatch(
    /^\| a thing +\| +1,234,567 1\/s \| +900 … 2,000,000 \| +≥ 1,000,000 \| +\|$/m,
  );
});

describe("a benchmark's target", () => {
  test.each([
    ["is met by a rate that equals the target", "1/s", 10, 10, true],
    ["is missed by a lower rate", "MB/s", 9, 10, false],
    ["is met by a duration that equals the target", "ms", 1, 1, true],
    ["is missed by a longer duration", "s", 1.1, 1, false],
  ] as const)("%s", (_, unit, median, bound, reached) => {
    expect(reaches({ unit, median }, bound)).toBe(reached);
    expect(missed(results({ unit, median, target: bound }))).toHaveLength(reached ? 0 : 1);
  });
});

test("a benchmark's result is the median of its repetitions, excluding the warm-up", async () => {
  const figures = [900, 800, 5, 1, 3];
  const bench = {
    name: "it",
    unit: "ms",
    target: null,
    aim: null,
    prepare: async () => () => figures.shift() ?? 0,
  } as const;
  expect(await measure(bench, 3)).toMatchObject({ median: 3, min: 1, max: 5, repetitions: 3 });
});

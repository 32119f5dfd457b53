import { expect, test } from "vitest";
import { PRESETS } from "@/lib/protocol/chain/params";
import { readFigures } from "@/tools/bench/stored";
import { brokenLimits, regressions } from "./judge";
import type { Figures } from "./measure";
import { SITUATIONS } from "./situations";

const STORED: Figures = {
  p50Ms: 200,
  p99Ms: 600,
  waitMs: 400,
  playMs: 9_000,
  failed: 0,
  shares: [25, 25, 25, 25],
  blocks: 400,
};

test("a starved validator is a regression, although the latency improves", () => {
  const starving = { ...STORED, p50Ms: 42, shares: [33, 33, 34, 0] };
  expect(regressions(starving, STORED, PRESETS.fast)).toEqual(["seat 3 has 0 % of the turns, and had 25"]);
  expect(brokenLimits(starving, { share: 15 })).toEqual(["seat 3 has 0 % of the turns, below the limit of 15"]);
});

test.each([
  [{ p50Ms: 230, p99Ms: 800, waitMs: 700, failed: 5, shares: [20, 30, 25, 25] }, []],
  [{ p50Ms: 320 }, ["the p50 in ms is 320, and was 200"]],
  [{ p99Ms: 2_500 }, ["the p99 in ms is 2,500, and was 600"]],
  [{ waitMs: 5_000 }, ["the longest wait in ms is 5,000, and was 400"]],
  [{ failed: 30 }, ["the number of failed rounds per 100 blocks is 30, and was 0"]],
])("the change %j has the regressions %j", (change, found) => {
  expect(regressions({ ...STORED, ...change }, STORED, PRESETS.fast)).toEqual(found);
});

test("a limit holds up to its value", () => {
  expect(brokenLimits(STORED, { p50Ms: 200, waitMs: 399 })).toEqual([
    "the longest wait in ms is 400, above the limit of 399",
  ]);
  expect(brokenLimits(STORED, { playMs: 8_000 })).toEqual(["the duration in ms is 9,000, above the limit of 8,000"]);
});

test("the stored table has a row for each situation, and keeps its limits", () => {
  const { rows } = readFigures("timing");
  expect(rows.map(({ name }) => name)).toEqual(SITUATIONS.map(({ name }) => name));
  expect(rows.flatMap((row, at) => brokenLimits(row, SITUATIONS[at]?.limits ?? {}))).toEqual([]);
});

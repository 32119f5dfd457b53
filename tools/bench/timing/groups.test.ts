import { expect, test } from "vitest";
import { readFigures } from "@/tools/bench/stored";
import { drawSituations, type Traits } from "./draw";
import { compareGroups, type DrawnRows, GROUPS, STORED_DRAW, worseGroups } from "./groups";

const SITUATIONS = drawSituations(STORED_DRAW);

const rowsOf = (msOf: (traits: Traits, at: number) => number): DrawnRows =>
  Object.fromEntries(SITUATIONS.map(({ name, traits }, at) => [name, Array<number>(4).fill(msOf(traits, at))]));

function worse(rows: DrawnRows, stored = rowsOf(() => 2_000)): readonly string[] {
  const sentences = worseGroups(compareGroups(SITUATIONS, rows, stored));
  return [...new Set(sentences.map((sentence) => sentence.replace(/:.*/, "")))];
}

test("a group that is clearly slower fails, although the other situations gain as much", () => {
  const groups = worse(rowsOf(({ pace }) => (pace === "steady" ? 3_000 : 1_800)));
  expect(groups).toEqual(["steady"]);
});

test("one figure is enough to fail a group", () => {
  const rows = Object.fromEntries(SITUATIONS.map(({ name }) => [name, [1_000, 2_400, 1_000, 1_000]]));
  const stored = rowsOf(() => 2_000);
  expect(worseGroups(compareGroups(SITUATIONS, rows, stored))).toEqual([
    "all: the p99 is 1.19 times the stored one, above the bound of 1.16.",
  ]);
});

test("a single situation that takes twice as long fails no group", () => {
  expect(worse(rowsOf((_, at) => (at === 0 ? 4_000 : 2_000)))).toEqual([]);
});

test("a few more milliseconds fail no group", () => {
  const [rows, stored] = [rowsOf(() => 30), rowsOf(() => 20)];
  expect(worse(rows, stored)).toEqual([]);
});

test("a situation without stored figures cannot pass", () => {
  expect(() =>
    worse(
      rowsOf(() => 2_000),
      {},
    ),
  ).toThrow("the figures of");
});

test("every group has at least ten situations", () => {
  const small = GROUPS.filter(([, has]) => SITUATIONS.filter(({ traits }) => has(traits)).length < 10);
  expect(small.map(([name]) => name)).toEqual([]);
});

test("figures are stored for each drawn situation", () => {
  expect(Object.keys(readFigures("timingDrawn").rows)).toEqual(SITUATIONS.map(({ name }) => name));
});

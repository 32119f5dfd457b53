import { expect, test } from "vitest";
import { ROW_BLOCKS, type RowFacts, rowPlan, rowWidths } from "./rowPlan";

/** @param kinds a letter for each transaction: typed, sample or label */
const blockOf = (height: number, kinds: string) => ({
  height,
  txCount: kinds.length,
  texts: [...kinds]
    .map((kind, at) => ({ position: at + 1, text: kind, isLabel: kind === "l", isTyped: kind === "t" }))
    .slice(0, 5),
});

function planOf(top: number, kinds: Record<number, string>, facts: Partial<RowFacts> = {}): string {
  const blocks = Object.entries(kinds).map(([height, it]) => blockOf(Number(height), it));
  return rowPlan({ blocks, tip: top, top, places: 6, isWaiting: false, ...facts })
    .map(({ height, span, to }) => `${height}${to ? `-${to}` : ""}${span > 1 ? `x${span}` : ""}`)
    .join(" ");
}

test("the row ends with the place of the next block, and a short chain starts at the left", () => {
  expect([0, 2, 14].map((top) => planOf(top, {}))).toEqual(["1", "1 2 3", "10 11 12 13 14 15"]);
});

test.each([
  ["a few transactions", "tss", "18 19 20x3 21"],
  ["two typed ones and two samples", "ttss", "17 18 19 20x2 21"],
  ["many typed ones", "tttttttt", "18 19 20x3 21"],
  ["load", "ssssssss", "16 17 18 19 20 21"],
  ["equal labels", "lll", "16 17 18 19 20 21"],
])("the places of a block with %s", (_, kinds, plan) => expect(planOf(20, { 20: kinds })).toBe(plan));

test("typed transactions stay while other blocks follow, and then leave", () => {
  expect(planOf(23, { 20: "tt" })).toBe("20x2 21 22 23 24");
  expect(planOf(24, { 20: "tt", 23: "ss" })).toBe("20x2 21-22 23 24 25");
  expect(planOf(30, { 20: "tt", 30: "s" })).toBe("20x2 21-28 29 30 31");
  expect(planOf(30, { 20: "t", 21: "t" })).toBe("20 21 22-28 29 30 31");
  expect(planOf(20 + ROW_BLOCKS, { 20: "tt" })).toBe("30 31 32 33 34 35");
});

test("typed transactions stay if other blocks lie between them", () => {
  expect(planOf(28, { 20: "t", 26: "t" })).toBe("20 21-25 26 27 28 29");
  expect(planOf(22, { 20: "t", 22: "t" }, { places: 3 })).toBe("20 22 23");
  expect(planOf(25, { 20: "t", 22: "t" }, { places: 3 })).toBe("20 22 23-25");
});

test("the two samples of a split stay too, and a single transaction does not", () => {
  expect(planOf(30, { 20: "ss" })).toBe("20x2 21-28 29 30 31");
  expect(planOf(30, { 20: "t" })).toBe("26 27 28 29 30 31");
});

test("a block with several texts is wider than its places, and a short chain leaves places free", () => {
  expect(rowWidths([{ height: 1, span: 2 }], 4)).toEqual([2.2, 1, 1]);
  expect(rowWidths([{ height: 1, span: 1, to: 5 }], 1)).toEqual([0.7]);
});

test("a phone keeps them, unless that would hide a waiting transaction or a missing block", () => {
  expect(planOf(21, { 20: "ttss" }, { places: 3 })).toBe("20x2 21");
  expect(planOf(21, { 20: "ts", 21: "ts" }, { places: 3 })).toBe("20 21 22");
  expect(planOf(25, { 20: "ts", 21: "ts" }, { places: 3 })).toBe("20 21 22-25");
  expect(planOf(25, { 20: "tt" }, { places: 3 })).toBe("20x2 21-25");
  expect(planOf(25, { 20: "tt" }, { places: 3, isWaiting: true })).toBe("24 25 26");
  expect(planOf(25, { 20: "tt" }, { places: 3, tip: 24 })).toBe("24 25 26");
});

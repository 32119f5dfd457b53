import { expect, test } from "vitest";
import { rowRoom } from "@/lib/page/selectors/blockRow";
import { ROW_BLOCKS, type RowFacts, rowPlan, widthOf } from "./rowPlan";

const [PHONE, TILE] = [rowRoom(330, 44, 12), rowRoom(666, 38, 12)];

/** @param kinds a letter for each transaction: typed, sample or label */
const blockOf = (height: number, kinds = "", text = "Ada pays Ben 5") => ({
  height,
  proposedRound: 0,
  txCount: kinds.length,
  texts: [...kinds]
    .map((kind, at) => ({ position: at + 1, text, isLabel: kind === "l", isTyped: kind === "t" }))
    .slice(0, 5),
});

function partsOf(top: number, kinds: Record<number, string>, facts: Partial<RowFacts> = {}) {
  const { tip = top } = facts;
  const heights = Array.from({ length: tip }, (_, at) => at + 1).slice(-ROW_BLOCKS);
  return rowPlan({ blocks: heights.map((it) => blockOf(it, kinds[it])), tip, top, room: TILE, ...facts });
}

/** "20x2" is a block with two texts, and "21-24" a fold. */
const planOf = (...given: Parameters<typeof partsOf>): string =>
  partsOf(...given)
    .map(({ height, span, to }) => `${height}${to ? `-${to}` : ""}${span > 0 && height <= given[0] ? `x${span}` : ""}`)
    .join(" ");

test("the row ends with the place of the next block, and empty blocks are narrow", () => {
  expect([0, 2, 14].map((top) => planOf(top, {}))).toEqual(["1", "1 2 3", "7 8 9 10 11 12 13 14 15"]);
});

test.each([
  ["a few transactions", "tss", 3],
  ["two typed ones and two samples", "ttss", 2],
  ["many typed ones", "tttttttt", 5],
  ["load", "ssssssss", 1],
  ["equal labels", "lll", 1],
])("the texts of a block with %s", (_, kinds, span) =>
  expect(partsOf(20, { 20: kinds }).find(({ height }) => height === 20)?.span).toBe(span),
);

test("two texts of 30 characters get more room than short ones, and both stay", () => {
  const text = "Alice pays Bob 100 for a bike!";
  const parts = partsOf(22, {}, { blocks: [blockOf(20, "t", text), blockOf(21, "t", text), blockOf(22)] });
  expect(parts.filter(({ width }) => width > 15).map(({ height }) => height)).toEqual([20, 21]);
});

test("a typed transaction stays while other blocks follow, comes before samples, and then leaves", () => {
  expect(planOf(30, { 20: "t" })).toBe("20x1 21-24 25 26 27 28 29 30 31");
  expect(planOf(30, { 18: "ss" })).toMatch(/^18x2 19-/);
  expect(planOf(30, { 18: "ss", 20: "t" })).toMatch(/^20x1 21-/);
  expect(planOf(20 + ROW_BLOCKS, { 20: "tt" })).not.toContain("x");
});

test("the newest block is always in view, no missing block is folded, and the row fits", () => {
  const kinds = { 20: "tt", 22: "t", 23: "s", 24: "s", 25: "ss", 26: "s" };
  for (const room of [PHONE, TILE])
    for (let top = 20; top < 45; top++)
      for (let tip = 20; tip <= top; tip++)
        for (const facts of [{ tip }, { fetchedFrom: tip + 1 }, { tip, waiting: {} }]) {
          const parts = partsOf(top, kinds, { ...facts, room });
          expect(parts.some(({ height, to }) => height === top && to === undefined)).toBe(true);
          expect(parts.filter(({ to = 0 }) => to > tip)).toEqual([]);
          expect(widthOf(parts)).toBeLessThanOrEqual(room.widthEm);
        }
});

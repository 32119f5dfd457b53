import { expect, test } from "vitest";
import { blockLines } from "./blockLines";

// The blocks from the tip down: "." is empty, "x" is not, and "?" has not been read.
test.each([
  [0, "", "", undefined],
  [5, ".....", "5 4 3 2 1", undefined],
  [11, ".....x.....", "11 10 9 8-7 6 5-4 3 2 1", undefined],
  [9, "x....?...", "9 8 7 6-5 4 3 2 1", 4],
  [104, "..........", "104 103 102 101-100 99-98 97 96 95", undefined],
])("empty blocks collapse into ranges: tip %i with blocks %j gives rows %j", (tip, blocks, expected, unread) => {
  const folds = (height: number) => (blocks[tip - height] === "?" ? undefined : blocks[tip - height] !== "x");
  const lines = blockLines(tip, tip - blocks.length + 1, folds);
  const all = Array.from({ length: lines.count }, (_, index) => lines.at(index));
  expect(all.map(({ newest, oldest }) => [...new Set([newest, oldest])].join("-")).join(" ")).toBe(expected);
  expect(lines.unread?.height).toBe(unread);
});

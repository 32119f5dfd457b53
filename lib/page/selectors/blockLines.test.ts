import { expect, test } from "vitest";
import { blockLines } from "./blockLines";

// The blocks from the tip down: "." is empty, "x" is not, and "?" has not been read.
test.each([
  [0, "", "", undefined],
  [5, ".....", "5 4-1", undefined],
  [7, "x..x.x.", "7 6-5 4 3 2 1", undefined],
  [6, "x..?..", "6 5-4 3 2 1", 3],
  [103, ".......", "103 102-100 99-97", undefined],
])("tip %i with the blocks %j has the lines %j", (tip, blocks, expected, unread) => {
  const folds = (height: number) => (blocks[tip - height] === "?" ? undefined : blocks[tip - height] !== "x");
  const lines = blockLines(tip, tip - blocks.length + 1, folds);
  const all = Array.from({ length: lines.count }, (_, index) => lines.at(index));
  expect(all.map(({ newest, oldest }) => [...new Set([newest, oldest])].join("-")).join(" ")).toBe(expected);
  expect(lines.unread?.height).toBe(unread);
});

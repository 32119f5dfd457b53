import { expect, test } from "vitest";
import { blockLines } from "./blockLines";

// The blocks from the tip down: "." is empty, "x" is not, and "?" has not been read.
test.each([
  ["has no rows for a chain without blocks", 0, "", "", undefined],
  ["gives each of five empty blocks its own row", 5, ".....", "5 4 3 2 1", undefined],
  [
    "merges runs of empty blocks on both sides of a non-empty block",
    11,
    ".....x.....",
    "11 10 9 8-7 6 5-4 3 2 1",
    undefined,
  ],
  ["does not merge a block that is not loaded yet", 9, "x....?...", "9 8 7 6-5 4 3 2 1", 4],
  [
    "splits a merged run of empty blocks at height 100",
    104,
    "..........",
    "104 103 102 101-100 99-98 97 96 95",
    undefined,
  ],
])("the block list %s", (_, tip, blocks, expected, unread) => {
  const folds = (height: number) => (blocks[tip - height] === "?" ? undefined : blocks[tip - height] !== "x");
  const lines = blockLines(tip, tip - blocks.length + 1, folds);
  const all = Array.from({ length: lines.count }, (_, index) => lines.at(index));
  expect(all.map(({ newest, oldest }) => [...new Set([newest, oldest])].join("-")).join(" ")).toBe(expected);
  expect(lines.unread?.height).toBe(unread);
});

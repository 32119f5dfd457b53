import { expect, test } from "vitest";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { block } from "@/lib/trace/testing/samples";
import { compareRuns } from "./compareRuns";

/** @param ids a letter for each block */
const run = (from: number, ids: string) => ({
  digest: `${from}${ids}`,
  view: { blocks: [...ids].map((id, at) => block(from + at, { id: id as BlockId })) },
});

test.each([
  [run(1, "abcd"), "the same blocks up to height 3."],
  [run(1, "abx"), "begin to differ at height 3. "],
  [run(2, "xy"), "at height 2, or earlier."],
  [run(60, "xyz"), "too far apart"],
])("a fork's comparison claims only what both views show: %#", (other, text) =>
  expect(compareRuns(run(1, "abc"), other)).toContain(text),
);

import { expect, test } from "vitest";
import { type LeastResults, type LeastRun, leastTable } from "./results";

const run = (seats: number, ms: number, threads: LeastRun["threads"]): LeastRun => ({
  seats,
  threads,
  blocks: 100,
  msPerBlock: ms,
  processorMsPerBlock: 2 * ms,
});

const cellsOf = (results: Pick<LeastResults, "runs" | "product">): string[] =>
  leastTable({
    machine: "any",
    node: "20",
    commit: "none",
    release: "1.0.0",
    rulesVersion: 1,
    command: "npm run bench:least",
    ...results,
  })
    .split("\n")
    .slice(4)
    .map((line) => line.replaceAll(/ *\| */g, "|"));

test("for each number of tabs, the results show the medians of a protocol-only baseline, followed by those of the full app", () => {
  const runs = [run(4, 30, { workers: 9 }), run(7, 20, { workers: 25 }), run(4, 10, { workers: 11 }), run(4, 12, {})];
  const product = [{ ...run(4, 35, { workers: 26, pages: 6 }), finalityMs: 40 }];
  expect(cellsOf({ runs, product })).toEqual([
    "|4, protocol only|12|24|10||||||",
    "|4, Roundtable|35|70|26|6|||||",
    "|7, protocol only|20|40|25||||||",
  ]);
});

import { expect, test } from "vitest";
import { parseNames } from "./options";
import type { ReadersFigures } from "./readers";
import { type ApiRun, apiTable, isExact, type Measurement, PARTS, withParts } from "./results";

const figures = (p50: number, change: Partial<ReadersFigures> = {}): ReadersFigures => ({
  tps: 200,
  sent: 600,
  refused: 0,
  lost: 0,
  duplicated: 0,
  dropped: 0,
  finalityMs: { p50, p99: 2 * p50 },
  ...change,
});
const run = (measurement: Measurement): ApiRun => ({
  ...measurement,
  commit: "1234567",
  release: "1.0.0",
  rulesVersion: 2,
  command: "npm run bench -- api",
});
const readers = (change: Partial<ReadersFigures>): ApiRun =>
  run({ part: "readers", rate: 50, readers: 1_000, turns: [{ one: figures(10), many: figures(30, change) }] });
const large = run({ part: "large", bytes: 65_500, turns: [figures(1)] });
const rowsOf = (...runs: ApiRun[]): string[] =>
  apiTable({ runs })
    .split("\n")
    .slice(2)
    .map((line) => line.replace(/ +/g, " "));

test("the results show each API path's median latency relative to direct gateway access, and its refused and lost transactions", () => {
  const turns = [
    { gateway: figures(100), webServer: figures(110), sdk: figures(400, { refused: 2 }) },
    { gateway: figures(50), webServer: figures(100), sdk: figures(60, { lost: 1 }) },
    { gateway: figures(10), webServer: figures(12), sdk: figures(13, { refused: 3 }) },
  ];
  expect(rowsOf(run({ part: "paths", rate: 50, turns }), large)).toEqual([
    "| 50 tx/s at the gateway's port | p50 50 ms |",
    "| 50 tx/s through the web server | p50 ratio 2.00 |",
    "| 50 tx/s through the SDK, verified | p50 ratio 1.20, 5 refused, 1 lost |",
    "| 64 KiB transactions, finalized | 13.1 MB/s |",
  ]);
});

test("a benchmark run fails on a lost or duplicated transaction or a dropped reader, but not on a refused transaction", () => {
  const changes = [{ lost: 1 }, { duplicated: 1 }, { dropped: 1 }, { refused: 1 }];
  expect(changes.map(readers).map(isExact)).toEqual([false, false, false, true]);
  expect(rowsOf(readers({ dropped: 4 }))[1]).toContain("p50 ratio 3.00, dropped readers: 4 |");
});

test("new results replace only the stored results of the same benchmark part", () => {
  const fresh = readers({ refused: 1 });
  expect(withParts([readers({}), large], [fresh])).toEqual([large, fresh]);
});

test("the --parts option drops repeated names, and refuses an empty or unknown name", () => {
  expect(parseNames("parts", "readers,paths,paths", PARTS)).toEqual({ ok: true, value: ["paths", "readers"] });
  for (const text of ["", "paths,other"]) expect(parseNames("parts", text, PARTS).ok).toBe(false);
});

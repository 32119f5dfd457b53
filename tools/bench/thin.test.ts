import { expect, test } from "vitest";
import { parseLoads, type ThinFigures, type ThinRun, thinTable } from "./thin";

const run = (ours: Partial<ThinFigures>, theirs: Partial<ThinFigures> = {}): ThinRun => ({
  commit: "1234567",
  release: "1.0.0",
  rulesVersion: 2,
  rate: 10,
  bytes: 1_000,
  seconds: 2,
  ours: { tps: 10, lost: 0, finalityMs: { p50: 100, p99: 200 }, trafficBytes: 66_000, ...ours },
  theirs: { tps: 5, lost: 0, finalityMs: { p50: 400, p99: 500 }, trafficBytes: 240_000, ...theirs },
});

const rowsOf = (...runs: ThinRun[]) => thinTable({ runs }).replace(/ +/g, " ").split("\n").slice(2);

test("the table of thin links has medians for each rate and size, and divides traffic by three copies of the payloads", () => {
  expect(rowsOf(run({ tps: 1 }), { ...run({}), bytes: 500 }, run({}), run({ tps: 9 }))).toEqual([
    "| 10 × 1,000 bytes | 100 / 400 (0.25) | 200 / 500 (0.40) | 9 / 5 (1.80) | 1.1 / 4.0 (0.28) |",
    "| 10 × 500 bytes | 100 / 400 (0.25) | 200 / 500 (0.40) | 10 / 5 (2.00) | 2.2 / 8.0 (0.28) |",
  ]);
});

test("if CometBFT has not finished its backlog, its latency and traffic are lower bounds", () => {
  expect(rowsOf(run({}, { lost: 3 }))).toEqual([
    "| 10 × 1,000 bytes | 100 / ≥ 400 | 200 / ≥ 500 | 10 / 5 (2.00) | 1.1 / ≥ 4.0 |",
  ]);
  expect(rowsOf(run({}, { lost: 20, tps: 0, finalityMs: { p50: null, p99: null } }))).toEqual([
    "| 10 × 1,000 bytes | 100 / – | 200 / – | 10 / 0 | 1.1 / ≥ 4.0 |",
  ]);
});

test("a row of thin links counts the transactions that Roundtable has lost or refused", () => {
  expect(rowsOf(run({ lost: 1, refused: 2 }), run({ refused: 3 }))[0]).toContain("bytes, 1 lost, 5 refused |");
});

test("a load is a rate and a size", () => {
  expect(parseLoads("8x32000")).toEqual({ ok: true, value: [{ rate: 8, bytes: 32_000 }] });
  for (const text of ["", "8", "0x250", "8x19", "8x60001", "8x250,"]) expect(parseLoads(text).ok, text).toBe(false);
});

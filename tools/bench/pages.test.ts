/** The tables in the docs match the stored results in tools/bench/results/*.json. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";
import { CHART_PATH, captioned, storedChart, tablesOfPages, withTables } from "./pages";
import { releaseLabel } from "./runTables";
import { readFigures } from "./stored";

const read = (path: string): string => readFileSync(resolve(ROOT, path), "utf8");
const cellsOf = (line: string): readonly string[] => line.split("|").map((cell) => cell.trim());
const rowsOf = (path: string): readonly (readonly string[])[] => read(path).split("\n").map(cellsOf);

test.each(Object.entries(tablesOfPages()))("%s shows the stored benchmark results", (path, tables) => {
  const page = read(path);
  // If this fails, run `npm run bench -- --tables`.
  expect(withTables(page, tables)).toBe(page);
  expect(
    withTables(
      withTables(
        page,
        mapped(tables, () => "none"),
      ),
      tables,
    ),
  ).toBe(page);
});

test("the README's chart shows the stored benchmark results", () => {
  expect(read(CHART_PATH)).toBe(storedChart());
});

const mapped = (tables: Readonly<Record<string, string>>, to: () => string): Record<string, string> =>
  Object.fromEntries(Object.keys(tables).map((name) => [name, to()]));

test("inserting a results table throws if the page lacks that table's markers", () => {
  expect(() => withTables("# A page", { demo: "|" })).toThrow('the markers of the table "demo"');
});

describe("the rows in the docs match the stored results of", () => {
  test("npm run demo", () => {
    const { runs } = readFigures("demo");
    expect(runs.length).toBeGreaterThan(0);
    for (const { command, tps, finalityMs } of runs) {
      const row = rowsOf("docs/internals/benchmarks.md").find(([, first]) => first === `\`${command}\``);
      const figures = [tps, finalityMs.p50, finalityMs.p99];
      const cells = row?.slice(2, -1).flatMap((cell) => cell.split(" / "));
      expect(
        cells?.map((cell) => Number(cell.replace(",", ""))),
        command,
      ).toEqual(figures);
    }
  });

  test("the test campaign", () => {
    const { runs } = readFigures("campaign");
    expect(runs.length).toBeGreaterThan(0);
    for (const run of runs) {
      const result = `${run.passed ? "" : "**Failed:** "}${run.result}`;
      expect(rowsOf("docs/internals/testing.md")).toContainEqual(["", run.what, result, releaseLabel(run), ""]);
      expect(read("docs/internals/testing.md")).toContain(run.machine);
    }
  });
});

test("the caption of a results table names each measured release, and the machine unless the run was simulated", () => {
  const source = (release: string) => ({ commit: "1234567", release, rulesVersion: 1 });
  const runs = ["1.0.0", "1.0.0", "1.1.0"].map(source);
  expect(captioned(() => "|", source("1.0.0"))).toBe("|\n\nRelease 1.0.0.");
  expect(captioned(() => "|", { machine: "One", node: "20.1.0", browser: "Chromium 1", runs })).toBe(
    "|\n\nRelease 1.0.0 and 1.1.0, One, Node 20.1.0, Chromium 1.",
  );
});

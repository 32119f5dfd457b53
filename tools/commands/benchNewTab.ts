/** `npm run bench:tab`: compares a new tab's time until its Ethereum node is live, at a young table and two older ones. */
import { type Browser, chromium } from "playwright";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { FIGURES, type Join, measureTab } from "@/tools/bench/newTab/measure";
import { type Past, prepareTable, startTable } from "@/tools/bench/newTab/tables";
import { percentile } from "@/tools/bench/statistics";
import { figure, markdownTable } from "@/tools/bench/table";
import { onStage } from "@/tools/browser/stage";
import { type Workspace, withWorkspace } from "@/tools/harness/workspace";
import { runWith } from "@/tools/help";

const OPTIONS = {
  transfers: {
    type: "integer",
    what: "ERC-20 transfers at the young table; the second table has ten times as many",
    min: 10,
    max: 100_000,
    default: 10_000,
  },
  blocks: {
    type: "integer",
    what: "further empty blocks at the third table",
    min: 0,
    max: 1_000_000,
    default: 100_000,
  },
  times: { type: "integer", what: "tabs at each table; the median is reported", min: 1, max: 99, default: 3 },
  cache: {
    type: "text",
    what: "folder that keeps the executed tables for later runs (default: nothing is kept)",
    default: "",
  },
} as const satisfies Record<string, OptionSpec>;

/** The time at an older table may exceed the time at the young one by this share. Otherwise the exit code is 1. */
const GROWTH_MAX = 0.3;

process.exitCode = await runWith("bench:tab", OPTIONS, (options) =>
  onStage(async ({ url }, { executablePath, args }) => {
    const browser = await chromium.launch({ executablePath, args: [...args] });
    return withWorkspace("tab", (workspace) => compare(workspace, browser, url, options)).finally(() =>
      browser.close(),
    );
  }),
);

async function compare(workspace: Workspace, browser: Browser, origin: string, options: Options<typeof OPTIONS>) {
  const { transfers, blocks, times, cache } = options;
  const tables = [
    { code: "BENCH001", transfers, emptyBlocks: 0 },
    { code: "BENCH002", transfers: 10 * transfers, emptyBlocks: 0 },
    { code: "BENCH003", transfers, emptyBlocks: blocks },
  ].map((past: Past) => ({ ...past, joins: [] as Join[] }));
  console.error("… writing and executing the tables");
  await Promise.all(tables.map((table) => prepareTable(workspace, origin, table, cache)));
  await Promise.all(tables.map((table) => startTable(workspace, origin, table)));
  // The first pass warms up the server and the validators. The tables alternate, because a machine's speed can change.
  for (let time = -1; time < times; time++)
    for (const table of tables) {
      const join = await measureTab(browser, origin, table);
      console.error(`… ${table.transfers} transfers, ${table.emptyBlocks} empty blocks: ${join.liveMs?.toFixed(0)} ms`);
      if (time >= 0) table.joins.push(join);
    }
  const median = (joins: readonly Join[], name: keyof Join) =>
    Math.round(
      percentile(
        joins.map((join) => join[name] ?? 0),
        50,
      ) ?? 0,
    );
  const names = Object.keys(FIGURES) as (keyof Join)[];
  const rows = tables.map((it) =>
    [it.transfers, it.emptyBlocks, ...names.map((name) => median(it.joins, name))].map(figure),
  );
  console.log(markdownTable([["transfers", "empty blocks", ...Object.values(FIGURES)], ...rows]));
  const [young = 0, ...older] = tables.map(({ joins }) => median(joins, "liveMs"));
  const growths = older.map((liveMs) => liveMs / young - 1);
  const percents = growths.map((growth) => `${(100 * growth).toFixed(0)} %`).join(" and ");
  console.error(`The time changes by ${percents}. The limit is +${100 * GROWTH_MAX} %.`);
  return growths.every((growth) => growth <= GROWTH_MAX) ? 0 : 1;
}

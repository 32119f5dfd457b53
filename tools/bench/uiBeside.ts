/** Compares the CPU use of four tabs at the Steady pace in this checkout and in another, which take turns. */
import { type BrowserContext, chromium } from "playwright";
import { present } from "@/lib/base/assert";
import { requestOf } from "@/lib/page/state/joining/createTable";
import { emptyForm } from "@/lib/page/state/joining/tableForm";
import { findBrowser } from "@/tools/browser/browser";
import { startOwnBrowser } from "@/tools/browser/ownBrowser";
import { percentile } from "./statistics";
import { cpuShares, tabShares } from "./uiCost";
import { type BenchTable, openBenchTable } from "./uiTabs";

interface Comparison {
  readonly rows: string;
  readonly seconds: number;
  readonly repeats: number;
  readonly rate: number;
}

/** Percentages of one CPU, by row. A row of visible tabs includes the GPU process. */
type Shares = Readonly<Record<string, number>>;

const SEATS = 4;
const TILE = { width: 960, height: 430 };
const LARGE = "--window-size=1440,1000";
/** A page loads its other views five seconds after the table has started. */
const SETTLE_MS = 8_000;

/** @returns for each row, the median percentage of one CPU in both checkouts, their ratio, and the single runs */
export async function compareTabs(
  urls: { readonly here: string; readonly beside: string },
  options: Comparison,
  say: (line: string) => void,
): Promise<object> {
  const samples: Record<string, Record<keyof typeof urls, number[]>> = {};
  const sides = ["here", "beside"] as const;
  const scenes = Object.entries({ tiles, tabs }).filter(([name]) => ["all", name].includes(options.rows));
  for (let run = 0; run < options.repeats; run++)
    for (const [, measure] of scenes)
      for (const side of run % 2 === 0 ? sides : sides.toReversed())
        for (const [row, percent] of Object.entries(await measure(urls[side], options))) {
          say(`${row}, ${side}: ${percent.toFixed(1)} %`);
          samples[row] ??= { here: [], beside: [] };
          samples[row][side].push(Number(percent.toFixed(1)));
        }
  return Object.entries(samples).map(([row, runs]) => {
    const [here, beside] = [median(runs.here), median(runs.beside)];
    return { row, here, beside, ratio: Number((here / beside).toFixed(2)), runs };
  });
}

const median = (runs: readonly number[]): number => present(percentile(runs, 50), "a run");

async function tiles(url: string, { rate, seconds }: Comparison): Promise<Shares> {
  const browser = await chromium.launch(await findBrowser());
  try {
    const context = await browser.newContext({ viewport: TILE, reducedMotion: "no-preference" });
    const cpu = await atSteadyTable(context, url, rate, () => cpuShares(browser, SEATS, 1_000 * seconds));
    return { "four tiles": SEATS * cpu.perTabPercent + cpu.screenPercent };
  } finally {
    await browser.close();
  }
}

async function tabs(url: string, { rate, seconds }: Comparison): Promise<Shares> {
  const { context, close } = await startOwnBrowser(undefined, [LARGE]);
  try {
    const cpu = await atSteadyTable(context, url, rate, async ({ front }) => {
      for (const page of context.pages())
        if ((await page.evaluate(() => document.hidden)) === (page === front))
          throw new Error("The first tab is not the only visible one.");
      return tabShares(present(context.browser(), "the browser"), front, SEATS, 1_000 * seconds);
    });
    return {
      "hidden tab": present(cpu.hiddenTabPercent, "a hidden tab"),
      "large tab": cpu.frontPercent + cpu.screenPercent,
    };
  } finally {
    await close();
  }
}

async function atSteadyTable<T>(
  context: BrowserContext,
  url: string,
  rate: number,
  measure: (table: BenchTable) => Promise<T>,
): Promise<T> {
  const wanted = requestOf({ ...emptyForm, preset: "steady" });
  const table = await openBenchTable(context, url, { ...wanted, seats: SEATS, settleMs: SETTLE_MS });
  await table.load(rate);
  const from = await table.height();
  const figures = await measure(table);
  if ((await table.height()) === from) throw new Error("The table made no block during the measurement.");
  return figures;
}

/** Compares the CPU use of four tabs at the Steady pace in two checkouts. Both run at once, so noise affects them alike. */
import { type BrowserContext, chromium } from "playwright";
import { present } from "@/lib/base/assert";
import { requestOf } from "@/lib/page/state/joining/createTable";
import { emptyForm } from "@/lib/page/state/joining/tableForm";
import { findBrowser } from "@/tools/browser/browser";
import { startOwnBrowser } from "@/tools/browser/ownBrowser";
import { p50 } from "./statistics";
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
/** By then a page has loaded its other views, and the browser has collected the garbage of the start. */
const SETTLE_MS = 35_000;

/** @returns for each row, the median percentage of one CPU in both checkouts, their ratio, and the single runs */
export async function compareTabs(
  urls: { readonly here: string; readonly beside: string },
  options: Comparison,
  say: (line: string) => void,
): Promise<object> {
  const samples: Record<string, Record<keyof typeof urls, number[]>> = {};
  const sides = ["here", "beside"] as const;
  const scenes = Object.entries({ tiles, tabs }).filter(([name]) => ["all", name].includes(options.rows));
  for (const [, measure] of scenes) {
    const results = await Promise.all(sides.map(async (side) => ({ side, runs: await measure(urls[side], options) })));
    for (const { side, runs } of results)
      for (const [row, percent] of runs.flatMap((shares) => Object.entries(shares))) {
        say(`${row}, ${side}: ${percent.toFixed(2)} %`);
        samples[row] ??= { here: [], beside: [] };
        samples[row][side].push(Number(percent.toFixed(2)));
      }
  }
  return Object.entries(samples).map(([row, runs]) => {
    const [here, beside] = [p50(runs.here), p50(runs.beside)];
    return { row, here, beside, ratio: Number((here / beside).toFixed(2)), runs };
  });
}

async function tiles(url: string, options: Comparison): Promise<Shares[]> {
  const browser = await chromium.launch(await findBrowser());
  try {
    const context = await browser.newContext({ viewport: TILE, reducedMotion: "no-preference" });
    const runs = await atSteadyTable(context, url, options, () => cpuShares(browser, SEATS, 1_000 * options.seconds));
    return runs.map((cpu) => ({ "four tiles": SEATS * cpu.perTabPercent + cpu.screenPercent }));
  } finally {
    await browser.close();
  }
}

async function tabs(url: string, options: Comparison): Promise<Shares[]> {
  const { context, close } = await startOwnBrowser(undefined, [LARGE]);
  try {
    const runs = await atSteadyTable(context, url, options, async ({ front }) => {
      for (const page of context.pages())
        if ((await page.evaluate(() => document.hidden)) === (page === front))
          throw new Error("The first tab is not the only visible one.");
      return tabShares(present(context.browser(), "the browser"), front, SEATS, 1_000 * options.seconds);
    });
    return runs.map((cpu) => ({
      "hidden tab": present(cpu.hiddenTabPercent, "a hidden tab"),
      "large tab": cpu.frontPercent + cpu.screenPercent,
    }));
  } finally {
    await close();
  }
}

async function atSteadyTable<T>(
  context: BrowserContext,
  url: string,
  { rate, repeats }: Comparison,
  measure: (table: BenchTable) => Promise<T>,
): Promise<T[]> {
  const wanted = requestOf({ ...emptyForm, preset: "steady" });
  const table = await openBenchTable(context, url, { ...wanted, seats: SEATS, settleMs: SETTLE_MS });
  if (rate > 0) await table.load(rate);
  const from = await table.height();
  const figures: T[] = [];
  while (figures.length < repeats) figures.push(await measure(table));
  if ((await table.height()) === from) throw new Error("The table made no block during the measurement.");
  return figures;
}

/** Measures what tabs cost, alone or beside another checkout. Both checkouts run at once, so noise affects them alike. */
import { setTimeout as pause } from "node:timers/promises";
import { type BrowserContext, chromium } from "playwright";
import { present } from "@/lib/base/assert";
import { median } from "@/lib/base/statistics";
import { requestOf } from "@/lib/page/state/joining/createTable";
import { emptyForm } from "@/lib/page/state/joining/tableForm";
import { findBrowser } from "@/tools/browser/browser";
import { startFour } from "@/tools/browser/four";
import { startOwnBrowser } from "@/tools/browser/ownBrowser";
import { blocks, opening } from "./uiBlocks";
import { cpuShares, tabShares } from "./uiCost";
import { guest } from "./uiGuest";
import { idle } from "./uiIdle";
import { type BenchTable, openBenchTable } from "./uiTabs";

interface Comparison {
  readonly rows: string;
  readonly seconds: number;
  readonly repeats: number;
  readonly rate: number;
}

/** One run's figures, in percent of one CPU unless the row is named `what: unit`. Visible tabs include the GPU process. */
type Figures = Readonly<Record<string, number>>;

const SEATS = 4;
const STEADY = { ...requestOf({ ...emptyForm, preset: "steady" }), seats: SEATS };
const TILE = { width: 960, height: 430 };
const SCREEN = { width: 1_920, height: 910 };
const LARGE = "--window-size=1440,1000";
/** By then a page has loaded its other views, and the browser has collected the garbage of the start. */
const SETTLE_MS = 35_000;

type Scene = (url: string, options: Comparison) => Promise<readonly Figures[]>;

/** By the name that `--rows` takes. */
export const SCENES: Readonly<Record<string, Scene>> = { four, tiles, tabs, guest, opening, blocks, idle };

/** @returns for each row, the median in both checkouts, their ratio, and the single runs */
export async function compareTabs(
  urls: { readonly here: string; readonly beside: string },
  options: Comparison,
  say: (line: string) => void,
): Promise<readonly { readonly row: string }[]> {
  const samples: Record<string, Record<keyof typeof urls, number[]>> = {};
  const sides = ["here", "beside"] as const;
  const scenes = Object.entries(SCENES).filter(([name]) => ["all", name].includes(options.rows));
  for (const [, measure] of scenes) {
    const results = await Promise.all(sides.map(async (side) => ({ side, runs: await measure(urls[side], options) })));
    for (const { side, runs } of results)
      for (const [row, figure] of runs.flatMap((run) => Object.entries(run))) {
        say(`${row}, ${side}: ${rounded(figure)}`);
        samples[row] ??= { here: [], beside: [] };
        samples[row][side].push(rounded(figure));
      }
  }
  return Object.entries(samples).map(([row, runs]) => {
    const [here, beside] = [median(runs.here), median(runs.beside)];
    return { row, here: rounded(here), beside: rounded(beside), ratio: rounded(here / beside), runs };
  });
}

/** @returns the median of each row of these scenes, which run one after the other in this checkout alone */
export async function measureScenes(
  url: string,
  names: readonly string[],
  options: Comparison,
  say: (line: string) => void,
) {
  const medians: Record<string, number> = {};
  for (const name of names) {
    const runs = await present(SCENES[name], "a scene")(url, options);
    for (const row of new Set(runs.flatMap(Object.keys))) {
      medians[row] = rounded(median(runs.flatMap((run) => run[row] ?? [])));
      say(`${row}: ${medians[row]}`);
    }
  }
  return medians;
}

const rounded = (figure: number): number => Number(figure.toFixed(3));

/** Four side by side, with sample payments. */
async function four(url: string, { seconds, repeats }: Comparison): Promise<Figures[]> {
  const browser = await chromium.launch(await findBrowser());
  try {
    const context = await browser.newContext({ viewport: SCREEN, reducedMotion: "no-preference" });
    const page = await context.newPage();
    await startFour(page, url);
    const payments = () => page.evaluate(() => frames[0]?.roundtable?.status().final);
    await pause(SETTLE_MS);
    const before = await payments();
    const runs: Figures[] = [];
    while (runs.length < repeats) {
      const cpu = await cpuShares(browser, 1, 1_000 * seconds);
      runs.push({ "four side by side": cpu.perTabPercent + cpu.screenPercent });
    }
    if ((await payments()) === before) throw new Error("The table finalized no payment during the measurement.");
    return runs;
  } finally {
    await browser.close();
  }
}

async function tiles(url: string, options: Comparison): Promise<Figures[]> {
  const browser = await chromium.launch(await findBrowser());
  try {
    const context = await browser.newContext({ viewport: TILE, reducedMotion: "no-preference" });
    const runs = await atSteadyTable(context, url, options, () => cpuShares(browser, SEATS, 1_000 * options.seconds));
    return runs.map((cpu) => ({ "four tiles": SEATS * cpu.perTabPercent + cpu.screenPercent }));
  } finally {
    await browser.close();
  }
}

async function tabs(url: string, options: Comparison): Promise<Figures[]> {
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
  const table = await openBenchTable(context, url, { ...STEADY, settleMs: SETTLE_MS });
  if (rate > 0) await table.load(rate);
  const from = await table.height();
  const figures: T[] = [];
  while (figures.length < repeats) figures.push(await measure(table));
  if ((await table.height()) === from) throw new Error("The table made no block during the measurement.");
  return figures;
}

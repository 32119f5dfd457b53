/**
 * `npm run bench:ui`: serves the build and opens real tabs at one table. Measures the script size of the first pages,
 * CPU use when idle and under load, memory growth, and the sandbox's speed.
 */
import { resolve } from "node:path";
import { type Browser, chromium } from "playwright";
import { countOf } from "@/lib/base/words";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { commandNow, originNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { writeFigures } from "@/tools/bench/stored";
import { COST_SCENES } from "@/tools/bench/tabCosts";
import { compareTabs, measureScenes, SCENES } from "@/tools/bench/uiBeside";
import {
  cpuShares,
  eventsPerSecond,
  framesPerSecond,
  heapGrowthMb,
  mainThreadTasks,
  tabShares,
} from "@/tools/bench/uiCost";
import { type SandboxFigures, sandboxFigures } from "@/tools/bench/uiSandbox";
import { type BenchTable, type BenchTableOptions, openBenchTable } from "@/tools/bench/uiTabs";
import { routeKiB } from "@/tools/bench/uiWeight";
import { startOwnBrowser } from "@/tools/browser/ownBrowser";
import { serveBundle } from "@/tools/browser/served";
import { onServer, onStage } from "@/tools/browser/stage";
import { runWith } from "@/tools/help";

const OPTIONS = {
  validators: { type: "integer", what: "number of tabs", min: 1, max: 16, default: 4 },
  seconds: { type: "integer", what: "duration of each measurement, in seconds", min: 2, max: 600, default: 10 },
  rate: { type: "integer", what: "transactions per second in the load measurements", min: 0, max: 1_000, default: 5 },
  minutes: {
    type: "integer",
    what: "duration of the memory measurement, in minutes; 0 skips it",
    min: 0,
    max: 600,
    default: 0,
  },
  sandbox: { type: "flag", what: "measure the sandbox only" },
  weight: { type: "flag", what: "measure only the script size of the landing page and a table's page" },
  costs: { type: "flag", what: "measure only the table of what a tab costs, and its floors" },
  beside: {
    type: "text",
    what: "folder of another built checkout; only compare the CPU use and the loading time of tabs with it",
    default: "",
  },
  rows: {
    type: "choice",
    what: "with --beside or --costs: the scene to measure",
    of: ["all", ...Object.keys(SCENES)],
    default: "all",
  },
  repeats: {
    type: "integer",
    what: "with --beside or --costs: runs of each row in each checkout",
    min: 1,
    max: 99,
    default: 3,
  },
  json: { type: "flag", what: "print only the results, as JSON" },
  save: {
    type: "flag",
    what: "store the results in bench/page.json, which git ignores; with --costs, in bench/tabs.json and the docs",
  },
} as const satisfies Record<string, OptionSpec>;

interface BenchOptions {
  readonly validators: number;
  readonly seconds: number;
  readonly rate: number;
  readonly minutes: number;
}

/** The work that follows joining is finished after this time. */
const SETTLE_MS = 3_000;
/**
 * Idle mode starts after a minute without transactions (P14). By then, the browser has also compiled the page and
 * collected garbage.
 */
const IDLE = { preset: "live", settleMs: 90_000 };
/** Idle mode produces one empty block per minute, so this duration includes one block. */
const IDLE_MS = 60_000;
/**
 * After idle mode, the table produces one empty block per second. In a shorter measurement, a single garbage collection
 * would distort the result.
 */
const AWAKE_MS = 20_000;
const STILL = ["--force-prefers-reduced-motion"];
const UNDER_LOAD = { preset: "fast", settleMs: SETTLE_MS };
/** The same size as the window of a browser that Playwright starts. */
const WINDOW = "--window-size=1280,720";
/** The sizes of the measured sandboxes. */
const SANDBOX_SEATS = [16, 64];
/** Transactions per second during the memory measurement. */
const SOAK_RATE = 12;
const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;

process.exitCode = await runWith("bench:ui", OPTIONS, benchUi);

async function benchUi({
  save,
  weight,
  costs,
  beside,
  rows,
  repeats,
  ...options
}: Options<typeof OPTIONS>): Promise<number> {
  const say = options.json ? () => {} : (line: string) => console.error(line);
  if (costs) return benchCosts({ rows, repeats, seconds: options.seconds, rate: 0 }, save, say);
  if (beside !== "")
    return onStage((here) =>
      onServer(
        async (other) => {
          const compared = await compareTabs({ here: here.url, beside: other.url }, { ...options, rows, repeats }, say);
          const cpuPercent = compared.filter(({ row }) => !row.includes(":"));
          const figures = { ...originNow(), seconds: options.seconds, rate: options.rate, cpuPercent, rows: compared };
          console.log(JSON.stringify(figures, null, 2));
          if (save) writeFigures("page", figures);
          return 0;
        },
        () => serveBundle(undefined, { STUN_PORT: "0" }, resolve(beside)),
      ),
    );
  if (weight)
    return onServer(async ({ url }) => {
      const firstRouteKiB = await weights(url);
      console.log(JSON.stringify({ ...originNow(), firstRouteKiB }, null, 2));
      if (save) writeFigures("page", { ...originNow(), firstRouteKiB });
      return 0;
    });
  return onStage(async ({ url }, launch) => {
    const browser = await chromium.launch(launch);
    try {
      const figures = {
        ...originNow(),
        browser: `Chromium ${browser.version().split(".")[0]}`,
        ...options,
        ...(options.sandbox ? {} : await measure(browser, url, options, say)),
        sandbox: await measureSandbox(browser, url, options, say),
      };
      console.log(JSON.stringify(figures, null, 2));
      if (save) writeFigures("page", figures);
      return 0;
    } finally {
      await browser.close();
    }
  });
}

type Say = (line: string) => void;

async function benchCosts(runs: Parameters<typeof measureScenes>[2], save: boolean, say: Say): Promise<number> {
  if (save && runs.rows !== "all") {
    console.error("--costs --save cannot be combined with --rows.");
    return EXIT_USAGE;
  }
  return onStage(async ({ url }, launch) => {
    const launched = await chromium.launch(launch);
    const browser = `Chromium ${launched.version().split(".")[0]}`;
    await launched.close();
    const medians = await measureScenes(url, runs.rows === "all" ? COST_SCENES : [runs.rows], runs, say);
    const results = { ...originNow(), browser, command: commandNow("bench:ui"), medians };
    console.log(JSON.stringify(results, null, 2));
    if (save) keepFigures("tabs", results);
    return 0;
  });
}

async function measureSandbox(
  browser: Browser,
  url: string,
  { seconds }: BenchOptions,
  say: Say,
): Promise<readonly SandboxFigures[]> {
  const figures: SandboxFigures[] = [];
  for (const seats of SANDBOX_SEATS) {
    say(`sandbox with ${seats} validators at full speed`);
    figures.push(await sandboxFigures(browser, url, seats, seconds * SECOND_MS));
  }
  return figures;
}

async function measure(browser: Browser, url: string, options: BenchOptions, say: Say): Promise<object> {
  say("idle table, one tab visible, reduced motion: in idle mode and just after it");
  const idle = await inWindow(url, options, IDLE, STILL, idleShares);
  say("idle table with full animation");
  const idleMoving = await inWindow(url, options, IDLE, [], idleShares);
  say(`load: ${countOf(options.rate, "transaction")} per second with short rounds`);
  const load = await inWindow(url, options, UNDER_LOAD, [], underLoad);
  say("the same load with all tabs visible");
  const sideBySide = await atTable(browser, url, options, UNDER_LOAD, (table) => underLoad(browser, table, options));
  say(options.minutes === 0 ? "memory measurement skipped" : `memory over ${countOf(options.minutes, "minute")}`);
  const memory =
    options.minutes === 0
      ? null
      : await atTable(browser, url, options, { preset: "live", settleMs: SETTLE_MS }, async (table) => {
          await table.load(SOAK_RATE);
          const events = await eventsPerSecond(table.front, options.seconds * SECOND_MS);
          return { eventsPerSecond: events, growthMb: await heapGrowthMb(table.front, options.minutes * MINUTE_MS) };
        });
  return { firstRouteKiB: await weights(url), idle, idleMoving, load, sideBySide, memory };
}

async function weights(url: string) {
  return { landing: await routeKiB(url, "/"), table: await routeKiB(url, "/r/00000000") };
}

async function underLoad(browser: Browser, table: BenchTable, { rate, seconds, validators }: BenchOptions) {
  await table.load(rate);
  const durationMs = seconds * SECOND_MS;
  const [from, startMs] = [await table.height(), performance.now()];
  const figures = {
    joinMs: table.joinMs,
    fps: await framesPerSecond(table.front, durationMs),
    eventsPerSecond: await eventsPerSecond(table.front, durationMs),
    tasks: await mainThreadTasks(browser, table.front, durationMs),
    cpu: await cpuShares(browser, validators, durationMs),
  };
  // The duration is measured, because fetching the browser's trace adds several seconds.
  const took = (performance.now() - startMs) / SECOND_MS;
  return { ...figures, blocksPerSecond: Math.round((100 * ((await table.height()) - from)) / took) / 100 };
}

async function idleShares(browser: Browser, { front }: BenchTable, { validators, seconds }: BenchOptions) {
  const over = (atLeastMs: number) => tabShares(browser, front, validators, Math.max(seconds * SECOND_MS, atLeastMs));
  const resting = await over(IDLE_MS);
  await front.evaluate(() => window.roundtable?.exitIdle());
  return { resting, awake: await over(AWAKE_MS) };
}

type About = Pick<BenchTableOptions, "preset" | "settleMs">;

/** Runs the measurement in a normally started browser, in which background tabs are really hidden. */
async function inWindow<T>(
  url: string,
  options: BenchOptions,
  about: About,
  switches: readonly string[],
  run: (browser: Browser, table: BenchTable, options: BenchOptions) => Promise<T>,
): Promise<T> {
  const own = await startOwnBrowser(undefined, [WINDOW, ...switches]);
  try {
    const browser = own.context.browser();
    if (browser === null) throw new Error("The browser has exited.");
    return await run(browser, await openBenchTable(own.context, url, { ...about, seats: options.validators }), options);
  } finally {
    await own.close();
  }
}

/** Runs the measurement in a browser that renders every tab, as with windows side by side. This is the highest load. */
async function atTable<T>(
  browser: Browser,
  url: string,
  { validators }: BenchOptions,
  about: About,
  run: (table: BenchTable) => Promise<T>,
): Promise<T> {
  const context = await browser.newContext({ reducedMotion: "no-preference" });
  try {
    return await run(await openBenchTable(context, url, { ...about, seats: validators }));
  } finally {
    await context.close();
  }
}

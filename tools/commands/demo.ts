/**
 * `npm run demo`: serves the build, opens real tabs in one headless browser, and submits transactions. Prints each
 * final block, and then the results. Fails if the tabs' chains differ, if an accepted transaction is lost or
 * duplicated, or if no transaction was accepted.
 */
import { type BrowserContext, chromium } from "playwright";
import { countOf } from "@/lib/base/format";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { PRESET_NAMES } from "@/lib/protocol/chain/params";
import { commandNow, comparableRuns, machineNow, sourceNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { countProcessorTime } from "@/tools/bench/processorTime";
import { readFigures } from "@/tools/bench/stored";
import type { BrowserLaunch } from "@/tools/browser/browser";
import { type OwnBrowser, startOwnBrowser } from "@/tools/browser/ownBrowser";
import { onStage } from "@/tools/browser/stage";
import { type Figures, isAsPromised, judge, type PrintedFigures } from "@/tools/demo/figures";
import { openTable, type Table } from "@/tools/demo/tabs";
import { runWith } from "@/tools/help";

const OPTIONS = {
  validators: { type: "integer", what: "number of tabs", min: 1, max: 16, default: 4 },
  seconds: { type: "integer", what: "duration of the load, in seconds", min: 1, max: 3_600, default: 30 },
  "warm-up": {
    type: "integer",
    what: "duration of an untimed load that runs first, in seconds",
    min: 0,
    max: 600,
    default: 0,
  },
  rate: { type: "integer", what: "transactions per second, over all tabs", min: 0, max: 20_000, default: 200 },
  bytes: { type: "integer", what: "size of each transaction, in bytes", min: 16, max: 60_000, default: 250 },
  preset: { type: "choice", what: "preset for the round timing", of: PRESET_NAMES, default: "fast" },
  hidden: { type: "flag", what: "keep all tabs but one in the background, where the browser throttles them" },
  json: { type: "flag", what: "print only the results, as JSON" },
  save: { type: "flag", what: "store the results in tools/bench/results/demo.json and update the docs" },
} as const satisfies Record<string, OptionSpec>;

/**
 * An overloaded table keeps finalizing after the load has ended. The demo stops waiting after this long without
 * progress.
 */
const QUIET_MS = 30_000;

process.exitCode = await runWith("demo", OPTIONS, demo);

async function demo(options: Options<typeof OPTIONS>): Promise<number> {
  const say = options.json ? null : (line: string) => console.log(line);
  return onStage(async ({ url }, launch) => {
    const tabs = options.hidden ? await startOwnBrowser() : await launchBrowser(launch);
    try {
      const table = await openTable(tabs.context, url, options, say);
      const figures = await run(tabs.context, table, options, say);
      console.log(JSON.stringify(figures, null, 2));
      if (options.save && isAsPromised(figures)) keep(figures, tabs.context.browser()?.version() ?? "");
      return isAsPromised(figures) ? 0 : 1;
    } finally {
      await tabs.close();
    }
  });
}

/** Launches a browser in which every tab behaves as if it were in the foreground. */
async function launchBrowser(launch: BrowserLaunch): Promise<Pick<OwnBrowser, "context" | "close">> {
  const browser = await chromium.launch(launch);
  return { context: await browser.newContext(), close: () => browser.close() };
}

async function run(
  context: BrowserContext,
  table: Table,
  options: Options<typeof OPTIONS>,
  say: ((line: string) => void) | null,
): Promise<PrintedFigures> {
  say?.(
    `${countOf(table.tabs.length, "tab is validating", "tabs are validating")}; submitting ${countOf(options.rate, "transaction")} per second for ${options.seconds} s`,
  );
  const perTab = options.rate / table.tabs.length;
  if (options["warm-up"] > 0) {
    await Promise.all(table.tabs.map((tab) => tab.load(perTab, options.bytes, options["warm-up"])));
    await table.drain(QUIET_MS);
  }
  const first = await table.height();
  const usedPer = await countProcessorTime(context);
  await Promise.all(table.tabs.map((tab) => tab.load(perTab, options.bytes, options.seconds)));
  const blocks = (await table.height()) - first;
  const processorMsPerBlock = blocks > 0 ? await usedPer(blocks) : null;
  const height = await table.drain(QUIET_MS);
  const reports = await Promise.all(table.tabs.map((tab) => tab.report(height)));
  return { ...judge(reports, options.seconds, height), blocksUnderLoad: blocks, processorMsPerBlock };
}

/** Stores the results, replacing those of an earlier run with the same command line. */
function keep({ tps, lost, duplicated, finalityMs, joinMs }: Figures, version: string): void {
  const [kept, command] = [comparableRuns(readFigures("demo")), commandNow("demo")];
  const whole = (ms: number | null): number | null => (ms === null ? null : Math.round(ms));
  const run = {
    command,
    ...sourceNow(),
    tps,
    lost,
    duplicated,
    finalityMs: { p50: whole(finalityMs.p50), p99: whole(finalityMs.p99) },
    joinMs: { p50: whole(joinMs.p50), max: Math.round(joinMs.max) },
  };
  const at = kept.findIndex((known) => known.command === command);
  const runs = at < 0 ? [...kept, run] : kept.with(at, run);
  keepFigures("demo", { ...machineNow(), browser: `Chromium ${version.split(".")[0]}`, runs });
}

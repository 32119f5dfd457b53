/**
 * `npm run bench:long`: grows a chain in a headless validator's store, and measures the store at each of the given
 * lengths. With `--browser`, it measures a real browser's store and the table's page instead.
 */
import { copyFileSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { removeTreeSync } from "@/lib/files/rename";
import { createSqliteSeat, openSqliteSeat } from "@/lib/validator/headless/seats/sqliteSeat";
import { OBSERVER } from "@/tools/bench/chain/followers";
import { createChainWriter, foundWorld } from "@/tools/bench/chain/signedChain";
import { measureBrowser, portOf } from "@/tools/bench/long/browser";
import { type BrowserRun, browserTable } from "@/tools/bench/long/browserResults";
import { measureStore } from "@/tools/bench/long/measure";
import { type LongRun, longTable } from "@/tools/bench/long/results";
import { commandNow, originNow } from "@/tools/bench/origin";
import { writeFigures } from "@/tools/bench/stored";
import type { BrowserLaunch } from "@/tools/browser/browser";
import { type Served, serveBundle } from "@/tools/browser/served";
import { onStage } from "@/tools/browser/stage";
import { runWith } from "@/tools/help";

const HEADLESS = "10000,100000,1000000";
const BROWSER = "1000,100000";

const OPTIONS = {
  blocks: {
    type: "text",
    what: `comma-separated list of chain lengths, ascending; each block has ten transactions (default: ${HEADLESS}, with --browser ${BROWSER})`,
    default: "",
  },
  browser: { type: "flag", what: "measure a table's page and its IndexedDB store in a real browser" },
  keep: {
    type: "text",
    what: "with --browser: folder in which the filled browser profiles are kept for later runs",
    default: "",
  },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in bench/long.json or bench/longBrowser.json, which git ignores" },
} as const satisfies Record<string, OptionSpec>;

/** The number of blocks that the second validator must sync at each length. */
const MISSING = 10_000;

process.exitCode = await runWith("bench:long", OPTIONS, benchLong);

async function benchLong(options: Options<typeof OPTIONS>): Promise<number> {
  return options.browser ? benchBrowser(options) : benchHeadless(options);
}

async function benchBrowser({ blocks, keep, json, save }: Options<typeof OPTIONS>): Promise<number> {
  const lengths = (blocks || BROWSER).split(",").map(Number);
  if (!lengths.every((length) => Number.isInteger(length) && length > 0)) {
    console.error(`Invalid --blocks ${blocks}: expected positive integers.`);
    return EXIT_USAGE;
  }
  const folder = keep || mkdtempSync(join(tmpdir(), "roundtable-long-"));
  const port = await portOf(folder);
  const measured = async ({ url }: Served, launch: BrowserLaunch): Promise<number> => {
    const runs: BrowserRun[] = [];
    let browser = "";
    for (const length of lengths) {
      console.error(`… ${length} blocks`);
      const { version, ...run } = await measureBrowser(url, launch, folder, length);
      browser = `Chromium ${version}`;
      console.error(JSON.stringify(run));
      runs.push(run);
    }
    const results = { ...originNow(), browser, command: commandNow("bench:long"), runs };
    console.log(json ? JSON.stringify(results, null, 1) : browserTable(results));
    if (save) writeFigures("longBrowser", results);
    return 0;
  };
  try {
    return await onStage(measured, { serve: () => serveBundle(port) });
  } finally {
    if (keep === "") removeTreeSync(folder);
  }
}

async function benchHeadless({ blocks, json, save }: Options<typeof OPTIONS>): Promise<number> {
  const lengths = (blocks || HEADLESS).split(",").map(Number);
  if (!lengths.every((length, i) => Number.isInteger(length) && length >= MISSING + (lengths[i - 1] ?? 0))) {
    console.error(
      `Invalid --blocks ${blocks}: expected integers that start at ${MISSING} or more and grow by at least ${MISSING}.`,
    );
    return EXIT_USAGE;
  }
  const folder = mkdtempSync(join(tmpdir(), "roundtable-long-"));
  try {
    const results = { ...originNow(), command: commandNow("bench:long"), runs: await measureAll(lengths, folder) };
    console.log(json ? JSON.stringify(results, null, 1) : longTable(results));
    if (save) writeFigures("long", results);
  } finally {
    removeTreeSync(folder);
  }
  return 0;
}

async function measureAll(lengths: readonly number[], folder: string): Promise<readonly LongRun[]> {
  const [full, behind] = [join(folder, "full.db"), join(folder, "behind.db")];
  const world = await foundWorld();
  const chain = createChainWriter(world, { txBytes: 32, certifiedEvery: 16, atOnce: 256 });
  const grow = async (open: () => ReturnType<typeof openSqliteSeat>, height: number): Promise<void> => {
    const store = await open();
    await chain.growTo(store, height);
    await store.settled();
    store.close();
    await store.closed();
  };
  const runs: LongRun[] = [];
  for (const [i, length] of lengths.entries()) {
    console.error(`… ${length} blocks`);
    await grow(() => (i === 0 ? createSqliteSeat(full, OBSERVER) : openSqliteSeat(full)), length - MISSING);
    copyFileSync(full, behind);
    await grow(() => openSqliteSeat(full), length);
    runs.push(await measureStore(world, full, behind, join(folder, `${length}.db`)));
  }
  return runs;
}

/** Measures the whole browser's CPU time for opening a table of four, and for a block under load. Each has a floor. */
import { type BrowserContext, chromium } from "playwright";
import type { Tab } from "@/lib/playwright/tab";
import { createTable, nameAt, namedTab, untilRole, visit } from "@/lib/playwright/tabs";
import { findBrowser } from "@/tools/browser/browser";
import { startOwnBrowser } from "@/tools/browser/ownBrowser";
import { openTable } from "@/tools/demo/tabs";
import { openBareBlocks } from "./bareBlocks";
import { openBareLinks } from "./bareLinks";
import { countProcessorTime } from "./processorTime";

interface Runs {
  readonly repeats: number;
  readonly seconds: number;
}

const SEATS = 4;
const LOAD = { perSecond: 500, bytes: 250, warmUpSeconds: 3 };
/** About as many as the product makes in ten seconds. */
const BARE_BLOCKS = 300;

export async function opening(url: string, { repeats }: Runs): Promise<Record<string, number>[]> {
  const runs = [];
  while (runs.length < repeats)
    runs.push({
      "opening four tabs: CPU ms": await inNewBrowser((context) => openAsFixture(context, url)),
      "opening four empty pages with links: CPU ms": await inNewBrowser((context) => openBareLinks(context, SEATS)),
    });
  return runs;
}

/** The steps of `roundtable.open(4)`. */
async function openAsFixture(context: BrowserContext, url: string): Promise<void> {
  const code = await createTable(url, { seats: SEATS });
  const tabs: Tab[] = [];
  while (tabs.length < SEATS) {
    const tab = await namedTab(await context.newPage(), nameAt(tabs.length), code, tabs);
    tabs.push(tab);
    await visit(tab, `${url}/r/${code}?new`);
  }
  await untilRole(tabs, "validating");
}

async function inNewBrowser(open: (context: BrowserContext) => Promise<unknown>): Promise<number> {
  const browser = await chromium.launch(await findBrowser());
  try {
    const context = await browser.newContext();
    const usedPer = await countProcessorTime(context);
    await open(context);
    return (await usedPer(1)).all;
  } finally {
    await browser.close();
  }
}

export async function blocks(url: string, { repeats, seconds }: Runs): Promise<Record<string, number>[]> {
  const loaded = await perBlock("a block at 500 tx/s: CPU ms", repeats, async (context) => {
    const { tabs, height } = await openTable(context, url, { validators: SEATS, preset: "fast" }, null);
    const load = (forSeconds: number) =>
      Promise.all(tabs.map((tab) => tab.load(LOAD.perSecond / SEATS, LOAD.bytes, forSeconds)));
    await load(LOAD.warmUpSeconds);
    return async () => {
      const from = await height();
      await load(seconds);
      return (await height()) - from;
    };
  });
  const bare = await perBlock("a block of four empty pages: CPU ms", repeats, async (context) => {
    const make = await openBareBlocks(context, url);
    await make(BARE_BLOCKS);
    return () => make(BARE_BLOCKS).then(() => BARE_BLOCKS);
  });
  return [...loaded, ...bare];
}

/** @param open resolves to a function that makes blocks, and resolves to their number */
async function perBlock(
  row: string,
  repeats: number,
  open: (context: BrowserContext) => Promise<() => Promise<number>>,
) {
  const { context, close } = await startOwnBrowser();
  try {
    const make = await open(context);
    const runs: Record<string, number>[] = [];
    while (runs.length < repeats) {
      const usedPer = await countProcessorTime(context);
      runs.push({ [row]: (await usedPer(await make())).all });
    }
    return runs;
  } finally {
    await close();
  }
}

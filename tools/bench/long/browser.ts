/**
 * Measures the cost of a long chain in a browser. Each chain length gets its own browser profile, whose IndexedDB is
 * filled before the table's page is opened.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { type BrowserContext, chromium, type Page } from "playwright";
import { median } from "@/lib/base/statistics";
import type { BrowserLaunch } from "@/tools/browser/browser";
import { bundleForPage } from "@/tools/browser/pageBundle";
import { freePort } from "@/tools/harness/ports";
import type { BrowserRun } from "./browserResults";
import { joinTable, visitTable } from "./page";

const OPENINGS = 7;

/**
 * Returns the server port for the profiles in this folder. The port must not change, because IndexedDB is scoped by
 * origin.
 */
export async function portOf(folder: string): Promise<number> {
  const file = join(folder, "port");
  if (existsSync(file)) return Number(readFileSync(file, "utf8"));
  const port = await freePort();
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, String(port));
  return port;
}

/**
 * Measures on a copy of the profile with this chain length. Fills that profile first if the folder does not have it
 * yet.
 * @param url the server's URL
 */
export async function measureBrowser(
  url: string,
  launch: BrowserLaunch,
  folder: string,
  blocks: number,
): Promise<BrowserRun & { readonly version: string }> {
  const [filled, used, room] = [join(folder, `${blocks}`), join(folder, "used"), join(folder, `${blocks}.room`)];
  if (!existsSync(room)) {
    remove(filled);
    writeFileSync(room, await withBrowser(filled, launch, (_, page) => fill(page, url, blocks)));
  }
  const address = `${url}/r/${readFileSync(room, "utf8")}`;
  await cp(filled, used, { recursive: true });
  try {
    return await withBrowser(used, launch, (context, page) => measure(context, page, address, blocks));
  } finally {
    remove(used);
  }
}

const remove = (folder: string): void =>
  rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });

async function withBrowser<T>(
  profile: string,
  launch: BrowserLaunch,
  run: (context: BrowserContext, page: Page) => Promise<T>,
): Promise<T> {
  const context = await chromium.launchPersistentContext(profile, { ...launch, reducedMotion: "reduce" });
  try {
    // tsx wraps functions in a `__name` helper, which does not exist in the page.
    await context.addInitScript("globalThis.__name = (named) => named");
    return await run(context, context.pages()[0] ?? (await context.newPage()));
  } finally {
    await context.close();
  }
}

/** Returns the room code. The server does not know this room yet; the first member to return restores it (P25). */
async function fill(page: Page, url: string, blocks: number): Promise<string> {
  await openStorePage(page, url);
  const code = `P${blocks.toString(16).toUpperCase().padStart(7, "0")}`;
  await page.evaluate(([room, height]) => window.longStore.fill(room, height), [code, blocks] as const);
  return code;
}

/** Opens a page that has the server's origin but does not join a table. */
async function openStorePage(page: Page, url: string): Promise<void> {
  await page.goto(new URL("/no-table-here", url).href);
  await page.evaluate(await bundleForPage("tools/bench/long/store.page.ts"));
}

async function measure(context: BrowserContext, page: Page, address: string, blocks: number) {
  await openStorePage(page, address);
  const openMs: number[] = [];
  for (let i = 0; i < OPENINGS; i++) openMs.push(await page.evaluate(() => window.longStore.open()));
  const used = await page.evaluate(async () => (await navigator.storage.estimate()).usage ?? 0);
  const version = await page.evaluate(() => /Chrome\/(\d+)/.exec(navigator.userAgent)?.[1] ?? "");
  const taken = await visitTable(page, address, blocks);
  const { newestMs, fetchedMs, firstMs } = await joinTable(context, `${address}?watch#${taken.networkId}`, blocks);
  return {
    version,
    blocks,
    storeMb: rounded(used / 2 ** 20),
    openMs: rounded(median(openMs)),
    usableMs: rounded(median(taken.usableMs)),
    workerMb: rounded(taken.workerMb),
    pageMb: rounded(taken.pageMb),
    findMs: rounded(median(taken.findMs)),
    proveMs: rounded(median(taken.proveMs)),
    scrollMs: rounded(median(taken.scrollMs)),
    exportMs: rounded(taken.exportMs),
    searchMs: rounded(taken.searchMs),
    newestMs: rounded(newestMs),
    fetchedMs: rounded(fetchedMs),
    firstMs: rounded(firstMs),
  };
}

const rounded = (figure: number): number => Number(figure.toPrecision(3));

/**
 * Opens the demo's tabs in one browser, joins them to one table, and controls them through the functions of page.ts.
 */

import { setTimeout as pause } from "node:timers/promises";
import type { BrowserContext, Page } from "playwright";
import { countOf } from "@/lib/base/format";
import { seatTabs } from "@/tools/harness/tables";
import { installLoad, installReport, installWatch, type PageReport } from "./page";

export interface Tab {
  load(rate: number, bytes: number, seconds: number): Promise<void>;
  report(height: number): Promise<PageReport>;
}

export interface Table {
  readonly tabs: readonly Tab[];
  /** The height of the newest final block in the first tab. */
  height(): Promise<number>;
  /**
   * Waits until every accepted transaction is final in every tab, or until no tab has made progress for `quietMs`.
   * Resolves to a height that all tabs have reached.
   */
  drain(quietMs: number): Promise<number>;
}

const SETTLE_POLL_MS = 500;
const CLOCK_PATH = "/demo-clock.js";

/** @param say is called for each block, which costs the browser some time; null disables this reporting */
export async function openTable(
  context: BrowserContext,
  url: string,
  { validators, preset }: { readonly validators: number; readonly preset: string },
  say: ((line: string) => void) | null,
): Promise<Table> {
  // tsx wraps functions in a `__name` helper, which does not exist in the page.
  await context.addInitScript("globalThis.__name = (named) => named");
  for (const install of [installWatch, installLoad, installReport]) await context.addInitScript(install);
  const wanted = { seats: validators, preset, name: "demo" };
  const pages = await seatTabs(url, wanted, (seat) => newPage(context, seat === 0 ? say : null));
  await Promise.all(pages.map(serveClock));
  return {
    tabs: pages.map((page) => ({
      load: (rate, bytes, seconds) =>
        page.evaluate((load) => window.demo.load(...load), [CLOCK_PATH, rate, bytes, seconds] as const),
      report: (height) => page.evaluate((at) => window.demo.report(at), height),
    })),
    height: async () => (await pages[0]?.evaluate(() => window.demo.height)) ?? 0,
    drain: (quietMs) => drain(pages, quietMs),
  };
}

async function newPage(context: BrowserContext, say: ((line: string) => void) | null): Promise<Page> {
  const page = await context.newPage();
  if (say !== null)
    await page.exposeFunction("demoBlock", (height: number, txCount: number, signers: string) =>
      say(`block ${height}: ${countOf(txCount, "transaction")}, ${signers} finality votes`),
    );
  return page;
}

/**
 * Serves the tick worker for page.ts. The page's content security policy allows only workers from the page's own
 * origin.
 */
async function serveClock(page: Page): Promise<void> {
  await page.route(`**${CLOCK_PATH}`, (route) =>
    route.fulfill({
      contentType: "text/javascript",
      headers: { "cross-origin-embedder-policy": "require-corp" },
      body: "onmessage = ({ data: everyMs }) => setInterval(() => postMessage(null), everyMs)",
    }),
  );
}

async function drain(pages: readonly Page[], quietMs: number): Promise<number> {
  const tips = () => Promise.all(pages.map((page) => page.evaluate(() => window.demo.height)));
  const isQuiet = quietFor(quietMs);
  // Only these tabs submit to the table, so the log contains exactly the transactions that they accepted.
  for (let settled = false; !settled; await pause(SETTLE_POLL_MS)) {
    const all = await Promise.all(
      pages.map((page) =>
        page.evaluate(() => {
          const { submitted, submittedAt, refused, logSize } = window.demo;
          const answered = submittedAt.size + Object.values(refused).reduce((sum, count) => sum + count, 0);
          return { accepted: submittedAt.size, waiting: submitted - answered, logSize };
        }),
      ),
    );
    const accepted = all.reduce((sum, tab) => sum + tab.accepted, 0);
    settled = all.every(({ waiting, logSize }) => waiting === 0 && logSize >= accepted);
    if (isQuiet(all.reduce((sum, { logSize }) => sum + logSize, 0))) break;
  }
  // The table keeps producing empty blocks, so the tabs are compared at a fixed height: the highest one right now.
  const height = Math.max(...(await tips()));
  for (let all = await tips(); Math.min(...all) < height; all = await tips()) {
    if (isQuiet(all.reduce((sum, tip) => sum + Math.min(tip, height), 0))) return Math.min(...all);
    await pause(SETTLE_POLL_MS);
  }
  return height;
}

/** Returns a function that reports whether its argument has been unchanged for `quietMs`. */
function quietFor(quietMs: number): (now: number) => boolean {
  let [last, sinceMs] = [Number.NaN, 0];
  return (now) => {
    if (now !== last) [last, sinceMs] = [now, Date.now()];
    return Date.now() - sinceMs > quietMs;
  };
}

/**
 * `npm run shots`: serves the build, opens real tabs, submits transactions and takes screenshots. It captures the start
 * page and every view in dark mode, in light mode and at phone size, and records the first minute as an animation.
 * auction.webp is instead copied from the output of e2e/program/libraryExamples.spec.ts, which runs that example.
 */

import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { type Browser, chromium, type Page } from "playwright";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { ROOT } from "@/lib/cli/tools";
import { requestOf } from "@/lib/page/state/joining/createTable";
import { emptyForm } from "@/lib/page/state/joining/tableForm";
import { recordFirstMinute } from "@/tools/browser/firstMinute";
import { takePicture } from "@/tools/browser/pictures";
import type { Served } from "@/tools/browser/served";
import { onStage } from "@/tools/browser/stage";
import { seatTabs } from "@/tools/harness/tables";
import { runWith } from "@/tools/help";

const OPTIONS = {
  out: { type: "text", what: "output folder", default: "public/shots" },
  seats: { type: "integer", what: "number of tabs", min: 4, max: 16, default: 4 },
  blocks: {
    type: "integer",
    what: "blocks to wait for before the first screenshot of a table",
    min: 1,
    max: 1_000,
    default: 14,
  },
  only: {
    type: "choice",
    what: "which pictures to take; failure is the animation",
    of: ["all", "start", "views", "failure"],
    default: "all",
  },
} as const satisfies Record<string, OptionSpec>;

/** The sizes of a laptop window and of a common phone. */
const WIDE = { width: 1_440, height: 900 };
const PHONE = { width: 390, height: 844 };
/** The timeout for waiting on a tab, generous enough for a busy machine. */
const TIMEOUT_MS = 90_000;
/** The interval between transactions, chosen so that each block has a few. */
const SUBMIT_MS = 400;
/**
 * A delay added to the other tabs' messages. Without it, votes would cross the ring too fast to appear in a screenshot.
 */
const DELAY_MS = 250;
/** A page renders its validator's latest state within this time (lib/page/selectors/renderInterval.ts). */
const DRAWN_MS = 170;

const TEXTS = ["pay Ada 5", "mint #41", "swap 3 ETH", "vote yes on 12", "open channel", "bridge 0.2", "claim drop 7"];

process.exitCode = await runWith("shots", OPTIONS, shots);

async function shots({ out, seats, blocks, only }: Options<typeof OPTIONS>): Promise<number> {
  const folder = resolve(ROOT, out);
  mkdirSync(folder, { recursive: true });
  return onStage(async (served, launch) => {
    const browser = await chromium.launch(launch);
    try {
      const take = async (page: Page, name: string) =>
        console.log(`${name}.webp ${((await takePicture(page, join(folder, `${name}.webp`))) / 1_024).toFixed(0)} KiB`);
      if (only === "all" || only === "start") await takeStart(browser, served, take);
      if (only === "all" || only === "failure") {
        const bytes = await recordFirstMinute(browser, served.url, join(folder, "first-minute.webp"));
        console.log(`first-minute.webp ${(bytes / 1_024).toFixed(0)} KiB`);
      }
      if (only === "all" || only === "views") {
        const pages = await sitDown(browser, served, seats);
        await heightReached(first(pages), blocks);
        await takeViews(pages, take);
      }
      return 0;
    } finally {
      await browser.close();
    }
  });
}

type Take = (page: Page, name: string) => Promise<void>;

/** Captures the start page while its four validators are signing a block. */
async function takeStart(browser: Browser, { url }: Served, take: Take): Promise<void> {
  const page = await browser.newPage({ viewport: WIDE, reducedMotion: "no-preference" });
  const looks = [
    ["start-light", WIDE, "light"],
    ["start-dark", WIDE, "dark"],
    ["start-phone", PHONE, "dark"],
  ] as const;
  for (const [name, size, colorScheme] of looks) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme });
    await page.goto(url);
    await page.getByText("block 5").first().waitFor({ timeout: TIMEOUT_MS });
    await page.getByText("signing").waitFor({ timeout: TIMEOUT_MS });
    await pause(DRAWN_MS);
    await take(page, name);
  }
  await page.close();
}

async function sitDown(browser: Browser, { url }: Served, seats: number): Promise<readonly Page[]> {
  const wanted = requestOf({ ...emptyForm, seats, name: "Tuesday seminar", ethereum: true });
  // Each tab gets its own profile, as if it were on a separate device.
  const pages = await seatTabs(url, { ...wanted, seats }, () =>
    browser.newPage({ viewport: WIDE, colorScheme: "dark", reducedMotion: "no-preference" }),
  );
  await first(pages).evaluate(submitNowAndThen, [TEXTS, SUBMIT_MS] as const);
  return pages;
}

/** Runs inside the page. */
function submitNowAndThen([texts, everyMs]: readonly [readonly string[], number]): void {
  let at = 0;
  setInterval(() => void window.roundtable?.submit(`${texts[at++ % texts.length]} · ${at}`), everyMs);
}

async function heightReached(page: Page, height: number): Promise<void> {
  await page.waitForFunction((wanted) => (window.roundtable?.status().tip.height ?? 0) >= wanted, height, {
    timeout: TIMEOUT_MS,
  });
}

async function takeViews(pages: readonly Page[], take: Take): Promise<void> {
  const page = first(pages);
  const others = pages.slice(1);
  await page.bringToFront();
  for (const other of others)
    await other.evaluate((delayMs) => window.roundtable?.faults.inject({ type: "delay", delayMs }), DELAY_MS);
  const labels = await page.locator("nav[aria-label=Views]:visible button").allInnerTexts();
  for (const label of labels.map((text) => text.trim())) {
    const name = label.toLowerCase();
    await page.setViewportSize(WIDE);
    await page.locator("nav[aria-label=Views]:visible button", { hasText: label }).click();
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      await aMoment(page);
      await take(page, `${name}-${colorScheme}`);
    }
    await page.setViewportSize(PHONE);
    await aMoment(page);
    await take(page, `${name}-phone`);
  }
}

/** Waits for two more blocks, so that the chosen view has loaded, and then until a quorum has attested the next one. */
async function aMoment(page: Page): Promise<void> {
  await heightReached(page, (await page.evaluate(() => window.roundtable?.status().tip.height ?? 0)) + 2);
  await page.waitForFunction(() => window.roundtable?.status().phase === "finalize", null, { timeout: TIMEOUT_MS });
  await pause(DRAWN_MS);
}

function first(pages: readonly Page[]): Page {
  const [page] = pages;
  if (page === undefined) throw new Error("No page is open.");
  return page;
}

/**
 * One validator of `npm run chaos -- hour`: a separate browser with one tab, and the faults that can be injected into
 * both. The tab's observations are polled often, so that few are lost when the tab is killed.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { Page } from "playwright";
import type { Status } from "@/lib/validator/session/status";
import { type OwnBrowser, startOwnBrowser } from "@/tools/browser/ownBrowser";
import { installWatch, readLog, readOpenings } from "./page";
import type { Blow, Strike } from "./plan";
import type { ChaosRecord } from "./record";

export interface Wanted {
  readonly text: string;
  readonly isSealed: boolean;
}

export interface ChaosSeat {
  readonly seat: number;
  /** The tab's latest status. Null from each start until the tab's first report. */
  readonly status: Status | null;
  /** True if the tab has reported within the last few seconds that it is validating. */
  isValidating(): boolean;
  /** Resolves when the fault is over and the tab has been restored, which may be before it validates again. */
  suffer(strike: Strike): Promise<void>;
  /**
   * Resolves to the transaction's ID, or to null after a rejection or a timeout. After a timeout, the transaction may
   * still have been accepted.
   */
  submit(wanted: Wanted): Promise<string | null>;
  log(height: number): ReturnType<typeof readLog>;
  openings(ids: readonly string[]): ReturnType<typeof readOpenings>;
  close(): Promise<void>;
}

const TAKE_EVERY_MS = 400;
/** A tab that has not reported for this long counts as offline. */
const FRESH_MS = 3_000;
/** The timeout for calls into a tab, which may be frozen or crashing. */
const RESPONSE_MS = 5_000;
/** The page load timeout, generous enough for a machine that runs seven other browsers. */
const LOAD_MS = 60_000;
/** Disables animations, which would take CPU time from the validators. */
const SWITCHES = ["--force-prefers-reduced-motion"];

/** Opens the tab as a new validator of the room. The tab starts validating when all seats are taken. */
export async function openSeat(seat: number, address: string, record: ChaosRecord): Promise<ChaosSeat> {
  const browser = await startOwnBrowser(undefined, SWITCHES);
  const life: Life = {
    address,
    record,
    browser,
    page: await openTab(browser, `${address}?new`),
    told: null,
    over: false,
  };
  const watching = watch(life);
  return {
    seat,
    get status() {
      return life.told?.status ?? null;
    },
    isValidating: () => life.told?.status.role === "validating" && Date.now() - life.told.atMs < FRESH_MS,
    suffer: ({ blow, forMs }) => BLOWS[blow](life, forMs),
    submit: (wanted) => inTime(life.page.evaluate(submitText, wanted), null),
    log: (height) => life.page.evaluate(readLog, height),
    openings: (ids) => life.page.evaluate(readOpenings, ids),
    async close() {
      life.over = true;
      await watching;
      await life.browser.close();
    },
  };
}

interface Life {
  readonly address: string;
  readonly record: ChaosRecord;
  browser: OwnBrowser;
  page: Page;
  told: { readonly status: Status; readonly atMs: number } | null;
  over: boolean;
}

const BLOWS: Readonly<Record<Blow, (life: Life, forMs: number) => Promise<void>>> = {
  async "kill tab"(life, forMs) {
    await life.browser.signalRenderers("SIGKILL");
    await reopenAfter(life, forMs);
  },
  async "kill browser"(life, forMs) {
    const { profile } = life.browser;
    await life.browser.kill();
    life.told = null;
    await pause(forMs);
    life.browser = await startOwnBrowser(profile, SWITCHES);
    life.page = await openTab(life.browser, life.address);
  },
  async freeze(life, forMs) {
    await life.browser.signalRenderers("SIGSTOP");
    await pause(forMs);
    await life.browser.signalRenderers("SIGCONT");
  },
  async reload(life) {
    await take(life);
    life.told = null;
    await life.page.reload({ timeout: LOAD_MS, waitUntil: "commit" });
  },
  async pause(life, forMs) {
    await inTime(
      life.page.evaluate(() => window.roundtable?.pause()),
      undefined,
    );
    await pause(forMs);
    await inTime(
      life.page.evaluate(() => window.roundtable?.resume()),
      undefined,
    );
  },
  async close(life, forMs) {
    await take(life);
    await reopenAfter(life, forMs);
  },
};

async function reopenAfter(life: Life, forMs: number): Promise<void> {
  const { page } = life;
  life.told = null;
  await page.close();
  await pause(forMs);
  life.page = await openTab(life.browser, life.address);
}

/** The browser's initial tab stays open, because a browser exits when its last tab closes. */
async function openTab({ context }: OwnBrowser, address: string): Promise<Page> {
  const page = await context.newPage();
  // tsx wraps functions in a `__name` helper, which does not exist in the page.
  await page.addInitScript("globalThis.__name = (named) => named");
  await page.addInitScript(installWatch);
  await page.goto(address, { timeout: LOAD_MS, waitUntil: "commit" });
  return page;
}

async function watch(life: Life): Promise<void> {
  while (!life.over) {
    await take(life);
    await pause(TAKE_EVERY_MS);
  }
}

/** Collects the tab's observations. The call times out if the page is frozen, crashed or still loading. */
async function take(life: Life): Promise<void> {
  const { page } = life;
  const seen = page
    .evaluate(() => window.chaos?.take() ?? null)
    .then((taken) => {
      if (taken === null) return;
      life.record.see(taken);
      if (page === life.page) life.told = { status: taken.status, atMs: Date.now() };
    })
    .catch(() => {});
  await Promise.race([seen, pause(RESPONSE_MS)]);
}

async function submitText({ text, isSealed }: Wanted): Promise<string | null> {
  return (await window.roundtable?.[isSealed ? "submitSealed" : "submit"](text))?.id ?? null;
}

const inTime = <T>(asked: Promise<T>, otherwise: T): Promise<T> =>
  Promise.race([asked.catch(() => otherwise), pause(RESPONSE_MS, otherwise)]);

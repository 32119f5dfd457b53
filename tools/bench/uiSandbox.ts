/** Measures the sandbox in a real page: simulation speed, frame rate and rewind time. */
import type { Browser, Page } from "playwright";
import { framesPerSecond } from "./uiCost";

export interface SandboxFigures {
  readonly seats: number;
  /** Virtual seconds per real second, while the page renders. */
  readonly pace: number;
  readonly fps: number;
  /** The slowest of several rewinds, in milliseconds from the request until the page shows the new digest. */
  readonly rewindMs: number;
  /** The height of the chain at the end of the measurement. */
  readonly height: number;
}

const OPEN_MS = 60_000;
/** The highest speed setting. */
const SPEED = "100";
/** The rewinds jump within this many events. */
const EVENTS = 20_000;
const REWIND_TIMEOUT_MS = 60_000;
/** Warm-up time for the browser's JIT compiler. */
const WARM_MS = 5_000;

export async function sandboxFigures(
  browser: Browser,
  url: string,
  seats: number,
  durationMs: number,
): Promise<SandboxFigures> {
  const context = await browser.newContext();
  // tsx wraps functions in a `__name` helper, which does not exist in the page.
  await context.addInitScript("globalThis.__name = (named) => named");
  const page = await context.newPage();
  try {
    await page.goto(`${url}/sandbox?seats=${seats}&seed=1`);
    await page.getByLabel("Speed").waitFor({ timeout: OPEN_MS });
    await page.getByLabel("Speed").selectOption(SPEED);
    await page.evaluate(keepAwake);
    await framesPerSecond(page, WARM_MS);
    const from = await virtualMs(page);
    const startMs = performance.now();
    const fps = await framesPerSecond(page, durationMs);
    const pace = ((await virtualMs(page)) - from) / (performance.now() - startMs);
    const height = await page.evaluate(() => window.roundtable?.status().tip.height ?? 0);
    // Reloads the sandbox, because its snapshots are further apart after it has run for minutes.
    await page.goto(`${url}/sandbox?seats=${seats}&events=${EVENTS}`);
    await page.getByRole("textbox", { name: "Event" }).waitFor({ timeout: OPEN_MS });
    return { seats, pace: Math.round(10 * pace) / 10, fps, rewindMs: await slowestRewindMs(page), height };
  } finally {
    await context.close();
  }
}

/**
 * Runs in the page. Keeps the table out of idle mode (P14), which starts after one virtual minute, or about one real
 * second.
 */
function keepAwake(): void {
  let roused = 0;
  setInterval(() => {
    const height = window.roundtable?.status().tip.height ?? 0;
    if (height < roused + 30) return;
    roused = height;
    window.roundtable?.exitIdle();
  }, 100);
}

/** The virtual time of the last event that the page has drawn. */
const virtualMs = (page: Page): Promise<number> => page.evaluate(() => window.roundtable?.view().at ?? 0);

async function slowestRewindMs(page: Page): Promise<number> {
  const box = page.getByRole("textbox", { name: "Event" });
  let slowest = 0;
  for (const part of [0.02, 0.99, 0.5, 0.25, 0.75]) {
    const to = String(Math.floor(part * EVENTS));
    await box.fill(to);
    slowest = Math.max(slowest, await page.evaluate(goTo, [to, REWIND_TIMEOUT_MS] as const));
  }
  return Math.round(slowest);
}

/**
 * Submits the form and waits until the new state is drawn. Runs in the page, so that Playwright's overhead is not
 * measured.
 */
function goTo([to, timeoutMs]: readonly [string, number]): Promise<number> {
  return new Promise((done, fail) => {
    const digest = () => document.querySelector("[data-digest]")?.getAttribute("data-digest");
    const before = digest();
    const startMs = performance.now();
    const look = () => {
      const tookMs = performance.now() - startMs;
      if (digest() !== before) return done(tookMs);
      if (tookMs > timeoutMs) return fail(new Error(`event ${to} was not drawn in ${timeoutMs} ms`));
      requestAnimationFrame(look);
    };
    document.querySelector<HTMLFormElement>("form:has([name=event])")?.requestSubmit();
    requestAnimationFrame(look);
  });
}

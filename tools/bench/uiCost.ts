/** Measures the CPU use of tabs. Each function measures once, for a given duration. */
import { setTimeout as pause } from "node:timers/promises";
import type { Browser, Page } from "playwright";

const SECOND_MS = 1_000;
const round = (value: number): number => Math.round(value * 100) / 100;

/**
 * CPU use in a window with one visible tab, as percentages of one CPU: for the visible tab, for each hidden tab, and
 * for the GPU process. A tab's share includes its page, its validator worker and its painting.
 */
export async function tabShares(browser: Browser, front: Page, tabs: number, durationMs: number) {
  const session = await browser.newBrowserCDPSession();
  const times = async () => {
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    return new Map(processInfo.map(({ id, type, cpuTime }) => [id, { type, seconds: cpuTime }]));
  };
  // The browser does not report which process renders a page. So keep the page busy, and look for the busiest process.
  const idle = await times();
  await front.evaluate((untilMs) => {
    const startMs = performance.now();
    while (performance.now() - startMs < untilMs);
  }, BUSY_MS);
  const busiest = [...(await times())]
    .filter(([, { type }]) => type === "renderer")
    .map(([id, { seconds }]) => ({ id, worked: seconds - (idle.get(id)?.seconds ?? 0) }))
    .toSorted((a, b) => b.worked - a.worked)[0]?.id;
  await pause(SECOND_MS);
  const before = await times();
  const startMs = performance.now();
  await pause(durationMs);
  const took = (performance.now() - startMs) / SECOND_MS;
  const shares = [...(await times())].map(([id, { type, seconds }]) => ({
    kind: type === "renderer" ? (id === busiest ? "front" : "hidden") : type,
    percent: (100 * (seconds - (before.get(id)?.seconds ?? 0))) / took,
  }));
  await session.detach();
  const sum = (of: string) => shares.filter(({ kind }) => kind === of).reduce((all, { percent }) => all + percent, 0);
  return {
    frontPercent: round(sum("front")),
    hiddenTabPercent: tabs < 2 ? null : round(sum("hidden") / (tabs - 1)),
    screenPercent: round(sum("GPU")),
  };
}

/** Long enough to stand out from all other activity. */
const BUSY_MS = 500;

/**
 * CPU use with all tabs visible, as percentages of one CPU: for each tab (page, validator worker and painting), and for
 * the GPU process.
 */
export async function cpuShares(browser: Browser, tabs: number, durationMs: number) {
  const session = await browser.newBrowserCDPSession();
  const secondsOf = async (kind: string) => {
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    return processInfo.filter(({ type }) => type === kind).reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  };
  const before = { tabs: await secondsOf("renderer"), screen: await secondsOf("GPU"), atMs: performance.now() };
  await pause(durationMs);
  const took = (performance.now() - before.atMs) / SECOND_MS;
  const share = (seconds: number) => round((100 * seconds) / took);
  const shares = {
    perTabPercent: share(((await secondsOf("renderer")) - before.tabs) / tabs),
    screenPercent: share((await secondsOf("GPU")) - before.screen),
  };
  await session.detach();
  return shares;
}

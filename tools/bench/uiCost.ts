/**
 * Measures what tabs cost: CPU time, main-thread tasks, frame rate and memory. Each function measures once, for a given
 * duration.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { Browser, Page } from "playwright";
import { percentile } from "./statistics";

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

interface TraceEntry {
  readonly ph: string;
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  /** The elapsed time (`dur`) and the CPU time (`tdur`), in microseconds. */
  readonly dur?: number;
  readonly tdur?: number;
  readonly args: { readonly name?: string };
}

/**
 * The durations of main-thread tasks in milliseconds, taken from the browser's trace. Reports both elapsed time, which
 * is what a user waits for, and CPU time, which excludes waiting for other tabs.
 */
export async function mainThreadTasks(browser: Browser, page: Page, durationMs: number) {
  await browser.startTracing(page, {
    categories: ["devtools.timeline", "disabled-by-default-devtools.timeline", "__metadata"],
  });
  await pause(durationMs);
  const { traceEvents } = JSON.parse((await browser.stopTracing()).toString()) as { traceEvents: TraceEntry[] };
  const threadOf = ({ pid, tid }: TraceEntry) => `${pid} ${tid}`;
  const mains = new Set(
    traceEvents
      .filter(({ name, args }) => name === "thread_name" && args.name === "CrRendererMain")
      .map((entry) => threadOf(entry)),
  );
  const tasks = traceEvents.filter(
    (entry) => entry.ph === "X" && entry.name === "RunTask" && mains.has(threadOf(entry)),
  );
  return {
    count: tasks.length,
    ...ofTasks(tasks.map(({ dur = 0 }) => dur / MICROS)),
    processor: ofTasks(tasks.map(({ dur = 0, tdur = dur }) => tdur / MICROS)),
  };
}

/** Microseconds per millisecond. */
const MICROS = 1_000;

const ofTasks = (tasks: readonly number[]) => ({
  p99Ms: percentile(tasks, 99),
  longestMs: percentile(tasks, 100),
  above50Ms: tasks.filter((ms) => ms > 50).length,
});

/** The page's frame rate, counted with `requestAnimationFrame`. */
export const framesPerSecond = (page: Page, durationMs: number): Promise<number> =>
  page.evaluate(
    (forMs) =>
      new Promise<number>((done) => {
        const startMs = performance.now();
        let frames = 0;
        const count = () => {
          frames++;
          const tookMs = performance.now() - startMs;
          if (tookMs < forMs) requestAnimationFrame(count);
          else done(Math.round((10_000 * frames) / tookMs) / 10);
        };
        requestAnimationFrame(count);
      }),
    durationMs,
  );

/** The rate of events in the validator's trace. */
export async function eventsPerSecond(page: Page, durationMs: number): Promise<number> {
  const newest = () => page.evaluate(async () => (await window.roundtable?.trace())?.at(-1)?.seq ?? 0);
  const from = await newest();
  const startMs = performance.now();
  await pause(durationMs);
  return round(((await newest()) - from) / ((performance.now() - startMs) / SECOND_MS));
}

/** The growth of the page's heap, measured after garbage collection. The validator's worker is not included. */
export async function heapGrowthMb(page: Page, durationMs: number): Promise<number> {
  const session = await page.context().newCDPSession(page);
  const used = async () => {
    await session.send("HeapProfiler.collectGarbage");
    return (await session.send("Runtime.getHeapUsage")).usedSize / 1e6;
  };
  const before = await used();
  await pause(durationMs);
  const growth = round((await used()) - before);
  await session.detach();
  return growth;
}

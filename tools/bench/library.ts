/** Measures four tabs of an app that uses `roundtable/browser`. One tab is visible, and all four send moves. */

import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import type { Page } from "playwright";
import type * as Library from "@/lib/browser/index";
import { buildWithOffers } from "@/lib/cli/build/offers";
import { listenLocally } from "@/lib/network/testing/loopback";
import { startOwnBrowser } from "@/tools/browser/ownBrowser";
import { serveBundle } from "@/tools/browser/served";
import type { Load, LoadFigures } from "./cometbftLoad";
import { percentiles } from "./statistics";

declare global {
  var benchApp: { readonly library: typeof Library; counter: Library.Replica<number, string> };
}

const SEATS = 4;
const DRAIN_MS = 30_000;
const TYPES: Readonly<Record<string, string>> = { ".js": "text/javascript", ".json": "application/json" };
const OWN_FILES: Readonly<Record<string, string>> = {
  // tsx wraps functions in a `__name` helper, which does not exist in the page.
  "/": '<!doctype html><script type="module">import * as library from "/index.js"; Object.assign(window, { benchApp: { library }, __name: (f) => f })</script>',
  // A hidden page's own timers fire only once per second.
  "/clock.js": "onmessage = ({ data: everyMs }) => setInterval(() => postMessage(null), everyMs)",
};

/** Latency ends when `send` resolves, so when the sending tab has applied the move. @param folder of the package */
export const measureLibrary = (folder: string, load: Load): Promise<LoadFigures> =>
  withAppTabs(folder, async (pages, server) => {
    const link = await pages[0]?.evaluate(([at, seats]) => benchApp.library.createTable(at, { seats }), [
      server,
      SEATS,
    ] as const);
    await Promise.all(pages.map((page) => page.evaluate(joinAndWait, link ?? "")));
    const sendFor = (seconds: number) =>
      Promise.all(
        pages.map((page) => page.evaluate(sendMoves, { ...load, rate: load.rate / SEATS, seconds, drainMs: DRAIN_MS })),
      );
    await sendFor(load.warmUpSeconds);
    const startMs = performance.now();
    const reports = await sendFor(load.seconds);
    const latencies = reports.flatMap(({ latenciesMs }) => latenciesMs);
    return {
      tps: Math.round((1_000 * latencies.length) / (performance.now() - startMs)),
      lost: reports.reduce((sum, { sent }) => sum + sent, 0) - latencies.length,
      finalityMs: percentiles(latencies, 50, 99),
    };
  });

/** Serves the package's library on an origin of its own, and opens it in four tabs of one browser. */
async function withAppTabs<T>(folder: string, run: (pages: readonly Page[], server: string) => Promise<T>): Promise<T> {
  // Otherwise the server would assemble its packages during the measurement.
  await buildWithOffers(process.stderr);
  const site = createServer(({ url = "" }, response) => {
    response.setHeader("content-type", TYPES[extname(url)] ?? "text/html");
    response.end(OWN_FILES[url] ?? (extname(url) in TYPES ? readFileSync(join(folder, "dist/browser", url)) : ""));
  });
  const origin = `http://localhost:${await listenLocally(site)}`;
  const [server, browser] = await Promise.all([serveBundle(undefined, { API_ORIGINS: origin }), startOwnBrowser()]);
  try {
    const pages = await Promise.all(Array.from({ length: SEATS }, () => browser.context.newPage()));
    for (const page of pages) await page.goto(origin);
    return await run(pages, server.url);
  } finally {
    await Promise.all([browser.close(), server.stop()]);
    site.close();
  }
}

/** Runs in the page. */
async function joinAndWait(link: string): Promise<void> {
  const table = await benchApp.library.joinTable(link, { seatPerTab: true });
  benchApp.counter = table.replicate({ initial: 0, apply: (count) => count + 1 });
  while (!table.status().hasQuorum) await new Promise<void>((changed) => table.subscribe(changed));
}

/** Runs in the page. A move's JSON has `bytes` bytes, to which the library adds the signature. */
async function sendMoves(load: Record<"rate" | "seconds" | "bytes" | "drainMs", number>) {
  const [move, latenciesMs, sending] = ["x".repeat(load.bytes - 2), [] as number[], [] as Promise<unknown>[]];
  const clock = new Worker("/clock.js");
  const startMs = performance.now();
  clock.postMessage(Math.min(500, Math.max(10, 1_000 / load.rate)));
  await new Promise<void>((done) => {
    clock.onmessage = () => {
      const nowMs = performance.now();
      const elapsed = Math.min(load.seconds, (nowMs - startMs) / 1_000);
      while (sending.length < elapsed * load.rate)
        sending.push(benchApp.counter.send(move).then(() => latenciesMs.push(performance.now() - nowMs)));
      if (elapsed >= load.seconds) done();
    };
  });
  clock.terminate();
  await Promise.race([Promise.allSettled(sending), new Promise((over) => setTimeout(over, load.drainMs))]);
  return { sent: sending.length, latenciesMs };
}

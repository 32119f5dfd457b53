/** Opens a table in a browser profile without stored data, and times the steps until the tab's Ethereum node is live. */
import type { Browser } from "playwright";
import { assert } from "@/lib/base/assert";
import type { FromEthereum, ToEthereum } from "@/lib/evm/browser/messages";
import { DEVELOPMENT_ACCOUNTS } from "@/lib/evm/development/keys";
import type { RoundtableApi } from "@/lib/validator/session/api";
import type { Past } from "./tables";

/** Times count from the start of the navigation. */
export const FIGURES = {
  workerMs: "worker started, ms",
  tableMs: "table synced, ms",
  offerMs: "snapshot begun, ms",
  chainMs: "chain open, ms",
  liveMs: "live, ms",
  pieces: "pieces",
} as const;

export type Join = Partial<Record<keyof typeof FIGURES, number>>;

declare global {
  interface Window {
    joinFigures?: Join;
  }
}

const LIVE_MS = 180_000;

/** @throws unless the first response of the tab's node includes all transfers */
export async function measureTab(browser: Browser, origin: string, { code, transfers }: Past): Promise<Join> {
  const context = await browser.newContext({ reducedMotion: "reduce" });
  try {
    const page = await context.newPage();
    await page.addInitScript(recordSteps);
    await page.goto(`${origin}/r/${code}?watch&v=ethereum`);
    await page.waitForFunction(() => window.joinFigures?.workerMs, null, { timeout: LIVE_MS, polling: 50 });
    const { nonce, ...figures } = await page.evaluate(firstResponse, {
      address: DEVELOPMENT_ACCOUNTS.at(-1)?.address,
      untilMs: LIVE_MS,
    });
    assert(nonce === Math.floor(transfers / DEVELOPMENT_ACCOUNTS.length), "the tab's state includes every transfer");
    return figures;
  } finally {
    await context.close();
  }
}

/** The provider holds a request back until the node is live, but for at most half a minute. */
async function firstResponse({ address, untilMs }: { address: string | undefined; untilMs: number }) {
  const provider = await (window.roundtable as RoundtableApi).ethereum();
  for (;;) {
    try {
      const nonce = Number(await provider.request({ method: "eth_getTransactionCount", params: [address, "latest"] }));
      return { ...window.joinFigures, liveMs: performance.now(), nonce };
    } catch (error) {
      if (Object(error).code !== -32002 || performance.now() > untilMs) throw error;
    }
  }
}

function recordSteps(): void {
  const figures: Join = {};
  window.joinFigures = figures;
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (message: ToEthereum, ...rest: unknown[]) {
    if (message.type === "facts" && message.facts.seats !== null) figures.tableMs ??= performance.now();
    if (message.type === "open" && message.history)
      this.addEventListener("message", ({ data }: MessageEvent<FromEthereum>) => {
        if (data.type === "started") figures.workerMs ??= performance.now();
        if (data.type === "appended") figures.chainMs ??= performance.now();
        if (data.type !== "status" || data.status.snapshot === null) return;
        figures.offerMs ??= performance.now();
        figures.pieces = data.status.snapshot.pieces + data.status.snapshot.missing;
      });
    Reflect.apply(postMessage, this, [message, ...rest]);
  };
}

/**
 * Opens a table of real tabs for a benchmark, waits until the table has settled, and controls it through its first tab.
 */

import { setTimeout as pause } from "node:timers/promises";
import type { BrowserContext, Page } from "playwright";
import { seatTabs } from "@/tools/harness/tables";

export interface BenchTable {
  /** The visible tab. */
  readonly front: Page;
  /** Starts submitting this many transactions per second, and never stops. */
  load(rate: number): Promise<void>;
  height(): Promise<number>;
}

/** All members but `settleMs` are part of the request that creates the table. */
export interface BenchTableOptions {
  readonly seats: number;
  readonly preset?: string | undefined;
  /** Milliseconds to wait after all tabs are validating, before any measurement. */
  readonly settleMs: number;
}

/** The payload size of a transaction. */
const BYTES = 200;
/** Transactions are submitted in batches at this interval, as a program would send them. */
const BUNCH_MS = 100;

export async function openBenchTable(
  context: BrowserContext,
  url: string,
  { settleMs, ...wanted }: BenchTableOptions,
): Promise<BenchTable> {
  // tsx wraps functions in a `__name` helper, which does not exist in the page.
  await context.addInitScript("globalThis.__name = (named) => named");
  const pages = await seatTabs(url, { ...wanted, name: "bench" }, () => context.newPage());
  const [front] = pages;
  if (front === undefined) throw new Error("No tab is open.");
  await front.bringToFront();
  await pause(settleMs);
  return {
    front,
    load: (rate) => front.evaluate(submitForEver, [rate, BYTES, BUNCH_MS] as const),
    height: () => front.evaluate(() => window.roundtable?.status().tip.height ?? 0),
  };
}

/** Runs inside the page. */
function submitForEver([rate, bytes, everyMs]: readonly [number, number, number]): void {
  let owed = 0;
  let count = 0;
  setInterval(() => {
    for (owed += (rate * everyMs) / 1_000; owed >= 1; owed--)
      void window.roundtable?.submit(`${count++} `.padEnd(bytes, "x")).catch(() => undefined);
  }, everyMs);
}

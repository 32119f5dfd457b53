/** A real tab as a {@link Validator}. All that it does and knows goes through `window.roundtable`. */

import { setTimeout } from "node:timers/promises";
import type { Page } from "@playwright/test";
import { finalRound, roundsIn, storedRoundOf } from "@/lib/scenarios/driver/rounds";
import { isHealedBy, submissionOf, type Validator } from "@/lib/scenarios/driver/validator";
import type { ActiveFault, Fault } from "@/lib/trace/fault";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { RoundtableApi } from "@/lib/validator/session/api";
import type { Status } from "@/lib/validator/session/status";
import { inTime, POLL_MS } from "./inTime";
import { load } from "./load";

/** Rejects a fault that is certain to be a lie. A variable of the type `Fault` is checked when the call runs. */
type NoLie<Given extends Fault> = Given & ([Given] extends [{ readonly type: "lie" }] ? never : unknown);

export interface Tab extends Validator {
  /** After `reopen`, this is the new page. */
  readonly page: Page;
  /** Injects a fault, such as `{ type: "loss", percent: 20 }`. A tab never lies, but [a devnet's validator can](devnet.md#lies). */
  inject<Given extends Fault>(fault: NoLie<Given>): Promise<ActiveFault>;
  /** The summary that `window.roundtable.status()` returns. */
  status(): Promise<Status>;
  /** The table's link, for the SDK's `createClient` or for another browser. It has the network ID, and names no seat. */
  link(): Promise<string>;
  /** The tab keeps its seat and its votes, but not its pause or its faults. Resolves when it validates again, or when too few others are running for it to do so. */
  reload(): Promise<void>;
  /** Closes the tab, as a person who leaves does. */
  close(): Promise<void>;
  /** Opens a closed tab again, with its seat, its votes and its chain. Resolves as `reload` does. */
  reopen(): Promise<void>;
  /** The IDs of the final transactions in the blocks above `after` and up to `height`, in order. */
  order(height: number, after?: number): Promise<string[]>;
  /** The events of these types since the page was loaded, oldest first. */
  trace<T extends TraceEvent["type"]>(...types: T[]): Promise<Extract<TraceEvent, { type: T }>[]>;
}

/** Loading, founding and linking, on a machine that does other things as well. */
export const JOIN_MS = 60_000;

/** On a busy machine, each round trip between a page and its worker can take a quarter of a second. */
const BLOCKS_AT_ONCE = 16;

/** The page's global, for the functions that run there. */
declare const roundtable: RoundtableApi;

/**
 * Polls from Node. Before Playwright 1.55, `page.waitForFunction` polls with `eval`, which the page's content security
 * policy forbids.
 * @param state completes "The tab is not …"
 */
export async function untilTab(page: Page, state: string, isReached: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + JOIN_MS;
  let cause: unknown;
  while (performance.now() < endMs) {
    try {
      if (await inTime(isReached(), Math.max(POLL_MS, Math.ceil(endMs - performance.now())))) return;
    } catch (error) {
      // A page that is loading fails only for a moment.
      if (page.isClosed()) throw error;
      cause = error;
    }
    await setTimeout(POLL_MS);
  }
  throw new Error(`The tab is not ${state} after ${JOIN_MS} ms.`, { cause });
}

export const untilLoaded = (page: Page): Promise<void> =>
  untilTab(page, "loaded", () => page.evaluate(() => window.roundtable !== undefined));

/** @param prepare runs for each later page of the tab, before it loads */
export function tabOf(first: Page, name: string, prepare?: (page: Page) => Promise<void>): Tab {
  let page = first;
  /** The page's own list is updated in batches, too late for the next call. */
  let faults: readonly ActiveFault[] = [];
  async function inject(fault: Fault): Promise<ActiveFault> {
    const active = await page.evaluate((given) => roundtable.faults.inject(given), fault);
    // A worker that has restarted numbers its faults from 1 again.
    faults = [...faults.filter(({ id }) => id < active.id), active];
    return active;
  }
  async function heal(only?: Parameters<Validator["heal"]>[0]): Promise<void> {
    const ended = faults.filter((active) => isHealedBy(only, active));
    faults = faults.filter((active) => !ended.includes(active));
    if (only === undefined) await page.evaluate(() => roundtable.faults.healAll());
    else for (const active of ended) await page.evaluate((given) => roundtable.faults.heal(given), active);
    if (only === undefined || only === "pause") await page.evaluate(() => roundtable.resume());
  }
  // As text, because Playwright visits every field of an object several times.
  const view = async (): Promise<View> => JSON.parse(await page.evaluate(() => JSON.stringify(roundtable.view())));
  async function stored(height: number) {
    const block = await page.evaluateHandle((at) => roundtable.block(at), height);
    return block.evaluate(storedRoundOf).finally(() => block.dispose());
  }
  return {
    get page() {
      return page;
    },
    name,
    inject,
    delay: (delayMs) => inject({ type: "delay", delayMs }),
    status: () => page.evaluate(() => roundtable.status()),
    link: () => linkOf(page),
    view,
    round: (height) => finalRound({ name, view, stored }, height),
    rounds: () => view().then(roundsIn),
    exitIdle: () => page.evaluate(() => roundtable.exitIdle()),
    submit: async (payload, namespace, salt) => page.evaluate(submitInTab, submissionOf(payload, namespace, salt)),
    transaction: (id) => page.evaluate((txId) => roundtable.transaction(txId), id),
    recentTransactions: () => page.evaluate(() => roundtable.recentTransactions()),
    blockId: (height) => page.evaluate(async (at) => (await roundtable.block(at))?.blockId ?? null, height),
    pause: () => page.evaluate(() => roundtable.pause()),
    resume: () => heal("pause"),
    heal,
    async reload() {
      faults = [];
      await load(page, () => page.reload());
      await untilLoaded(page);
    },
    close: () => page.close(),
    async reopen() {
      if (!page.isClosed()) throw new Error(`The tab of ${name} is open. Call close() first, or use reload().`);
      // The address names the seat.
      const address = page.url();
      [page, faults] = [await page.context().newPage(), []];
      await prepare?.(page);
      await load(page, () => page.goto(address));
      await untilLoaded(page);
    },
    order: (height, after = 0) =>
      page.evaluate(
        async ([from, until, atOnce]) => {
          const ids: string[] = [];
          for (let at = from; at <= until; at += atOnce) {
            const length = Math.min(atOnce, until - at + 1);
            const blocks = await Promise.all(Array.from({ length }, (_, more) => roundtable.block(at + more)));
            for (const block of blocks) ids.push(...(block?.txIds ?? []));
          }
          return ids;
        },
        [after + 1, height, BLOCKS_AT_ONCE] as const,
      ),
    async trace(...types) {
      const events = await page.evaluate(
        async (wanted) => JSON.stringify((await roundtable.trace()).filter(({ type }) => wanted.includes(type))),
        types as string[],
      );
      return JSON.parse(events);
    },
  };
}

/** Runs in the tab. Older versions of Playwright cannot pass a `Uint8Array` to a page. */
function submitInTab({ payload, namespace, salt }: ReturnType<typeof submissionOf>) {
  const [bytes, salted] = [payload, salt].map((hex) =>
    Uint8Array.from(hex.match(/../g) ?? [], (it) => Number(`0x${it}`)),
  );
  return roundtable.submit(bytes as Uint8Array, namespace, salted);
}

async function linkOf(page: Page): Promise<string> {
  const { room, networkId } = await page.evaluate(() => roundtable.status());
  if (networkId === null) throw new Error("The table has not started, so it has no network ID yet.");
  return `${new URL(page.url()).origin}/r/${room}#${networkId}`;
}

/** Resolves to a file that `/replay` opens. */
export const traceFileOf = ({ page }: Tab): Promise<string> => page.evaluate(() => roundtable.exportTrace());

/**
 * Our tests' layer on `roundtable/playwright`: `const [ada, ben, cai, dee] = await network.open(4)`. It adds what only
 * tests of the product need: tabs in a lobby or another context, tabs behind the one in sight, and a check of the consoles.
 */

import type { BrowserContext, Page } from "@playwright/test";
import { test as base, expect, type Tab, type TableOptions } from "@/lib/playwright/index";
import { tables } from "@/lib/playwright/matchers";
import { JOIN_MS, tabOf } from "@/lib/playwright/tab";
import { createTable, nameAt, untilRole, visit } from "@/lib/playwright/tabs";
import type { RoundtableApi } from "@/lib/validator/session/api";
import type { Status } from "@/lib/validator/session/status";
import { type Workspace, withWorkspace } from "@/tools/harness/workspace";
import { keepBehind } from "./behind";
import { noteMishaps } from "./mishaps";

export { JOIN_MS };
export type Actor = Tab;
export type RoomOptions = TableOptions & { readonly seats?: number };

export interface Network {
  readonly context: BrowserContext;
  readonly origin: string;
  /** Errors in the consoles of all its tabs. */
  readonly mishaps: readonly string[];
  /** Makes a room. */
  room(options?: RoomOptions): Promise<string>;
  /** Makes a room of `seats` and opens a tab for each; resolves when all of them validate, and the first shows its views. */
  open(seats: number, options?: RoomOptions): Promise<Actor[]>;
  /** One more tab in a room, behind the first one until a test looks at it. `query` is the rest of its address, `?watch` or `#<network>` for instance. */
  tab(code: string, query?: string, context?: BrowserContext): Promise<Actor>;
  /** The same in a page that has been prepared. */
  visit(page: Page, code: string, query?: string): Promise<Actor>;
  /** A tab that is there already. */
  adopt(page: Page): Actor;
}

/** The pauses between a tab's attempts to come back double up to 15 s. */
export const BACK_ONLINE_MS = 60_000;

export const test = base.extend<{ network: Network; workspace: Workspace }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
  workspace: ({}, use) => withWorkspace("e2e", use),
  async network({ context, baseURL }, use) {
    const network = createNetwork(context, baseURL ?? "");
    await use(network);
    expect(network.mishaps, "errors in the tabs' consoles").toEqual([]);
  },
});

/**
 * Tables at the server of that origin, whose tabs are in this browser context.
 * @param isWindow whether the browser itself keeps all tabs but one behind, as one that a person has started
 */
export function createNetwork(context: BrowserContext, origin: string, isWindow = false): Network {
  const mishaps: string[] = [];
  const tabs: Actor[] = [];
  const network: Network = {
    context,
    origin,
    mishaps,
    room: (options) => createTable(origin, options),
    async open(seats, options = {}) {
      const code = await network.room({ ...options, seats });
      const actors: Actor[] = [];
      for (let i = 0; i < seats; i++) actors.push(await network.tab(code, "?new"));
      await untilRole(actors, "validating");
      await expectViews(actors[0] as Actor);
      return actors;
    },
    async tab(code, query = "", inside = context) {
      const page = await inside.newPage();
      if (!isWindow && inside.pages().length > 1) await keepBehind(page);
      return network.visit(page, code, query);
    },
    async visit(page, code, query = "") {
      const actor = network.adopt(page);
      await visit(actor, `${origin}/r/${code}${query}`);
      return actor;
    },
    adopt(page) {
      const name = nameAt(tabs.length).toLowerCase();
      noteMishaps(page, (text) => mishaps.push(`${name}: ${text}`));
      const actor = tabOf(page, name);
      tabs.push(actor);
      tables.set(actor, tabs);
      return actor;
    },
  };
  return network;
}

/**
 * Tabs of this context are like those of a browser that cannot transfer a data channel to a worker: what goes over it goes
 * through the page, where a test can reach it.
 */
export const keepChannelsInPage = (context: BrowserContext): Promise<unknown> =>
  context.addInitScript(() => {
    const { postMessage } = MessagePort.prototype as { postMessage(data: unknown, transfer: Transferable[]): void };
    MessagePort.prototype.postMessage = function (data: unknown, transfer?: unknown) {
      if (Array.isArray(transfer) && transfer.some((each) => each instanceof RTCDataChannel))
        throw new DOMException("got a data channel, which cannot be transferred here", "DataCloneError");
      postMessage.call(this, data, (transfer ?? []) as Transferable[]);
    };
  });

export const expectRole = (actor: Actor, role: Status["role"]): Promise<void> => untilRole([actor], role);

/** A validator does not wait for its page's views. Until they are loaded, the page has no shortcuts. */
export const expectViews = ({ page }: Actor): Promise<void> =>
  expect(page.locator("header").first()).toBeVisible({ timeout: JOIN_MS });

/** It watches and hears the others: whom all seats refused sits down a second time, and only then is let in. */
export async function expectGuest(actor: Actor): Promise<void> {
  await expectRole(actor, "observing");
  await expect
    .poll(async () => (await statusOrNull(actor))?.peers.length ?? 0, {
      message: `${actor.name} hears somebody`,
      timeout: JOIN_MS,
    })
    .toBeGreaterThan(0);
}

/** What the tab says went wrong. */
export async function expectTrouble(actor: Actor, code: string): Promise<NonNullable<Status["trouble"]>> {
  const trouble = async () => (await statusOrNull(actor))?.trouble ?? null;
  await expect
    .poll(async () => (await trouble())?.code, { message: `${actor.name} says ${code}`, timeout: JOIN_MS })
    .toBe(code);
  return (await trouble()) as NonNullable<Status["trouble"]>;
}

/** All have the block that the furthest of them has now. */
export const expectSameTip = (...actors: readonly Actor[]): Promise<void> =>
  expect(actors).toAgree({ timeout: JOIN_MS });

/** The chain has come at least that much further. A table at rest makes a block a minute, and more for who asks (P14). */
export async function expectBlocks(actor: Actor, more: number, timeoutMs = JOIN_MS): Promise<void> {
  await actor.page.evaluate(() => window.roundtable?.exitIdle());
  const from = (await actor.status()).tip.height;
  await expect
    .poll(async () => (await actor.status()).tip.height, {
      message: `${actor.name}: ${more} more blocks`,
      timeout: timeoutMs,
    })
    .toBeGreaterThanOrEqual(from + more);
}

/** Every one of them has its way to the server, or none. */
export async function expectOnline(actors: readonly Actor[], online: boolean): Promise<void> {
  for (const actor of actors)
    await expect
      .poll(async () => (await actor.status()).online, { message: `${actor.name} online`, timeout: BACK_ONLINE_MS })
      .toBe(online);
}

/** Resolves to the height of its block. */
export const expectFinal = (actor: Actor, id: string, timeoutMs = JOIN_MS): Promise<number> =>
  expectAllFinal(actor, [id], timeoutMs);

/** Resolves to the highest of their heights. Asks the tab for all at once, because each request waits for a busy page. */
export async function expectAllFinal(actor: Actor, ids: readonly string[], timeoutMs = JOIN_MS): Promise<number> {
  let height = 0;
  let open = ids;
  async function look(): Promise<readonly string[]> {
    const found = await actor.page
      .evaluate((txIds) => Promise.all(txIds.map((id) => (window.roundtable as RoundtableApi).transaction(id))), open)
      .catch(() => []);
    for (const status of found) if (status?.type === "final") height = Math.max(height, status.height);
    open = open.filter((_, at) => found[at]?.type !== "final");
    return open;
  }
  await expect.poll(look, { message: `${actor.name} has these final`, timeout: timeoutMs }).toEqual([]);
  return height;
}

/** All of these and nothing else, everywhere, each once, in one order; in the blocks after a height, or in all. */
export async function expectSameOrder(actors: readonly Actor[], ids: readonly string[], after = 0): Promise<void> {
  let height = 0;
  for (const actor of actors) height = Math.max(height, await expectAllFinal(actor, ids));
  const orders = await Promise.all(actors.map((actor) => actor.order(height, after)));
  expect(new Set(orders.map(String)).size, "one order").toBe(1);
  expect(orders[0]?.toSorted()).toEqual(ids.toSorted());
}

/** Null while the page is on its way. */
async function statusOrNull(actor: Actor): Promise<Status | null> {
  return actor.page.evaluate(() => window.roundtable?.status() ?? null).catch(() => null);
}

/** "Duplicate tab": a window opened by a page begins with a copy of its session storage. */
export async function copyOf(page: Page): Promise<Page> {
  const opened = page.context().waitForEvent("page");
  await page.evaluate(() => void window.open(window.location.href));
  return opened;
}

/** Opens a view by its button, as a person does. */
export async function openView(page: Page, name: string): Promise<void> {
  await page.getByRole("navigation", { name: "Views" }).getByRole("button", { name, exact: true }).click();
}

/** Opens a block's page through the search, because the row may have moved past the block. */
export async function openBlock(page: Page, height: number): Promise<void> {
  await openView(page, "Chain");
  await page.keyboard.press("/");
  await page.getByRole("dialog").getByRole("combobox").fill(`#${height}`);
  await page.getByRole("option", { name: new RegExp(`^Block #?${height}\\b`) }).click();
  await expect(page.getByRole("main").getByRole("heading", { name: `Block #${height}` })).toBeVisible();
}

/** Chooses an item of the table's menu. */
export async function choose(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name: "Table menu" }).click();
  await page.getByRole("menuitem", { name, exact: true }).click();
}

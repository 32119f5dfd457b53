/**
 * One table for the tests of a group, which use it one after the other: opening it takes the processors longer than most
 * of what is done there. After a test that failed the next one gets a new table.
 */

import { expect } from "@playwright/test";
import { type OwnBrowser, startOwnBrowser } from "@/tools/browser/ownBrowser";
import {
  type Actor,
  createNetwork,
  expectBlocks,
  expectRole,
  expectSameTip,
  type Network,
  type RoomOptions,
  test,
} from "./actors";

export interface OneTable {
  /**
   * All of its tabs, validating, without faults, with the same blocks, of which more come, and nothing that waits. What was
   * final before is at or below the height.
   */
  begin(): Promise<Begun>;
}

interface Begun {
  readonly network: Network;
  readonly actors: readonly Actor[];
  readonly height: number;
}

/** Call in the group of tests, or at the top of their file. */
export const openOneTable = (seats: number, options: RoomOptions = {}): OneTable =>
  oneTableBy((network) => network.open(seats, options));

export function oneTableBy(open: (network: Network) => Promise<readonly Actor[]>): OneTable {
  const table = shareTable(async ({ network }) => ({ network, actors: await open(network) }));
  return {
    async begin() {
      const { network, actors } = table();
      for (const actor of actors) {
        await actor.resume();
        await actor.page.evaluate(() => window.roundtable?.faults.healAll());
      }
      for (const actor of actors) {
        await expectRole(actor, "validating");
        await expect.poll(async () => (await actor.status()).pool, `nothing waits at ${actor.name}`).toBe(0);
      }
      await expectBlocks(actors[0] as Actor, 1);
      await expectSameTip(...actors);
      const tips = await Promise.all(actors.map(async (actor) => (await actor.status()).tip.height));
      return { network, actors, height: Math.max(...tips) };
    },
  };
}

interface Setting {
  readonly network: Network;
  readonly origin: string;
  /** The browser is closed after the group's last test. */
  readonly startBrowser: typeof startOwnBrowser;
}

/**
 * For a table that `network.open` cannot make. Each test leaves the table as the next test needs it.
 * @returns a function that gives a test the result of `open`
 */
export function shareTable<T>(open: (setting: Setting) => Promise<T>): () => T {
  test.describe.configure({ mode: "default" });
  const browsers: OwnBrowser[] = [];
  let network: Network;
  let table: T;
  const startBrowser: Setting["startBrowser"] = async (...args) => {
    const browser = await startOwnBrowser(...args);
    browsers.push(browser);
    return browser;
  };
  test.beforeAll(async ({ browser, baseURL: origin = "" }) => {
    network = createNetwork(await browser.newContext({ reducedMotion: "reduce" }), origin);
    table = await open({ network, origin, startBrowser });
  });
  test.afterEach(() => expect(network.mishaps, "errors in the tabs' consoles").toEqual([]));
  test.afterAll(() => Promise.all([network.context, ...browsers.splice(0)].map((each) => each.close())));
  return () => table;
}

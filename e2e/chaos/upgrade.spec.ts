/** The web server is upgraded from the last release, under tabs that run and with tables that the browser has stored. */
import { test as base, expect } from "@playwright/test";
import {
  type Actor,
  createNetwork,
  expectFinal,
  expectGuest,
  expectOnline,
  expectRole,
  expectSameTip,
  type Network,
} from "@/e2e/helpers/actors";
import { EVM, headOf, rpcOf } from "@/e2e/helpers/ethereumNodes";
import { press } from "@/e2e/helpers/visitor";
import { expectOneVotePerSlot, type Vote } from "@/e2e/helpers/votes";
import { type Served, serveBundle } from "@/tools/browser/served";
import { keepVotes } from "./lives";
import { beginLoad, endLoad, expectAllFinal } from "./load";
import { LAST_RELEASE, NO_RELEASE } from "./olderRelease";

interface Table {
  readonly network: Network;
  readonly actors: readonly Actor[];
  /** Of lives of tabs that have ended. */
  readonly votes: readonly Vote[];
  /** Ids of all that was submitted by tabs that no longer do so. */
  readonly sent: string[];
  /** The server gives way to that of this release, on the same port. */
  upgradeServer(): Promise<void>;
}

/** A table under load, opened at the server of the last release. */
const test = base.extend<{ openTable: () => Promise<Table> }>({
  async openTable({ context }, use) {
    const votes: Vote[] = [];
    await keepVotes(context, (seen) => void votes.push(...seen));
    let served: Served | null = null;
    await use(async () => {
      let current = await serveBundle(undefined, {}, LAST_RELEASE);
      served = current;
      const port = Number(new URL(current.url).port);
      const network = createNetwork(context, current.url);
      const actors = await network.open(4);
      await Promise.all(actors.map(beginLoad));
      const upgradeServer = async (): Promise<void> => {
        await current.stop();
        await expectOnline(actors, false);
        current = await serveBundle(port);
        served = current;
      };
      return { network, actors, votes, sent: [], upgradeServer };
    });
    await (served as Served | null)?.stop();
  },
});

// biome-ignore lint/suspicious/noSkippedTests: the checkout is not a dependency; .ci/install installs it.
test.skip(LAST_RELEASE === "", NO_RELEASE);
// A busy machine takes a minute for each tab that reloads.
test.setTimeout(1_200_000);

test("a table of the last release keeps running through a server upgrade", async ({ openTable }) => {
  const table = await openTable();
  const { actors, network } = table;
  const [ada] = actors as [Actor];
  const startPage = await network.context.newPage();
  await startPage.goto(new URL("/", ada.page.url()).href);
  await table.upgradeServer();
  await expectOnline(actors, true);
  await expectProgress(actors);
  await startPage.getByLabel(/^Join (a table|with a code)$/).fill((await ada.status()).room);
  await startPage.getByRole("button", { name: "Join", exact: true }).click();
  await expectGuest(network.adopt(startPage));
  await startPage.close();
  await reload(table, ada);
  await expectGuestFromElsewhere(table);
  for (const actor of actors.slice(1)) await reload(table, actor);
  await expectNothingLost(table);
});

test("a table that the last release has stored and dropped from its list is listed, opens whole, and can be forgotten", async ({
  context,
}) => {
  let served = await serveBundle(undefined, {}, LAST_RELEASE);
  try {
    const [ada] = (await createNetwork(context, served.url).open(1, { params: EVM })) as [Actor];
    const { page } = ada;
    const { id } = await ada.submit("before the upgrade");
    await expectFinal(ada, id);
    await ada.reload();
    await expectRole(ada, "validating");
    await expect(() => headOf(rpcOf(ada))).toPass();
    await page.goto(served.url);
    await page.evaluate(() => localStorage.removeItem("roundtable/tables"));
    await served.stop();
    served = await serveBundle(Number(new URL(served.url).port));

    await page.reload();
    const list = page.getByRole("region", { name: "Tables in this browser" });
    await list.getByRole("link", { name: /\d [kM]B$/ }).click();
    await page.waitForFunction(() => window.roundtable !== undefined);
    await expectRole(ada, "validating");
    await expectFinal(ada, id);
    await page.goto(served.url);
    await press(page, /^Forget /);
    await press(page, "Delete the keys and forget");
    await expect(list).toBeHidden();
    expect(await page.evaluate(() => indexedDB.databases())).toEqual([{ name: "roundtable/trace", version: 1 }]);
  } finally {
    await served.stop();
  }
});

/** What is submitted from here on becomes final everywhere. */
async function expectProgress(actors: readonly Actor[]): Promise<void> {
  const ids = await Promise.all(actors.map(async (actor) => (await actor.submit(`${actor.name} ${Date.now()}`)).id));
  for (const actor of actors) for (const id of ids) await expectFinal(actor, id);
}

/** A tab becomes one of the release that is served, with the seat and the chain that it had. */
async function reload({ actors, sent }: Table, actor: Actor): Promise<void> {
  const { seat, networkId, tip } = await actor.status();
  sent.push(...(await endLoad(actor)));
  await actor.reload();
  await expectRole(actor, "validating");
  expect(await actor.status()).toMatchObject({ seat, networkId });
  expect(await actor.blockId(tip.height), `${actor.name} has its chain`).toBe(tip.id);
  await beginLoad(actor);
  await expectProgress(actors);
}

async function expectGuestFromElsewhere({ actors, network }: Table): Promise<void> {
  const { room } = await (actors[0] as Actor).status();
  const elsewhere = await network.context.browser()?.newContext({ reducedMotion: "reduce" });
  const guest = await network.tab(room, "", elsewhere);
  await expectGuest(guest);
  await expectSameTip(...actors, guest);
  await elsewhere?.close();
}

/** All that tabs have accepted is final once, in one order, and no seat has voted twice in a slot. */
async function expectNothingLost({ network, actors, votes, sent }: Table): Promise<void> {
  for (const actor of actors) sent.push(...(await endLoad(actor)));
  // The status of a hidden tab may be a second old, so it does not say how far the chain is.
  const height = Math.max(...(await Promise.all(actors.map((actor) => expectAllFinal(actor, sent)))));
  await expectSameTip(...actors);
  const orders = await Promise.all(actors.map((actor) => actor.order(height)));
  expect(new Set(orders.map(String)).size, "one order").toBe(1);
  const order = orders[0] ?? [];
  expect(new Set(order).size, "nothing is there twice").toBe(order.length);
  expect(
    sent.filter((id) => !order.includes(id)),
    "everything is there",
  ).toEqual([]);
  await expectOneVotePerSlot(actors, votes);
  expect(network.mishaps).toEqual([]);
}

/**
 * A table of the last release is upgraded one part at a time, under load. Two validators are tabs, which link over WebRTC. Two are
 * processes without WebRTC, which link with each other over TCP, and with the tabs through the server's relay.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect as expectSoon } from "@playwright/test";
import {
  type Actor,
  test as base,
  createNetwork,
  expectFinal,
  expectGuest,
  expectOnline,
  expectRole,
  expectSameTip,
  type Network,
} from "@/e2e/helpers/actors";
import { EVM, headOf, rpcOf } from "@/e2e/helpers/ethereumNodes";
import { actorOf, expectSequenced, expectValidating, type HeadlessActor } from "@/e2e/helpers/processes";
import { press } from "@/e2e/helpers/visitor";
import { expectOneVotePerSlot, type Vote } from "@/e2e/helpers/votes";
import { OLDEST_PEER, VERSION } from "@/lib/base/version";
import { programArgs } from "@/lib/cli/tools";
import { serveBundle } from "@/tools/browser/served";
import { startPeer } from "@/tools/harness/peers";
import type { Workspace } from "@/tools/harness/workspace";
import { keepVotes } from "./lives";
import { beginBursts, endLoad, expectAllFinal } from "./load";
import { LAST_RELEASE, NO_RELEASE, RUN_MS, startOlder } from "./olderRelease";

interface Table {
  readonly network: Network;
  readonly workspace: Workspace;
  readonly link: string;
  readonly actors: readonly [Actor, Actor];
  /** By name, the present run of each process. */
  readonly processes: Record<ProcessName, HeadlessActor>;
  /** Of lives of tabs that have ended. */
  readonly votes: readonly Vote[];
  /** Ids of all that was submitted by processes, and by tabs that no longer do so. */
  readonly sent: string[];
  /** The server gives way to that of this release, on the same port. */
  upgradeServer(whileDown: () => Promise<void>): Promise<void>;
}

type ProcessName = "cai" | "dee";

const expect = expectSoon.configure({ timeout: RUN_MS });

const argsOf = (link: string, name: ProcessName) => [
  "--room",
  link,
  "--name",
  name,
  "--no-webrtc",
  "--stdin",
  "--json",
];

/** A table under load, opened at the server of the last release. */
const test = base.extend<{ table: Table }>({
  async table({ context, workspace }, use) {
    const votes: Vote[] = [];
    await keepVotes(context, (seen) => void votes.push(...seen));
    let served = await serveBundle(undefined, {}, LAST_RELEASE);
    try {
      const network = createNetwork(context, served.url);
      const room = await network.room({ seats: 4, version: 3 });
      const link = `${served.url}/r/${room}`;
      const start = (name: ProcessName) => actorOf(startOlder(workspace, "validator", name, argsOf(link, name)));
      const processes = { cai: start("cai"), dee: start("dee") };
      const actors = [await network.tab(room, "?new"), await network.tab(room, "?new")] as const;
      for (const actor of actors) await expectRole(actor, "validating");
      for (const each of Object.values(processes)) await expectValidating(each);
      await Promise.all(actors.map(beginBursts));
      const upgradeServer: Table["upgradeServer"] = async (whileDown) => {
        await served.stop();
        await expectOnline(actors, false);
        await whileDown();
        served = await serveBundle(Number(new URL(served.url).port));
        await expectOnline(actors, true);
      };
      await use({ network, workspace, link, actors, processes, votes, sent: [], upgradeServer });
    } finally {
      await served.stop();
    }
  },
});

// biome-ignore lint/suspicious/noSkippedTests: the checkout is not a dependency; .ci/install installs it.
test.skip(LAST_RELEASE === "", NO_RELEASE);
// A busy machine takes a minute for each tab that reloads.
test.setTimeout(1_200_000);

test("a table of the last release is upgraded one validator at a time, over WebRTC, TCP and the relay", async ({
  table,
}) => {
  const { actors, network, processes } = table;
  const [ada, ben] = actors;
  const startPage = await network.context.newPage();
  await startPage.goto(network.origin);
  await expectProgress(table);
  // This release joins at a server of the last release.
  await restart(table, "cai");

  // Only the direct links outlast the server. The processes have no WebRTC, so theirs is TCP.
  await table.upgradeServer(async () => {
    for (const actor of actors) await expect.poll(async () => (await actor.status()).peers.length).toBe(1);
    for (const { of } of Object.values(processes))
      await expect.poll(() => of("peer-up").length - of("peer-down").length).toBe(1);
  });
  await expectProgress(table);
  await startPage.getByLabel(/^Join (a table|with a code)$/).fill((await ada.status()).room);
  await startPage.getByRole("button", { name: "Join", exact: true }).click();
  await expectGuest(network.adopt(startPage));
  await startPage.close();

  // From here on, every quorum has both releases, and each kind of link connects the two.
  await reload(table, ada);
  const mixed = [OLDEST_PEER, OLDEST_PEER, VERSION, VERSION];
  for (const actor of actors)
    await expect.poll(async () => (await actor.view()).agenda.releases.toSorted()).toEqual(mixed);
  await amend(table);
  await expectGuestFromElsewhere(table);

  await reload(table, ben);
  await restart(table, "dee");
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
    await list.getByRole("link", { name: /\d [kM]?B$/ }).click();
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

/** All four validators are linked, and what each of them accepts from here on becomes final everywhere. */
async function expectProgress({ actors, processes, sent }: Table): Promise<void> {
  for (const actor of actors) {
    const ways = async () =>
      (await actor.status()).peers.flatMap((peer) => (peer.seat === null ? [] : peer.isThroughServer));
    await expect
      .poll(async () => (await ways()).toSorted(), `${actor.name}'s relayed links`)
      .toEqual([false, true, true]);
  }
  const running = Object.values(processes);
  const ids = await Promise.all([
    ...actors.map(async (actor) => (await actor.submit(`${actor.name} ${Date.now()}`)).id),
    ...running.map((each) => each.submit(`${each.name} ${Date.now()}`)),
  ]);
  for (const actor of actors) await expectAllFinal(actor, ids);
  for (const each of running) await expectSequenced(each, ids);
  sent.push(...ids);
}

/** A process becomes one of this release, with the folder that it had. */
async function restart(table: Table, name: ProcessName): Promise<void> {
  const { workspace, link, processes } = table;
  const before = processes[name];
  expect(await before.end("SIGTERM")).toBe(0);
  expect(blamesOf(before)).toEqual([]);
  processes[name] = actorOf(startPeer(workspace, "validator", name, argsOf(link, name)));
  await expectValidating(processes[name]);
  expect(processes[name].of("table")[0]?.seat).toBe(before.of("table")[0]?.seat);
  await expectProgress(table);
}

const blamesOf = (peer: HeadlessActor) =>
  peer.of("warning").filter(({ code }) => /^blamed|^evidence|^old-release/.test(code));

/** The quorum is both tabs, and the process of the last release, which this release's command asks. */
async function amend(table: Table): Promise<void> {
  const { workspace, actors, processes } = table;
  for (const { page } of actors)
    await page.evaluate(() => window.roundtable?.seats.amend({ params: { maxBlockTxs: 777 } }));
  const args = ["--param", "maxBlockTxs=777", "--data", processes.dee.folder];
  expect(
    await workspace.start(process.execPath, [...programArgs("extras/headless/commands/amend.ts"), ...args]).ended,
  ).toBe(0);
  for (const each of Object.values(processes)) await expect.poll(() => each.of("amended")).toHaveLength(1);
  await expectProgress(table);
}

/** A tab becomes one of the release that is served, with the seat and the chain that it had. */
async function reload(table: Table, actor: Actor): Promise<void> {
  const { seat, networkId, tip } = await actor.status();
  table.sent.push(...(await endLoad(actor)));
  await actor.reload();
  await expectRole(actor, "validating");
  expect(await actor.status()).toMatchObject({ seat, networkId });
  expect(await actor.blockId(tip.height), `${actor.name} has its chain`).toBe(tip.id);
  await beginBursts(actor);
  await expectProgress(table);
}

async function expectGuestFromElsewhere({ actors, network }: Table): Promise<void> {
  // The new server has its own data folder, so it has lost the room, and the code alone leads to no table.
  const { room, networkId } = await actors[0].status();
  const elsewhere = await network.context.browser()?.newContext({ reducedMotion: "reduce" });
  const guest = await network.tab(room, `#${networkId}`, elsewhere);
  await expectGuest(guest);
  await expectSameTip(...actors, guest);
  await elsewhere?.close();
}

/** All that tabs have accepted is final once, in one order, and no seat has voted twice in a slot. */
async function expectNothingLost({ network, actors, processes, votes, sent }: Table): Promise<void> {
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
  expect(Object.values(processes).flatMap(blamesOf)).toEqual([]);
  expect(network.mishaps.filter((text) => !isOfServerUpgrade(text))).toEqual([]);
}

/** A running tab may send on the relay's socket while the server closes it, and may request a script of the former build. */
function isOfServerUpgrade(mishap: string): boolean {
  const script = /Refused to execute script from '[^']*\/_next\/([^']+)'/.exec(mishap)?.[1];
  if (script !== undefined) return existsSync(join(LAST_RELEASE, ".next", script));
  return mishap.endsWith("WebSocket is already in CLOSING or CLOSED state.");
}

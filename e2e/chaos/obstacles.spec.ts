/**
 * What the world puts in the way of one of four tabs: a firewall, a full or forbidden disk, bytes that arrive changed. That
 * tab says so, with a cause and one thing to do; the others go on, and lose nothing they had accepted.
 */
import { randomBytes } from "node:crypto";
import { mkdir, mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, type Page } from "@playwright/test";
import {
  type Actor,
  createNetwork,
  expectBlocks,
  expectFinal,
  expectRole,
  expectSameTip,
  expectTrouble,
  JOIN_MS,
  keepChannelsInPage,
  type Network,
} from "@/e2e/helpers/actors";
import { givenUp } from "@/e2e/helpers/failedRounds";
import { test } from "@/e2e/helpers/ownBrowsers";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";
import { withoutRelay, withoutUdp } from "@/e2e/helpers/walls";
import type { RoundtableApi } from "@/lib/validator/session/api";

test("a tab with neither UDP nor WebSockets reports that it cannot reach its peers, and the other validators keep finalizing", async ({
  network,
  browser,
}) => {
  const walled = await browser.newContext();
  await withoutUdp(walled);
  await withoutRelay(walled);
  const { actors, last: dee } = await threeAndOne(network, async (code) => network.tab(code, "?new", walled));
  expect(await expectTrouble(dee, "no-route")).toMatchObject({ action: "retry" });
  const [ada] = actors as [Actor];
  const { id } = await ada.submit("without dee");
  for (const actor of actors) await expectFinal(actor, id);
  await walled.close();
});

test("on a full disk a validator rejects transactions, then stops voting, and loses no accepted one", async ({
  network,
  startBrowser,
  baseURL,
}) => {
  const { context: small } = await startBrowser();
  const allowed = await small.newPage();
  await allowed.goto(baseURL ?? "");
  // Chromium charges 1 MiB for each of the journal's two files at its first write. With less room, an early vote fails.
  await setQuota(allowed, 4_000_000);
  const { actors, last: dee } = await threeAndOne(network, async (code) => network.tab(code, "?new", small));
  const [ada, ben] = actors as [Actor, Actor];
  await expectRole(dee, "validating");
  await expectBlocks(dee, 1);
  const { seat } = await dee.status();

  // With two away, and after its nullify vote, dee writes nothing but what it accepts.
  await ada.pause();
  await ben.pause();
  const hasGivenUp = async () => {
    const round = (await dee.trace("entered")).at(-1);
    return round !== undefined && givenUp(await dee.trace("counted"), [seat], round) > 0;
  };
  await expect.poll(hasGivenUp, { timeout: JOIN_MS }).toBe(true);
  const accepted: string[] = [];
  let refused: string | null = null;
  while (refused === null) {
    // Random bytes, which the browser cannot compress away.
    const outcome = await submission(dee, randomBytes(25_000).toString("hex"));
    if (outcome.id === undefined) refused = outcome.code;
    else accepted.push(outcome.id);
  }
  expect(refused).toBe("storage-full");
  expect(accepted).not.toEqual([]);
  expect((await dee.status()).role).toBe("validating");

  await setQuota(allowed, 1);
  await ada.resume();
  await ben.resume();
  await expectTrouble(dee, "disk-full");
  await expectRole(dee, "stopped");
  await expectBlocks(ada, 2);
  await setQuota(allowed, null);
  await expectRole(dee, "validating");
  expect((await dee.status()).seat).toBe(seat);
  for (const id of accepted) for (const actor of [...actors, dee]) await expectFinal(actor, id);
  await expectBlocks(dee, 2);
  await expectSameTip(...actors, dee);
  await expectOneVotePerSlot([...actors, dee]);
});

test("if the browser blocks storage, a tab reports that it cannot validate, but can still follow the chain", async ({
  network,
  startBrowser,
  baseURL,
}) => {
  const profile = await profileWith({ profile: { default_content_setting_values: { cookies: 2 } } });
  const { context } = await startBrowser(profile);
  const actors = await network.open(4);
  const [ada] = actors as [Actor];
  const forbidden = createNetwork(context, baseURL ?? "");
  const code = await network.room({ seats: 2 });
  const seat = await forbidden.tab(code, "?new");
  await expectTrouble(seat, "storage");
  const guest = await forbidden.tab((await ada.status()).room, "?watch");
  await expectRole(guest, "observing");
  const { id } = await ada.submit("seen from memory");
  await expectFinal(guest, id);
});

test("validators disconnect a peer whose messages arrive corrupted, and no other peer", async ({
  network,
  browser,
}) => {
  const broken = await browser.newContext();
  await keepChannelsInPage(broken);
  await broken.addInitScript(() => {
    const { send } = RTCDataChannel.prototype;
    RTCDataChannel.prototype.send = function (data: unknown) {
      const bytes = data as Uint8Array<ArrayBuffer>;
      const copy = Uint8Array.from(bytes);
      if (window.corrupts === true && copy.length > 0) copy[copy.length - 1] = (copy.at(-1) ?? 0) ^ 1;
      send.call(this, copy);
    };
  });
  const { actors, last: dee } = await threeAndOne(network, async (code) => network.tab(code, "?new", broken));
  await expectRole(dee, "validating");
  await expectBlocks(dee, 1);
  // A quorum is enough to begin; a link that came up later would never get through its handshake.
  await expect.poll(() => dee.page.evaluate(() => window.roundtable?.view().peers.length)).toBe(3);
  const { seat } = await dee.status();
  await dee.page.evaluate(() => {
    window.corrupts = true;
  });
  for (const actor of actors)
    await expect
      .poll(async () => (await actor.trace("blamed", "peerDown")).length, {
        message: `${actor.name} notices`,
        timeout: JOIN_MS,
      })
      .toBeGreaterThan(0);
  for (const actor of actors) {
    const named = await actor.trace("blamed", "peerDown");
    expect(named.map((event) => event.seat)).toEqual(named.map(() => seat));
    await expectBlocks(actor, 2);
  }
  await broken.close();
});

/** A table of four: three tabs of this browser context, and one that is opened otherwise. */
async function threeAndOne(network: Network, openLast: (code: string) => Promise<Actor>) {
  const code = await network.room({ seats: 4 });
  const actors: Actor[] = [];
  for (let i = 0; i < 3; i++) actors.push(await network.tab(code, "?new"));
  const last = await openLast(code);
  for (const actor of actors) await expectRole(actor, "validating");
  return { actors, last };
}

/** What the browser allows the origin of this page to store, in bytes; null: as much as it likes. */
async function setQuota(page: Page, quotaSize: number | null): Promise<void> {
  const session = await page.context().newCDPSession(page);
  const { origin } = new URL(page.url());
  await session.send("Storage.overrideQuotaForOrigin", quotaSize === null ? { origin } : { origin, quotaSize });
}

/** What became of a submission: the code of its refusal, or its id. */
const submission = (actor: Actor, text: string): Promise<{ code: string; id?: string }> =>
  actor.page.evaluate(
    (payload) =>
      (window.roundtable as RoundtableApi).submit(payload).then(
        ({ id }) => ({ code: "accepted", id }),
        (error: { code: string }) => ({ code: error.code }),
      ),
    text,
  );

async function profileWith(preferences: object): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "roundtable-browser-"));
  await mkdir(join(folder, "Default"));
  await writeFile(join(folder, "Default", "Preferences"), JSON.stringify(preferences));
  return folder;
}

declare global {
  interface Window {
    corrupts?: boolean;
  }
}

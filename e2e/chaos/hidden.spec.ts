/** Most of a minute with three of four tabs behind the fourth, and the browser holding back what hidden tabs do. */
import { expect, type Page } from "@playwright/test";
import {
  type Actor,
  createNetwork,
  expectBlocks,
  expectRole,
  expectSameOrder,
  expectSameTip,
  test,
} from "@/e2e/helpers/actors";
import { shareTable } from "@/e2e/helpers/oneTable";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";
import { chainTimeMs, expectChainTime } from "./clocks";

/** Chrome lets a hidden tab's timers run once a minute after five minutes; here it does after seconds. */
const INTENSIVE = "--enable-features=IntensiveWakeUpThrottling:grace_period_seconds/5";
/** After a minute without anything to order the table rests, and its time with it (P14). */
const HIDDEN_MS = 50_000;
/** A timer that is due every 100 ms and has been silent for this long is held back to once a minute. */
const HELD_BACK_MS = 3_000;
/** A busy browser takes its time before it holds a page back. */
const HOLDING_BACK_MS = 120_000;

const table = shareTable(async ({ origin, startBrowser }) => {
  const { context } = await startBrowser(undefined, [INTENSIVE]);
  const idle = await context.newPage();
  await idle.goto(origin);
  await idle.evaluate(() => {
    window.ticks = { lastMs: performance.now(), longestGapMs: 0 };
    setInterval(() => {
      const { lastMs, longestGapMs } = window.ticks;
      const nowMs = performance.now();
      window.ticks = { lastMs: nowMs, longestGapMs: Math.max(longestGapMs, nowMs - lastMs) };
    }, 100);
  });
  const network = createNetwork(context, origin, true);
  const actors = await network.open(4);
  return { network, actors, idle };
});

test("with three of four tabs hidden for a long time, no peer disconnects and transactions finalize", async () => {
  const { network, actors } = table();
  const [ada, , , dee] = actors as [Actor, Actor, Actor, Actor];
  const inSight = await Promise.all(actors.map(({ page }) => page.evaluate(() => document.visibilityState)));
  expect(inSight).toEqual(["hidden", "hidden", "hidden", "visible"]);
  await expectBlocks(dee, 1);
  const before = await Promise.all(actors.map((actor) => actor.submit(`${actor.name} goes behind`)));
  await expectChainTime(dee, (await chainTimeMs(dee)) + HIDDEN_MS);

  const after = await Promise.all(actors.map((actor) => actor.submit(`${actor.name} has been there all the time`)));
  await expectSameOrder(
    actors,
    [...before, ...after].map(({ id }) => id),
  );
  for (const actor of actors) await expectRole(actor, "validating");
  // No link was given up meanwhile: heartbeats do not wait for a page's timers.
  for (const actor of actors) expect(await actor.trace("peerDown")).toEqual([]);
  await expectChainTime(ada, await chainTimeMs(dee));
  await expectSameTip(...actors);
  await expectOneVotePerSlot(actors);
  expect(network.mishaps).toEqual([]);
});

test("blocks are finalized while three of four tabs are hidden and throttled", async () => {
  const { network, actors, idle } = table();
  const [ada] = actors as [Actor];
  // Transactions of an earlier test are final at or below this height.
  const { height } = (await ada.status()).tip;
  const pages = [idle, ...actors.map(({ page }) => page)];
  expect(await Promise.all(pages.map(visibility))).toEqual(["hidden", "hidden", "hidden", "hidden", "visible"]);
  // An ordinary page in the same window proves that the browser does hold back what is hidden.
  await expect.poll(() => longestGapMs(idle), { timeout: HOLDING_BACK_MS }).toBeGreaterThan(HELD_BACK_MS);

  const sent = await Promise.all(actors.map((actor) => actor.submit(`from ${actor.name}, hidden or not`)));
  await expectSameOrder(
    actors,
    sent.map(({ id }) => id),
    height,
  );
  for (const actor of actors) await expectBlocks(actor, 5);
  await expectSameTip(...actors);
  expect(await Promise.all(pages.map(visibility))).toEqual(["hidden", "hidden", "hidden", "hidden", "visible"]);
  expect(network.mishaps).toEqual([]);
});

const visibility = (page: Page): Promise<string> => page.evaluate(() => document.visibilityState);

/** Between two ticks, or since the last one. */
const longestGapMs = (page: Page): Promise<number> =>
  page.evaluate(() => Math.max(window.ticks.longestGapMs, performance.now() - window.ticks.lastMs));

declare global {
  interface Window {
    ticks: { readonly lastMs: number; readonly longestGapMs: number };
  }
}

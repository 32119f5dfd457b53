/**
 * What a system does to the process of a tab: it is stopped for a while, or it is gone. The others notice, go on without
 * it, and have it back in its seat; whatever it voted before and after, a slot holds one vote (P16, P17).
 */
import { expect } from "@playwright/test";
import {
  type Actor,
  createNetwork,
  expectBlocks,
  expectFinal,
  expectRole,
  expectSameTip,
  JOIN_MS,
  test,
} from "@/e2e/helpers/actors";
import { shareTable } from "@/e2e/helpers/oneTable";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";
import { chainTimeMs, expectChainTime, expectMissed, timesMissed } from "./clocks";
import { threeAndOne } from "./twoBrowsers";

const FROZEN_MS = 20_000;

const table = shareTable(async ({ network, origin, startBrowser }) => {
  const browser = await startBrowser();
  return { browser, ...(await threeAndOne(network, browser, origin)) };
});

test("a tab whose process is suspended for 20 s is disconnected, then catches up and votes again", async () => {
  const { browser, others, dee, seat } = table();
  const [ada] = others as [Actor];
  const before = await dee.submit("before it stops");
  const sinceMs = await chainTimeMs(ada);
  await browser.signalRenderers("SIGSTOP");

  const meanwhile = await ada.submit("while it stands still");
  for (const actor of others) await expectMissed(actor, seat);
  await expectChainTime(ada, sinceMs + FROZEN_MS);
  for (const actor of others) for (const { id } of [before, meanwhile]) await expectFinal(actor, id);

  await browser.signalRenderers("SIGCONT");
  await expectFinal(dee, meanwhile.id);
  await expectRole(dee, "validating");
  expect((await dee.status()).seat).toBe(seat);
  await expectNeeded(dee, others);
  await expectSameTip(...others, dee);
  await expectOneVotePerSlot([...others, dee]);
});

// This test comes last, because it replaces the fourth tab.
test("a tab whose process is killed reopens with its seat, its chain and its accepted transactions", async ({
  baseURL,
}) => {
  const { browser, others, dee, seat, room } = table();
  const [ada] = others as [Actor];
  for (const actor of others)
    await expect.poll(async () => (await actor.status()).peers, { timeout: JOIN_MS }).toHaveLength(3);
  const missed = await Promise.all(others.map((actor) => timesMissed(actor, seat)));
  const { tip } = await dee.status();
  const votes = await dee.trace("counted");
  const before = await dee.submit("accepted, then killed");
  await browser.signalRenderers("SIGKILL");

  for (const [i, actor] of others.entries()) await expectMissed(actor, seat, missed[i]);
  const meanwhile = await ada.submit("while it is gone");
  for (const actor of others) await expectFinal(actor, meanwhile.id);
  const again = await createNetwork(browser.context, baseURL ?? "").tab(room);
  await expectRole(again, "validating");
  expect((await again.status()).seat).toBe(seat);
  expect(await again.blockId(tip.height)).toBe(tip.id);
  for (const actor of [...others, again]) for (const { id } of [before, meanwhile]) await expectFinal(actor, id);
  await expectNeeded(again, others);
  await expectSameTip(...others, again);
  await expectOneVotePerSlot([...others, again], votes);
});

/** With one of the others away it is one of the quorum: blocks become final only with its votes. */
async function expectNeeded(actor: Actor, others: readonly Actor[]): Promise<void> {
  const [away] = others as [Actor];
  await away.pause();
  await expectBlocks(actor, 3);
  await away.resume();
  await expectRole(away, "validating");
}

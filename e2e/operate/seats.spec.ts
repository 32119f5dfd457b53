/** A seat changes hands by what people press; `npm run chaos` replaces all four validators of a busy table. */
import { expect } from "@playwright/test";
import { type Actor, expectBlocks, expectFinal, expectRole, openView, test } from "@/e2e/helpers/actors";

test("a validator that leaves permanently hands its seat to a tab that is waiting for one, and the chain continues", async ({
  network,
  browser,
}) => {
  const [ada] = (await network.open(1)) as [Actor];
  const { id } = await ada.submit("by the first owner");
  // Another browser: in this one the seat would be free to return to.
  const ben = await network.tab((await ada.status()).room, "", await browser.newContext({ reducedMotion: "reduce" }));
  await expectRole(ben, "observing");
  await expect(ben.page.getByText("All seats are taken")).toBeVisible();
  await ben.page.getByRole("button", { name: "Stand in" }).click();
  await expect(ada.page.getByText(/is waiting for a seat/)).toBeVisible({ timeout: 30_000 });
  await ada.page.getByRole("button", { name: /^You/ }).click();
  await ada.page.getByRole("button", { name: "Leave the network" }).click();
  await ada.page.getByRole("button", { name: "Leave for good" }).click();
  await expectRole(ben, "validating");
  await expect(ada.page.getByText("Your seat has a new owner")).toBeVisible();
  await expectFinal(ben, id);
  await expectFinal(ada, (await ben.submit("by the second one")).id);
});

test("a seat handover is shown as waiting until the validator's pending transaction is final", async ({
  network,
  browser,
}) => {
  // Five tabs.
  test.slow();
  const [ada, ...others] = (await network.open(4)) as [Actor, ...Actor[]];
  const eve = await network.tab((await ada.status()).room, "", await browser.newContext({ reducedMotion: "reduce" }));
  await eve.page.getByRole("button", { name: "Stand in" }).click();
  await expect(ada.page.getByText(/is waiting for a seat/)).toBeVisible({ timeout: 30_000 });
  // P31: validators must have known a newcomer for some blocks.
  await expectBlocks(ada, 5);
  await openView(ada.page, "Validators");
  const paused = others.slice(1);
  for (const each of paused) await each.pause();
  await ada.submit("accepted before the handover");
  await ada.page.evaluate(() => window.roundtable?.seats.handOver());
  const waits = ada.page.getByRole("list", { name: "What this node waits for" });
  await expect(waits).toHaveText(/1 transaction that this validator has accepted must be final first/, {
    timeout: 60_000,
  });
  for (const each of paused) await each.resume();
  await expect(waits).toBeHidden({ timeout: 60_000 });
});

/** After a validator set change, a table's link names a checkpoint, and a new tab trusts only the chain that contains it (P34). */
import { expect } from "@playwright/test";
import { type Actor, expectFinal, expectRole, expectSameTip, JOIN_MS, test } from "@/e2e/helpers/actors";
import { runInPage } from "@/e2e/helpers/pageProgram";
import { readIdentity } from "@/lib/protocol/chain/checkpoint";

test("a tab joins from the trusted block (checkpoint) in its URL, and verifies a transaction that is older than that block", async ({
  network,
  browser,
}) => {
  // Six tabs and a handover.
  test.slow();
  const [ada, ben, cai, dee] = (await network.open(4)) as [Actor, Actor, Actor, Actor];
  const { id } = await ada.submit("before the change");
  for (const actor of [ada, ben, cai, dee]) await expectFinal(actor, id);
  const { room } = await ada.status();

  const elsewhere = await browser.newContext({ reducedMotion: "reduce" });
  const eve = await network.tab(room, "", elsewhere);
  await eve.page.getByRole("button", { name: "Stand in" }).click({ timeout: JOIN_MS });
  await expect(dee.page.getByText(/is waiting for a seat/)).toBeVisible({ timeout: JOIN_MS });
  await dee.page.getByRole("button", { name: /^You/ }).click();
  await dee.page.getByRole("button", { name: "Leave the network" }).click();
  await dee.page.getByRole("button", { name: "Leave for good" }).click();
  await ada.page.getByRole("button", { name: "Vouch", exact: true }).click({ timeout: JOIN_MS });
  await expectRole(eve, "validating");
  await expectSameTip(eve, ada);

  await ada.page.bringToFront();
  await network.context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await ada.page.getByRole("button", { name: "Share this table" }).click();
  await ada.page.getByRole("button", { name: "Copy a link to watch" }).click();
  const { search, hash } = new URL(await ada.page.evaluate(() => navigator.clipboard.readText()));
  const checkpoint = readIdentity(hash.slice(1))?.checkpoint;
  expect(checkpoint?.blockId).toBe(await ben.blockId(checkpoint?.height ?? 0));

  const third = await browser.newContext({ reducedMotion: "reduce" });
  const fay = await network.tab(room, search + hash, third);
  await expectFinal(fay, id);
  await expectSameTip(ada, ben, cai, eve, fay);
  await runInPage(fay.page, "e2e/helpers/checker.page.ts");
  const steps = await fay.page.evaluate(
    async (txId) => window.checker.checkProof(await window.checker.proofOf(txId)),
    id,
  );
  expect(steps.filter(({ ok }) => !ok)).toEqual([]);
  expect(steps.map(({ name }) => name)).toContain("inclusion");
  await Promise.all([elsewhere.close(), third.close()]);
});

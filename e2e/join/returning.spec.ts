/** What browsers do to tabs: reloading, copying, killing. A seat comes back, once, and has never said two things. */
import { expect } from "@playwright/test";
import { type Actor, copyOf, expectBlocks, expectFinal, expectRole, expectSameTip, test } from "@/e2e/helpers/actors";
import { openOneTable } from "@/e2e/helpers/oneTable";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";

const table = openOneTable(2);

test("while a tab reloads, a peer shows it as offline or connecting, never as unreachable", async () => {
  const [ada, ben] = (await table.begin()).actors as [Actor, Actor];
  const seat = ada.page.getByRole("button", { name: new RegExp(`^Seat ${(await ben.status()).seat}, `) });
  await expect(seat).toHaveAccessibleName(/connected/);
  await seat.evaluate((it) => {
    const said: string[] = [];
    it.dataset.said = "";
    new MutationObserver(() => {
      said.push(it.getAttribute("aria-label") ?? "");
      it.dataset.said = said.join("\n");
    }).observe(it, { attributeFilter: ["aria-label"] });
  });
  await ben.reload();
  await expectRole(ben, "validating");
  await expect(seat).toHaveAccessibleName(/connected/);
  const said = await seat.getAttribute("data-said");
  expect(said).toMatch(/offline|connecting/);
  expect(said).not.toContain("no link");
});

test("a duplicate of a validator's tab follows the chain, and votes only after the original tab closes", async () => {
  const { network, actors } = await table.begin();
  const [ada, ben] = actors as [Actor, Actor];
  const seat = (await ada.status()).seat;
  const copy = network.adopt(await copyOf(ada.page));
  await expectRole(copy, "observing");
  expect(await copy.status()).toMatchObject({ seat: null, why: "seat-in-use" });
  const { id } = await copy.submit("what the copy submits counts like any other");
  for (const actor of [ada, ben, copy]) await expectFinal(actor, id);
  await expectSameTip(ada, ben, copy);
  expect(await ada.status()).toMatchObject({ seat, role: "validating" });
  await expectOneVotePerSlot([ada, ben, copy]);

  // The seat is taken over by the tab that waits for it, without anybody's doing.
  const votes = await ada.trace("counted");
  await ada.page.close();
  await expectRole(copy, "validating");
  expect((await copy.status()).seat).toBe(seat);
  await expectBlocks(copy, 2);
  await expectOneVotePerSlot([ben, copy], votes);
});

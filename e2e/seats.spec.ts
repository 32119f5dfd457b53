/** A seat changes hands by what people press; `npm run chaos` replaces all four validators of a busy table. */
import { expect } from "@playwright/test";
import { type Actor, expectFinal, expectRole, test } from "./actors";

test("who leaves for good gives the seat to somebody who waited, and the chain goes on", async ({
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

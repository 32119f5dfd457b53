/** A table by invitation: its creator admits tabs and processes to seats, and the server seats no other joiner. */
import { expect } from "@playwright/test";
import { expectBlocks, expectGuest, expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { expectValidating, startHeadless } from "@/e2e/helpers/processes";

test("at an invitation-only table, only the peers whose key fingerprints the creator approves become validators", async ({
  network,
  page,
  browser,
  baseURL,
  workspace,
}) => {
  const creator = network.adopt(page);
  await page.goto("/");
  await page.getByRole("checkbox", { name: "By invitation" }).check();
  await page.getByRole("button", { name: "Start a table" }).last().click();
  await expect(page.getByText("1 of 4 seats taken.")).toBeVisible({ timeout: JOIN_MS });
  const { room } = await creator.status();

  const elsewhere = await browser.newContext();
  const [guest, stranger] = [await network.tab(room, "?new", elsewhere), await network.tab(room, "?new", elsewhere)];
  const headless = startHeadless(workspace, baseURL ?? "", room, "rack");
  try {
    await expect(guest.page.getByText("Waiting for its creator to admit you")).toBeVisible({ timeout: JOIN_MS });
    const shown = await guest.page
      .getByRole("region", { name: "Your fingerprint" })
      .getByText(/^(\w{4} ){4}\w{4}$/)
      .textContent();
    await guest.reload();
    await creator.reload();
    const waiting = page.getByRole("region", { name: "Waiting for a seat" });
    await expect(waiting.getByRole("listitem")).toHaveCount(3, { timeout: JOIN_MS });
    await expect(page.getByText("1 of 4 seats taken.")).toBeVisible();
    await expectAccessible(page, "the creator's lobby");

    await waiting.getByRole("button", { name: `, ${shown}` }).click();
    await expect(guest.page.getByText("2 of 4 seats taken.")).toBeVisible();
    await guest.reload();
    await expect(guest.page.getByText("2 of 4 seats taken.")).toBeVisible({ timeout: JOIN_MS });

    const printed = () =>
      headless
        .of("waiting")
        .find(({ what }) => what === "admission")
        ?.detail.split("fingerprint ")[1];
    await expect.poll(printed, { timeout: JOIN_MS }).toBeDefined();
    await waiting.getByRole("button", { name: `Admit rack, ${printed()}` }).click();
    await page.getByRole("button", { name: "Fill with 1 practice validator" }).click();

    for (const tab of [creator, guest]) await expectRole(tab, "validating");
    await expectValidating(headless);
    await expectGuest(stranger);
    await expectBlocks(stranger, 1);
    expect(await page.evaluate(() => window.roundtable?.view().table?.params.dedupWindow)).toBe(2 ** 22);
  } finally {
    await elsewhere.close();
  }
});

/** A round fails, and a friend gets the very moment: in another browser, with nothing but the link. */
import { expect } from "@playwright/test";
import { expectBlocks, expectRole, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { FAILED_ROUND_MS } from "@/e2e/helpers/waits";
import type { RoundtableApi } from "@/lib/validator/session/api";

const OPENS_MS = 30_000;
const WHY = /no (commitment|proposal) from .+/;

test("a user shares a link to a failed round, and the recipient steps through the round's events and sees why it failed", async ({
  network,
  browser,
}) => {
  const ada = await network.tab(await network.room({ seats: 4, preset: "live" }), "?new");
  const { page } = ada;
  await page.getByRole("button", { name: /^Fill with \d practice validators?$/ }).click();
  await expectRole(ada, "validating");
  await expectBlocks(ada, 2);
  await page.evaluate(async () => {
    const { faults } = window.roundtable as RoundtableApi;
    await faults.inject({ type: "pause" }, faults.practiceSeats()[0]);
  });
  await expect(page.getByRole("button", { name: /^Last failed/ })).toBeVisible({ timeout: FAILED_ROUND_MS });
  await page.keyboard.press("m");
  const dialog = page.getByRole("dialog", { name: "Share this moment" });
  await expect(dialog.getByText(/^Opens when round \d+ of block \d+ failed: no /)).toBeVisible();
  const link = await dialog.getByRole("textbox", { name: "Link to this moment" }).inputValue();
  expect(link).toMatch(/\/m\/[0-9a-z]{16}#[0-9a-f]{32}$/);
  await expectAccessible(page, "sharing a moment");
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    dialog.getByRole("button", { name: "Save as a file" }).click(),
  ]);

  const friends = await browser.newContext({ reducedMotion: "reduce" });
  const friend = network.adopt(await friends.newPage()).page;
  await friend.goto(link);
  const main = friend.getByRole("main", { name: "Live" });
  await expect(main.getByText(WHY).first()).toBeVisible({ timeout: OPENS_MS });
  const bar = friend.getByRole("region", { name: "Replay" });
  const event = async () => Number(/event (\d+) of/.exec((await bar.textContent()) ?? "")?.[1]);
  const failedAt = await event();
  await friend.keyboard.press("ArrowRight");
  await expect.poll(event).toBeGreaterThan(failedAt);
  await friend.keyboard.press("[");
  await bar.getByRole("button", { name: "Play from the beginning" }).click();
  await expect.poll(event).toBeLessThan(failedAt);
  await expectAccessible(friend, "a shared moment");

  // Without a server the file leads to the same moment.
  await friend.goto("/replay");
  await friend.getByLabel("Trace file").setInputFiles(await download.path());
  await expect(main.getByText(WHY).first()).toBeVisible({ timeout: OPENS_MS });
  expect(await event()).toBe(failedAt);

  await friend.goto(link.replace(/#.*/, ""));
  await expect(friend.getByRole("heading", { level: 1 })).toHaveText("This link is not complete");
  await friends.close();
});

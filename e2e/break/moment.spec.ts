/** A round fails, and a friend gets the very moment: in another browser, with nothing but the link. */
import { expect } from "@playwright/test";
import { expectBlocks, expectRole, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { bar as barOf } from "@/e2e/helpers/replay";
import { lastFailure, press } from "@/e2e/helpers/visitor";
import { FAILED_ROUND_MS } from "@/e2e/helpers/waits";
import type { RoundtableApi } from "@/lib/validator/session/api";

const OPENS_MS = 30_000;
const OPENS = /^Opens when round (\d+) of block (\d+) failed: (no .+)\.$/;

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
  const [, round, height, why] = OPENS.exec((await dialog.getByText(OPENS).textContent()) ?? "") ?? [];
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
  const card = lastFailure(friend);
  const title = card.getByRole("heading");
  await expect(title).toHaveText(`#${height} round ${round} · ${why}`, { timeout: OPENS_MS });
  await expect(friend.getByLabel(/verified by this tab/i), "a moment has no proofs").toHaveCount(0);
  await friend.getByLabel("Newest blocks").getByRole("button").first().click();
  await expect(friend.getByText(/according to the recording/).first()).toBeVisible();
  await friend.goto(link);
  await friend.reload();
  await expect(title).toBeVisible({ timeout: OPENS_MS });
  const bar = barOf(friend);
  const event = async () => Number(/event (\d+) of/.exec((await bar.textContent()) ?? "")?.[1]);
  const failedAt = await event();
  await press(card, "Next");
  await expect.poll(event).toBeGreaterThan(failedAt);
  await expect(friend).toHaveURL(/step=\d+\.\d+\.end/);
  await friend.reload();
  await expect(card.getByRole("status")).toContainText("voted to give up", { timeout: OPENS_MS });
  await bar.getByRole("button", { name: "Play from the beginning" }).click();
  await expect.poll(event).toBeLessThan(failedAt);
  await expectAccessible(friend, "a shared moment");

  // Without a server the file leads to the same moment.
  await friend.goto("/replay");
  await friend.getByLabel("Trace file").setInputFiles(await download.path());
  await expect(title).toContainText(`${why}`, { timeout: OPENS_MS });
  expect(await event()).toBe(failedAt);

  // The next file gets nothing of this one's position, view or selection.
  await friend.keyboard.press("1");
  await press(friend, /^Events/);
  await expect(friend).toHaveURL(/v=events/);
  await press(bar, "Open another");
  await expect(friend).toHaveURL("/replay");
  await friend.getByLabel("Trace file").setInputFiles("e2e/watch/looks/table.ndjson");
  await expect(friend.getByRole("main", { name: "Live" })).toBeVisible({ timeout: OPENS_MS });
  await expect(friend).toHaveURL(/\/replay\?at=\d+$/);

  await friend.goto(link.replace(/#.*/, ""));
  await expect(friend.getByRole("heading", { level: 1 })).toHaveText("This link is not complete");
  await friends.close();
});

/** What axe finds on the pages as people get them, in both themes: nothing. And that a narrow one is not wider than its window. */

import { expect } from "@playwright/test";
import { type Actor, choose, expectBlocks, expectRole, openView, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { openOneTable } from "@/e2e/helpers/oneTable";

test("the landing page passes the accessibility checks", async ({ page }) => {
  await page.goto("/");
  // The page changes its theme only once its scripts run. A change during the check would mix the two themes' colours.
  await expect(page.getByRole("region", { name: "Four validators at work" }).getByRole("listitem")).toHaveCount(3, {
    timeout: 30_000,
  });
  await expectAccessible(page, "landing");
});

test("the lobby and a running table pass the accessibility checks", async ({ network }) => {
  const room = await network.room({ seats: 2, preset: "live" });
  const ada = await network.tab(room, "?new");
  await expectRole(ada, "waiting");
  await expect(ada.page.getByRole("heading", { level: 1 })).toBeVisible();
  await expectAccessible(ada.page, "lobby");
  const ben: Actor = await network.tab(room, "?new");
  await expectBlocks(ben, 1);
  await expectAccessible(ada.page, "live");
  await ada.page.getByRole("button", { name: /^Seat 0, / }).click();
  await expectAccessible(ada.page, "a validator's details");
});

test.describe("on a table with one validator", () => {
  const table = openOneTable(1, { preset: "live" });

  test("the dialogs pass the accessibility checks", async () => {
    const [{ page }] = (await table.begin()).actors as [Actor];
    for (const [keys, name] of [
      ["s", "Share this table"],
      ["Shift+?", "Shortcuts"],
      ["Control+k", "All actions"],
    ] as const) {
      await page.keyboard.press(keys);
      await expect(page.getByRole("dialog", { name })).toBeVisible();
      await expectAccessible(page, name);
      await page.keyboard.press("Escape");
      await expect(page.getByRole("dialog")).toHaveCount(0);
    }
    await choose(page, "Display");
    await expectAccessible(page, "display");
    await page.keyboard.press("Escape");
  });

  test("closing a dialog restores the focus, even if another dialog opened it", async () => {
    const [{ page }] = (await table.begin()).actors as [Actor];
    const seat = page.getByRole("button", { name: /^Seat 0, / });
    await seat.focus();
    for (const keys of ["s", "Shift+?", "Control+k"]) {
      await page.keyboard.press(keys);
      await expect(page.getByRole("dialog")).toBeVisible();
      await page.keyboard.press("Escape");
      await expect(seat).toBeFocused();
    }
    await page.keyboard.press("Control+k");
    await page.keyboard.type("share this");
    await page.keyboard.press("Enter");
    await expect(page.getByRole("dialog", { name: "Share this table" })).toBeVisible();
    await page.keyboard.press("Escape");
    await expect(seat).toBeFocused();
    // The question before a pause, taken back.
    await page.keyboard.press("o");
    await expect(page.getByRole("button", { name: "Pause (o)" })).toBeFocused();
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await expect(seat).toBeFocused();
    await page.keyboard.press("o");
    await page.keyboard.press("Escape");
    await expect(seat).toBeFocused();
    // What was selected goes on Escape; closed by its own button, which goes with it, it leaves the focus to its place.
    await page.keyboard.press("Enter");
    await expect(page.getByRole("button", { name: "Close the details" })).toBeVisible();
    await page.keyboard.press("Escape");
    await expect(page.getByRole("button", { name: "Close the details" })).toHaveCount(0);
    await expect(seat).toBeFocused();
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Close the details" }).press("Enter");
    await expect(page.getByRole("complementary", { name: "Details" })).toBeFocused();
  });

  test("tooltips open on hover and on focus, one at a time, and close on Escape", async () => {
    const [{ page }] = (await table.begin()).actors as [Actor];
    const tip = page.getByRole("tooltip");
    const share = page.getByRole("button", { name: "Share this table" });
    // The bar moves while the table begins, and a pointer that rests does not follow.
    await expect(async () => {
      await page.mouse.move(0, 0);
      await share.hover();
      await expect(tip).toHaveText("Share (s)", { timeout: 2_000 });
    }).toPass();
    await expect(share).toHaveAccessibleDescription("Share (s)");
    await page.keyboard.press("Escape");
    await expect(tip).toHaveCount(0);
    await expect(share).toHaveAccessibleDescription("");

    await page.getByRole("button", { name: "Freeze the view" }).hover();
    await expect(tip).toHaveText(/^Freeze the view; only the display stops/);
    // Keys go before the pointer that rests.
    await share.focus();
    await page.keyboard.press("Shift+Tab");
    await page.keyboard.press("Tab");
    await expect(share).toBeFocused();
    await expect(tip).toHaveText("Share (s)");
    await expectAccessible(page, "a tooltip");
    await page.keyboard.press("Enter");
    await expect(page.getByRole("dialog", { name: "Share this table" })).toBeVisible();
    await expect(tip).toHaveCount(0);
    await page.keyboard.press("Escape");
    await expect(page.getByRole("dialog")).toHaveCount(0);
  });

  test("on a phone the Live view and the More menu are accessible, and the roster fits the page", async () => {
    const [{ page }] = (await table.begin()).actors as [Actor];
    await page.setViewportSize({ width: 390, height: 844 });
    await expectAccessible(page, "live on a phone");
    await page.getByRole("button", { name: "More" }).click();
    await expectAccessible(page, "more");
    await page.keyboard.press("Escape");
    await openView(page, "Validators");
    await expect(page.getByRole("table", { name: "Roster" })).toBeVisible();
    expect(await page.evaluate(() => document.documentElement.scrollWidth), "the table scrolls, not the page").toBe(
      390,
    );
  });
});

test("when an action removes the focused control, the focus moves to the content that replaces it", async ({
  network,
}) => {
  const { page } = await network.tab(await network.room({ seats: 2, preset: "live" }), "?new");
  const name = page.getByRole("button", { name: "Change your name" });
  for (const key of ["Escape", "Enter"]) {
    await name.press("Enter");
    await page.getByRole("textbox", { name: "Your name" }).press(key);
    await expect(name).toBeFocused();
  }
  await page.getByRole("button", { name: /practice/i }).press("Enter");
  const live = page.getByRole("main", { name: "Live" });
  await expect(live).toBeFocused();
  await page.keyboard.press("Space");
  await page.getByRole("button", { name: "Go live" }).press("Enter");
  await expect(live).toBeFocused();
  await page.keyboard.press("o");
  await page.getByRole("button", { name: "Pause (o)" }).press("Enter");
  await page.getByRole("region", { name: "Notices" }).getByRole("button", { name: "Resume" }).press("Enter");
  await expect(live).toBeFocused();
  // A block has an address of its own, and opens here all the same.
  await page.getByRole("button", { name: /^Block 1,/ }).click();
  await page.getByRole("button", { name: "Close the details" }).click();
  // What leads away is asked about while a transaction is pending.
  await page.getByRole("button", { name: /^Pause ./ }).press("Enter");
  await expect(page.getByRole("button", { name: /^Resume (?!all)/ })).toBeFocused();
  await page.evaluate(() => window.roundtable?.submit("pending"));
  await expect.poll(() => page.evaluate(() => window.roundtable?.view().pool.own)).toBe(1);
  const home = page.getByRole("link", { name: "Roundtable, start page" });
  await home.press("Enter");
  await expect(page.getByRole("dialog", { name: "Leave this page?" })).toContainText("is not final yet");
  await page.getByRole("button", { name: "Stay" }).press("Enter");
  await expect(home).toBeFocused();
  await page.getByRole("button", { name: /^Resume (?!all)/ }).press("Enter");
  await page.getByRole("button", { name: /^You:/ }).press("Enter");
  await page.getByRole("button", { name: "Leave the network" }).press("Enter");
  await page.getByRole("button", { name: "Leave", exact: true }).press("Enter");
  await page.getByRole("button", { name: "Rejoin" }).press("Enter");
  await expect(live).toBeFocused();

  await page.setViewportSize({ width: 390, height: 844 });
  await page.keyboard.press("g");
  await page.keyboard.press("c");
  const chain = page.getByRole("main", { name: "Chain" });
  await chain.getByRole("button", { name: /^#1 / }).press("Enter");
  await expect(chain.getByRole("heading", { name: "Block #1" })).toBeVisible();
  await page.keyboard.press("Tab");
  await expect(chain.getByRole("button", { name: "All blocks" })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(chain.getByRole("heading", { name: "Block #1" })).toBeHidden();
  await page.keyboard.press("Tab");
  await expect(chain.getByRole("button", { name: "Check a proof" })).toBeFocused();

  await page.goto("/");
  await page.getByRole("button", { name: /^Forget / }).press("Enter");
  await page.getByRole("button", { name: "Delete the keys and forget" }).press("Enter");
  await expect(page.getByRole("main")).toBeFocused();
});

test("in the Learn view, the Tab key skips the live description of the current round", async ({ page }) => {
  await page.goto("/sandbox?preset=fast&v=learn");
  const learn = page.getByRole("main", { name: "Learn" });
  await expect(learn.getByText(/^Block \d+: .+ proposer\.$/)).toBeVisible();
  await learn.focus();
  await page.keyboard.press("Tab");
  await expect(learn.getByRole("region", { name: "Learn" })).toBeFocused();
  await page.keyboard.press("Tab");
  await expect(learn.getByRole("region", { name: "Why" }).getByRole("link").first()).toBeFocused();
});

test("in the lobby of a narrow page nothing scrolls sideways", async ({ network }) => {
  const { page } = await network.tab(await network.room({ seats: 4 }), "?new");
  const lobby = page.getByRole("main");
  await expect(lobby.getByRole("list", { name: "Seats" })).toContainText("seat 1 is free");
  for (const width of [390, 320]) {
    await page.setViewportSize({ width, height: 800 });
    await expect.poll(() => lobby.evaluate((it) => it.scrollWidth - it.clientWidth), `${width} px`).toBe(0);
  }
});

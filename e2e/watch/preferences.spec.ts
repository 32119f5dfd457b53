/** What people set for themselves: keys, columns, notifications. It lasts in their browser. */

import { expect } from "@playwright/test";
import { type Actor, choose, JOIN_MS, openView, test } from "@/e2e/helpers/actors";

declare global {
  interface Window {
    /** Titles of the notifications that the page has shown. */
    notified: string[];
  }
}

test("settings for shortcuts, columns and notifications persist across a reload", async ({ network }) => {
  // A browser without a screen shows none, so what the page asks it for is noted.
  await network.context.addInitScript(() => {
    window.notified = [];
    window.Notification = class {
      static readonly permission = "granted";
      static readonly requestPermission = async () => "granted";
      constructor(title: string) {
        window.notified.push(title);
      }
    } as unknown as typeof Notification;
  });
  const [ada] = (await network.open(1, { preset: "live" })) as [Actor];
  const { page } = ada;
  await page.keyboard.press("Shift+?");
  const change = page.getByRole("button", { name: "Change the key of “Share this table”, s" });
  await change.press("Enter");
  await page.keyboard.press("n");
  await expect(page.getByText("n is already used for “Submit a transaction”.")).toBeVisible();
  await page.keyboard.press("x");
  await expect(page.getByRole("button", { name: "Change the key of “Share this table”, x" })).toBeVisible();
  await page.keyboard.press("Escape");
  await choose(page, "Display");
  await page.getByRole("group", { name: "Notifications" }).getByText("On", { exact: true }).click();
  await page.keyboard.press("Escape");
  await openView(page, "Validators");
  await page.getByRole("button", { name: "Columns" }).click();
  await page.getByRole("checkbox", { name: "Release" }).uncheck();

  await ada.reload();
  const table = page.getByRole("table", { name: "Roster" });
  await expect(table.getByRole("columnheader", { name: "Status" })).toBeVisible({ timeout: JOIN_MS });
  await expect(table.getByRole("columnheader", { name: "Release" })).toHaveCount(0);
  await page.keyboard.press("x");
  await expect(page.getByRole("dialog", { name: "Share this table" })).toBeVisible();
  await page.keyboard.press("Escape");
  await openView(page, "Live");
  await page.evaluate(() => Object.defineProperty(document, "visibilityState", { value: "hidden" }));
  await page.getByRole("textbox", { name: "A transaction" }).fill("tell me");
  await page.keyboard.press("Enter");
  await expect
    .poll(() => page.evaluate(() => window.notified))
    .toEqual([expect.stringMatching(/^Final in block \d+$/)]);
});

/** The Rounds grid, by keyboard, on a phone, and in a presentation. */
import { expect } from "@playwright/test";
import { type Actor, expectBlocks, JOIN_MS, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { button, nameOf, press } from "@/e2e/helpers/visitor";

test("the rounds grid marks paused validators and failed rounds, and a click inspects a round", async ({ page }) => {
  await page.setViewportSize({ width: 1_366, height: 768 });
  await page.goto("/sandbox");
  const grid = page.getByRole("region", { name: "Rounds", exact: true });
  await expect(button(grid, "#2 round 0, final")).toBeVisible({ timeout: JOIN_MS });
  await button(grid, /^#/).last().press("End");
  await page.keyboard.press("ArrowUp");
  await page.keyboard.press("Enter");
  await expect(button(grid, /^Resume ./)).toBeFocused();
  await expect(grid.getByRole("rowheader").nth(2)).toContainText(/paused since #\d+/);

  await button(grid, /, failed \(no /)
    .first()
    .click({ timeout: JOIN_MS });
  const held = grid.getByRole("button", { pressed: true });
  await expect(held).toContainText("failed");
  await expect(grid.getByRole("img", { name: /did not arrive/ }).first()).toBeVisible();
  await page.keyboard.press("ArrowRight");
  await expect(page.getByText(/Step 2 of/)).toBeVisible();
  await expect(page.getByRole("status").filter({ hasText: /Step 2 of/ })).toContainText(/Why .+ \(P\d+\)$/);
  await expectAccessible(page, "a held round");

  await button(grid, /voted to give up/)
    .first()
    .press("Enter");
  await expect(page.getByRole("dialog", { name: "What was signed" })).toContainText(
    /voted to give up round \d+ of height \d+/,
  );
  await page.keyboard.press("Escape");
  await expect(button(grid, /voted to give up/).first()).toBeFocused();

  await press(page, "Present");
  await expect(page.getByRole("navigation", { name: "Views" })).toHaveCount(0);
  await expect(held).toBeInViewport();
  await press(page, "Stop presenting");

  await page.setViewportSize({ width: 390, height: 664 });
  await expect(button(page, "Go live")).toBeInViewport();
  await expect(button(page, /^Seat 2,/)).toBeInViewport();
  await expect(held).toBeVisible();
  await press(page, "Go live");
  await expect(held).toHaveCount(0);

  await button(grid, /, final$/)
    .last()
    .click();
  await press(page, /^Verify block/);
  await expect(button(page, "Verify in this tab")).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page.getByText("Valid in this sandbox")).toBeInViewport();
});

test("after a reload, the grid does not date another tab's pause from the reload", async ({ network }) => {
  const [ada, , , dee] = (await network.open(4, { preset: "live" })) as [Actor, Actor, Actor, Actor];
  await dee.pause();
  await expectBlocks(ada, 2);
  const note = ada.page.getByRole("rowheader", { name: await nameOf(dee) }).getByText(/^paused/);
  const { height } = await dee.status();
  // The grid may be drawn before or after the other tabs have announced their validators.
  for (let reloads = 0; reloads < 3; reloads++) {
    await ada.reload();
    await expect(note).toHaveText(new RegExp(`^paused( since #${height})?$`));
  }
});

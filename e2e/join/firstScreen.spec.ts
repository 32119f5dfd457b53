/** The first screen, for somebody who has never seen it: it lives, a round can be broken, and it heals. */
import { expect, type Page, test } from "@playwright/test";
import { expectAccessible } from "@/e2e/helpers/axe";

/** A worker that starts, and a machine that does other things as well. */
const OPENS_MS = 30_000;
/** A round at two fifths of the speed, on a busy machine. */
const ROUND_MS = 60_000;

const table = (page: Page) => page.getByRole("region", { name: "Four validators at work" });
test.describe("the landing page's demo, with animations enabled", () => {
  test.use({ contextOptions: { reducedMotion: "no-preference" } });

  test("pausing a validator by keyboard fails a round with a reason, and the next round finalizes", async ({
    page,
  }) => {
    await page.goto("/");
    await expect(table(page).getByRole("button", { name: "Stop the validators" })).toBeVisible({ timeout: OPENS_MS });
    await table(page).getByRole("button", { name: "Pause a validator" }).press("Enter");
    const story = table(page).getByRole("status");
    await expect(story).toContainText(/The next round decided block \d+/, { timeout: ROUND_MS });
    await expect(story).toContainText(/The previous round failed: seat \d was paused/);
    // A program that waits for a table must not take this one for it.
    expect(await page.evaluate(() => window.roundtable)).toBeUndefined();
  });
});

test("with reduced motion, the landing page's demo stays still until the user starts it", async ({ page }) => {
  await page.goto("/");
  await expect(table(page).getByRole("listitem")).toHaveCount(3, { timeout: OPENS_MS });
  const order = table(page).getByRole("list");
  const still = (await order.textContent()) ?? "";
  await expectAccessible(page, "landing with its table");
  await expect(order).toHaveText(still);
  await table(page).getByRole("button", { name: "Let the validators run" }).click();
  await expect(order).not.toHaveText(still, { timeout: ROUND_MS });
});

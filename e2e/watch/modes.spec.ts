/** The page stays in no mode that its user did not ask for, and keeps its title and its focus. */
import { expect } from "@playwright/test";
import { expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { button, press } from "@/e2e/helpers/visitor";

test("a held view returns to live, the Lab opens on its list, and the title and the focus survive", {
  tag: "@long",
}, async ({ network }) => {
  const ada = await network.tab(await network.room({ seats: 4, preset: "live" }));
  const { page } = ada;
  await press(page, /^Fill with 3/);
  await expectRole(ada, "validating");
  const goLive = button(page, "Go live");
  async function search(text: string): Promise<void> {
    await page.keyboard.press("/");
    await page.getByRole("combobox", { name: "All actions" }).fill(text);
  }

  await press(page, "Fails to propose");
  await expect(goLive).toBeVisible({ timeout: JOIN_MS });
  await page.keyboard.press("Escape");
  await expect(goLive).toBeHidden();
  await page.keyboard.type("gb");
  await expect(page.getByRole("region", { name: "Scenarios" })).toBeVisible();
  await expect(page.getByRole("complementary")).toBeHidden();

  await page.getByRole("main").press("Space");
  await expect(goLive).toBeVisible();
  await search("Go live");
  await page.keyboard.press("Enter");
  await expect(goLive).toBeHidden();

  const run = page.locator("[data-scenario] button").first();
  await run.press("Enter");
  await expect(page.getByRole("main", { name: "Lab" })).toBeFocused();
  await button(page, /^Stop, and heal|^All scenarios/).press("Enter");
  await expect(run).toBeFocused();

  // No new block repairs the title of a paused validator.
  await page.evaluate(() => window.roundtable?.pause());
  await expect(page).toHaveTitle(/^⏸ .+ #\d+ · /);
  await page.goBack();
  await expect(page.getByRole("main", { name: "Live" })).toBeVisible();
  await expect(page).toHaveTitle(/^⏸ .+ #\d+ · /);

  await search("signature threshold");
  const [manual] = await Promise.all([page.context().waitForEvent("page"), page.keyboard.press("Enter")]);
  await expect(manual.getByRole("cell", { name: "signature threshold" })).toBeVisible();
  await manual.close();
});

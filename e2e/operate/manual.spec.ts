/** The manual at /docs. e2e/package follows the same links in the installed package. */
import { expect, test } from "@playwright/test";
import { expectAccessible } from "@/e2e/helpers/axe";
import { expectWholeManual } from "@/e2e/helpers/manualLinks";

test("every link, anchor and image of the manual resolves", async ({ baseURL, request }) => {
  await expectWholeManual(String(baseURL));
  expect((await request.get("/docs/..%2Fpackage.json")).status()).toBe(404);
});

test("a protocol rule's URL scrolls to the rule, and a printout has dark text even in the dark theme", async ({
  page,
}) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await page.goto("/docs/rules/P8");
  const heading = page.getByRole("heading", { name: "P8 Attest" });
  await expect(heading).toBeInViewport();
  await expect(heading).toHaveCSS("color", "rgb(242, 245, 248)");
  await page.emulateMedia({ media: "print" });
  await expect(heading).toHaveCSS("color", "rgb(11, 15, 20)");
  await expect(page.getByRole("navigation")).toHaveCount(0);
});

test("an unknown manual page returns 404, and its skip link bypasses the navigation", async ({ page }) => {
  expect((await page.goto("/docs/sequencer/unknown"))?.status()).toBe(404);
  await expect(page.getByRole("heading", { name: "The manual has no such page" })).toBeVisible();
  for (const key of ["Tab", "Enter", "Tab"]) await page.keyboard.press(key);
  await expect(page.getByRole("link", { name: "all pages" })).toBeFocused();
});

test("a reader searches the manual, copies a command, and turns the page on a phone", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.goto("/");
  const complaints: string[] = [];
  page.on("console", (message) => message.type() === "error" && complaints.push(message.text()));
  page.on("pageerror", (error) => complaints.push(error.message));
  await page.getByRole("link", { name: "Manual", exact: true }).click();
  await page.getByRole("searchbox").fill("installing CHECKOUT");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "Run a server from a checkout" }).click();
  await page.waitForURL(/install#/);
  await expect(page.locator("html")).toHaveAttribute("data-motion");
  await page.getByRole("button", { name: "Copy the code" }).first().click();
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toMatch(/^npm ci\s+npm start$/);
  await expectAccessible(page, "the manual");

  await page.setViewportSize({ width: 390, height: 800 });
  const contents = page.getByRole("navigation", { name: "Contents" });
  for (const name of ["Contents", "Extras"]) await contents.getByText(name, { exact: true }).click();
  await expect(contents.getByRole("link", { name: "Run a devnet" })).toBeVisible();
  await contents.getByRole("link", { name: "How it works" }).click();
  await page.waitForURL(/how-it-works/);
  const sections = page.getByRole("navigation", { name: "On this page" });
  for (const name of ["On this page", "A round"]) await sections.getByText(name, { exact: true }).click();
  await expect(page.getByRole("img", { name: /Committer; Proposer/ })).toBeInViewport({ ratio: 0.99 });
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  expect(complaints).toEqual([]);
});

test("the table's menu opens the manual in another tab", async ({ page, context }) => {
  await page.goto("/sandbox");
  await page.getByRole("button", { name: "Table menu" }).click();
  const [manual] = await Promise.all([
    context.waitForEvent("page"),
    page.getByRole("menuitem", { name: "Manual" }).click(),
  ]);
  await expect(manual).toHaveTitle("The Roundtable manual");
});

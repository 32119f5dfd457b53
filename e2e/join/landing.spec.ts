/** The first thing anybody sees. */
import { expect, test } from "@playwright/test";
import { widthWithLargeText } from "@/e2e/helpers/largeText";
import { FITS_FOUR } from "@/lib/page/state/joining/fourAddress";

test("the landing page loads without console errors or warnings", async ({ page }) => {
  const complaints: string[] = [];
  page.on("console", (message) => {
    if (message.type() === "error" || message.type() === "warning") complaints.push(message.text());
  });
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("requestfailed", (request) => complaints.push(`${request.url()} failed`));

  await page.goto("/");
  await expect(page.getByRole("heading", { level: 1, name: "Roundtable" })).toBeVisible();
  await page.waitForLoadState("load");
  expect(complaints).toEqual([]);
  // What a browser translates React cannot change any more: numbers would stand still.
  await expect(page.locator("html")).toHaveAttribute("translate", "no");
});

test("the landing page fits a phone's width at twice the font size", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto("/");
  await expect(page.getByRole("link", { name: "Use it from a program" })).toBeVisible();
  await expect(page.getByRole("button", { name: "Start a table" }).first()).toBeInViewport();
  expect(await widthWithLargeText(page)).toBeLessThanOrEqual(390);
});

test("Four side by side is in sight in every window that fits four tiles, and hidden in a smaller one", async ({
  page,
}) => {
  await page.goto("/");
  const four = page.getByRole("button", { name: "Four side by side" });
  for (const [width, height, fits] of [
    [1280, 585, true],
    [1168, 576, true],
    [1167, 576, false],
    [1168, 575, false],
  ] as const) {
    await page.setViewportSize({ width, height });
    expect(await page.evaluate((query) => matchMedia(query).matches, FITS_FOUR)).toBe(fits);
    if (fits) await expect(four).toBeInViewport({ ratio: 1 });
    else await expect(four).toBeHidden();
  }
});

test("an invalid option is named beside the start buttons, also when its field is folded away", async ({ page }) => {
  await page.goto("/");
  const fold = page.locator("summary", { hasText: "All parameters" });
  await fold.click();
  await page.getByLabel("Round, ms").fill("soon");
  await fold.click();
  await expect(page.getByRole("button", { name: "Start this table" })).toBeDisabled();
  await expect(page.getByText("Correct “Round, ms”").filter({ visible: true })).toHaveCount(2);
});

test("the landing page links to the sandbox and the replay page", async ({ page }) => {
  await page.goto("/");
  await page.getByRole("link", { name: "Try the sandbox" }).click();
  await expect(page.getByRole("button", { name: "Freeze", exact: true })).toBeVisible();
  await page.goBack();
  await page.getByRole("link", { name: "Replay" }).click();
  await expect(page).toHaveURL("/replay");
  await expect(page.getByRole("heading", { name: "Replay a trace" })).toBeVisible();
});

test("an unknown URL shows the app's own 404 page, which links to the start page", async ({ page }) => {
  const complaints: string[] = [];
  page.on("console", (message) => complaints.push(message.text()));
  for (const address of ["/nothing-here", "/r/hello", "/r/7QK4MZ2X9", "/r/%20"]) {
    await page.goto(address);
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("There is no page at this address");
  }
  // A browser reports the response; the page's own rules on styles have nothing to complain of.
  expect(complaints.filter((text) => !text.includes("404"))).toEqual([]);
  await page.getByRole("link", { name: "To the start page" }).click();
  await expect(page).toHaveURL("/");
});

test("a loosely typed room code redirects to the canonical URL, and keeps the query", async ({ request }) => {
  for (const [heard, address] of [
    ["/r/7qk4-mz2x", "/r/7QK4MZ2X"],
    ["/r/7qk4mz2x?watch", "/r/7QK4MZ2X?watch="],
    ["/r/7QK4MZ2X).", "/r/7QK4MZ2X"],
    ["/r/7qk4mz2x?new&v=chain", "/r/7QK4MZ2X?new=&v=chain"],
  ] as const) {
    const response = await request.get(heard, { maxRedirects: 0 });
    expect(response.status()).toBe(307);
    expect(response.headers().location).toBe(address);
  }
});

test("a pasted URL with a truncated network ID is reported as damaged", async ({ page }) => {
  await page.goto("/");
  await page
    .getByLabel("Join with a code")
    .fill(`Join us: <http://example.org/r/7qk4mz2x#${"ab".repeat(31)}>, at nine`);
  await page.keyboard.press("Enter");
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("This link is damaged");
  await expect(page.getByText("got 62 digits, want 64")).toBeVisible();
  await expect(page).toHaveURL(/\/r\/7QK4MZ2X#/);
});

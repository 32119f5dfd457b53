/** A lecture: the lab on the wall, and the phone in the speaker's hand. */
import { expect, type Page } from "@playwright/test";
import { test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";

const OPENS_MS = 30_000;
const STEP_MS = 60_000;

/** Begins to present a sandbox. @returns the link for the phone */
async function present(page: Page): Promise<string> {
  await page.goto("/sandbox?preset=fast");
  await expect(page.getByRole("button", { name: /^You:/ })).toBeVisible({ timeout: OPENS_MS });
  await page.keyboard.press("Control+k");
  await page.getByRole("option", { name: "Present with a phone" }).click();
  const dialog = page.getByRole("dialog", { name: "Present with your phone" });
  const code = dialog.getByRole("img", { name: /^QR code of / });
  await expect(code).toBeVisible({ timeout: OPENS_MS });
  return (await code.getAttribute("aria-label"))?.replace("QR code of ", "") ?? "";
}

async function expectEnded(phone: Page): Promise<void> {
  await expect(phone.getByRole("heading", { level: 1 })).toHaveText("The presentation has ended");
  await expect(phone.getByText(/choose “Present with a phone” on the presenting screen/)).toBeVisible();
  await expect(phone.getByText("Playing on the screen")).toHaveCount(0);
  await expect(phone.getByRole("button")).toHaveCount(0);
}

test("a presenter's phone mirrors the narration on the screen, and advances the presentation", async ({
  network,
  browser,
}) => {
  const { page } = network.adopt(await network.context.newPage());
  const link = await present(page);

  const phones = await browser.newContext({ viewport: { width: 390, height: 844 }, reducedMotion: "reduce" });
  const phone = network.adopt(await phones.newPage()).page;
  await phone.goto(link);
  await phone.getByRole("button", { name: "Next: Happy path" }).click({ timeout: OPENS_MS });
  await expect(page.getByRole("dialog")).toHaveCount(0);
  const wall = page.getByRole("region", { name: "Happy path" });
  await expect(wall).toBeVisible();
  await expect(phone.getByRole("heading", { level: 1 })).toHaveText("Happy path");
  await expectAccessible(phone, "a presenter's phone");

  const first = await phone.getByText(/A transaction is submitted/).textContent();
  await expect(wall.getByText(first ?? "")).toBeVisible();
  await phone.getByRole("button", { name: "Continue", disabled: false }).click({ timeout: STEP_MS });
  await expect(phone.getByText(/It is final in block \d+/)).toBeVisible({ timeout: STEP_MS });
  await expect(wall.getByText(/It is final in block \d+/)).toBeVisible();
  // A clicker does the same.
  await expect(phone.getByRole("button", { name: "Continue", disabled: false })).toBeVisible({ timeout: STEP_MS });
  await page.keyboard.press("PageDown");
  await expect(phone.getByText(/The next height started immediately/)).toBeVisible({ timeout: STEP_MS });

  await page.getByRole("button", { name: "Stop presenting" }).click();
  await expectEnded(phone);
  await expectAccessible(phone, "the phone after a presentation");
  await phones.close();
});

test("a phone that remote-controls a presentation detects that the presenting tab has closed, even if that tab's last request is lost", {
  tag: "@long",
}, async ({ network, browser }) => {
  const { page } = network.adopt(await network.context.newPage());
  const link = await present(page);
  const phones = await browser.newContext({ viewport: { width: 390, height: 844 }, reducedMotion: "reduce" });
  const phone = network.adopt(await phones.newPage()).page;
  await phone.goto(link);
  const next = phone.getByRole("button", { name: "Next: Happy path" });
  await expect(next).toBeVisible({ timeout: OPENS_MS });
  // On a clock that stands still no step ends.
  await page.getByRole("region", { name: "Sandbox clock" }).getByRole("button", { name: "Freeze" }).click();
  await next.click();
  await expect(phone.getByText("Playing on the screen")).toBeVisible();
  // A busy browser may drop a request that starts in `pagehide`, so the test forces each outcome in turn.
  await page.evaluate(() => dispatchEvent(new PageTransitionEvent("pagehide", { persisted: true })));
  await expectEnded(phone);
  await page.evaluate(() => dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true })));
  await expect(phone.getByText("Playing on the screen")).toBeVisible();
  await page.evaluate(() => Object.assign(window, { fetch: () => new Promise(() => undefined) }));
  await page.goto("about:blank");
  await expect(phone.getByText(/The presenting screen is not responding/)).toBeVisible({ timeout: STEP_MS });
  await expect(phone.getByRole("button")).toHaveCount(0);
  await phones.close();
});

/** The address in an invitation: a tunnel's for its visitors, and the one that a host on loopback has given. */
import { expect, type Page } from "@playwright/test";
import { test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { openTunnel } from "@/lib/network/testing/tunnel";

const OPENS_MS = 60_000;

test.use({ reducedMotion: "reduce" });

const qrCode = (page: Page) => page.getByRole("img", { name: /^QR code of / });

async function startTable(page: Page, origin = ""): Promise<void> {
  await page.goto(`${origin}/`);
  await page.getByRole("button", { name: "Start a table" }).click();
  await expect(qrCode(page)).toBeVisible({ timeout: OPENS_MS });
}

test("a host on localhost enters a tunnel URL for the lobby's QR code, and the URL survives a reload", async ({
  page,
}) => {
  await startTable(page);
  const field = page.getByLabel("The tunnel's address");
  await page.getByRole("button", { name: "Use a tunnel" }).click();
  await field.fill("localhost:3000");
  await field.press("Enter");
  await expect(page.getByText("That address works only on this device.")).toBeVisible();
  await expectAccessible(page, "the field for a tunnel's address");
  await field.fill("Forwarding https://table.example -> http://localhost:3000");
  await field.press("Enter");
  await page.reload();
  await expect(qrCode(page)).toHaveAccessibleName(/https:\/\/table\.example\/r\//, { timeout: OPENS_MS });
  await page.getByRole("button", { name: "Change", exact: true }).click();
  await field.fill("");
  await field.press("Enter");
  await expect(qrCode(page)).not.toHaveAccessibleName(/table\.example/);
});

test("behind a tunnel that rewrites headers and buffers streams, the host sees a guest join", async ({
  page,
  browser,
  baseURL,
}) => {
  const tunnel = await openTunnel(String(baseURL), { holdsBack: true, rewrites: ["host", "origin"] });
  const guest = await browser.newPage();
  try {
    await startTable(page, tunnel.origin);
    const link = (await qrCode(page).getAttribute("aria-label"))?.replace("QR code of ", "") ?? "";
    expect(new URL(link).origin).toBe(tunnel.origin);
    await guest.goto(link);
    await expect(page.getByText("2 of 4 seats taken")).toBeVisible({ timeout: OPENS_MS });
  } finally {
    await guest.close();
    await tunnel.close();
  }
});

import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test as base, expect } from "roundtable/playwright";

const test = base.extend<{ shopUrl: string }>({
  async shopUrl({ roundtable }, use) {
    const [ada] = await roundtable.open(4, { api: true });
    const html = readFileSync(new URL("shop.html", import.meta.url));
    const server = createServer((_, response) => response.setHeader("content-type", "text/html").end(html));
    await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
    const { port } = server.address() as AddressInfo;
    await use(`http://127.0.0.1:${port}/?table=${encodeURIComponent(await ada.link())}`);
    server.close().closeAllConnections();
  },
});

test("a payment survives each edge case, and arrives once", async ({ roundtable, page, shopUrl }) => {
  for (const step of ["commit", "propose", "sign"] as const) {
    await page.goto(shopUrl);
    const failed = await roundtable.failRound(step, {
      during: () => page.getByRole("button", { name: "Pay" }).click(),
    });
    await expect(page.getByText("Paid")).toHaveCount(1, { timeout: 10_000 });
    expect(failed.waiting).toHaveLength(1);
  }
});

test("the same check fails for a shop that retries wrongly, and pays twice", async ({ roundtable, page, shopUrl }) => {
  await page.goto(`${shopUrl}&retry=wrong`);
  await roundtable.failRound("sign", {
    during: () => page.getByRole("button", { name: "Pay" }).click(),
  });
  await expect(page.getByText("Paid").nth(1)).toBeVisible({ timeout: 10_000 });
  // Playwright now requires this test to fail.
  test.fail();
  await expect(page.getByText("Paid")).toHaveCount(1, { timeout: 1_000 });
});

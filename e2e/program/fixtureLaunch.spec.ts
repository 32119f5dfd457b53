/** `test.use` replaces the fixture's launch options, and so turns Local Network Access on again. */
import type { TestInfo } from "@playwright/test";
import { expect, test } from "@/lib/playwright/index";

test.use({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
  launchOptions: [({}, use, { project }) => use(project.use.launchOptions ?? {}), { scope: "worker" }],
});

test.describe
  .serial("with launch options of its own, a failed test", () => {
    let failed: TestInfo;

    test.fail("has a page that Chromium keeps from loopback", async ({ page }, info) => {
      failed = info;
      await page.route("http://shop.example/", (route) => route.fulfill({ contentType: "text/html", body: "Shop" }));
      await page.goto("http://shop.example/");
      await page.evaluate((url) => fetch(url), `http://localhost:${process.env.ROUNDTABLE_E2E_PORT}/api/v1/health`);
    });

    test("names Local Network Access and the flag", () => {
      expect(failed.errors.at(-1)?.message).toMatch(/Local Network Access.*--ip-address-space-overrides/);
    });
  });

/** `npm run chaos`: tests that take minutes, one at a time, because most of them measure time. */
import { defineConfig } from "@playwright/test";
import tabs from "@/playwright.config";

const LONGEST = "**/e2e/chaos/tableLife.spec.ts";

export default defineConfig({
  ...tabs,
  // The longest test goes first, for the step `kills`, which runs several at a time.
  projects: [
    { name: "life", testMatch: LONGEST },
    { name: "chaos", testMatch: "**/e2e/chaos/*.spec.ts", testIgnore: LONGEST },
  ],
  workers: 1,
  fullyParallel: false,
  timeout: 300_000,
});

/** Real tabs in a real Chromium, against the production build on a port of its own. */
import { resolve } from "node:path";
import { defineConfig } from "@playwright/test";
import { launchOptions } from "@/e2e/helpers/launch";
import { bypassProxyForLoopback } from "@/tools/browser/proxy";
import { freePort } from "@/tools/harness/ports";
import { WORKERS } from "@/tools/testing/workers";

bypassProxyForLoopback();

// Every worker process reads this file again and must find the port that the first reading chose.
process.env.ROUNDTABLE_E2E_PORT ??= String(await freePort());
const port = process.env.ROUNDTABLE_E2E_PORT;
// A developer's .env files must not configure the servers of tests.
process.env.ROUNDTABLE_ENV_FILES = "0";
const baseURL = `http://localhost:${port}`;

/** `npm start` builds first when it must. */
const START_TIMEOUT_MS = 240_000;

/** Playwright would resolve a relative path against e2e/chaos, whose configuration extends this one. */
const inRoot = (path: string): string => resolve(import.meta.dirname, path);

export default defineConfig({
  testDir: inRoot("e2e"),
  // `npm run chaos` runs what takes minutes, with a configuration of its own. The package goes first: its tests go on one
  // after the other, and take longest.
  projects: [
    { name: "package", testMatch: "**/e2e/package/*.spec.ts" },
    { name: "story", testMatch: "**/*.story.spec.ts" },
    { name: "tabs", testIgnore: ["**/e2e/package/*.spec.ts", "**/*.story.spec.ts", "**/e2e/chaos/**"] },
  ],
  outputDir: inRoot("test-results"),
  workers: WORKERS.playwright,
  fullyParallel: true,
  // On a busy machine a test may fail once. It is then listed as flaky, and does not hide the results of the others.
  retries: 1,
  forbidOnly: process.env.CI !== undefined,
  // Ends a test that hangs. Most take half a minute, on a busy machine several times as long.
  timeout: 240_000,
  expect: { timeout: 15_000 },
  reporter: [["list"], [inRoot("tools/testing/playwrightRemarks.ts")]],
  // Reduced motion, because all tabs are drawn without a GPU. No recorded traces: they would cost each tab more than its
  // validator does.
  use: { baseURL, launchOptions: await launchOptions(), contextOptions: { reducedMotion: "reduce" } },
  webServer: {
    command: "npm start --silent",
    cwd: import.meta.dirname,
    url: baseURL,
    env: { PORT: port, HOSTNAME: "127.0.0.1", STUN_PORT: "0", GATEWAY_DATA: `.data/tests/${port}` },
    timeout: START_TIMEOUT_MS,
    gracefulShutdown: { signal: "SIGTERM", timeout: 5_000 },
  },
});

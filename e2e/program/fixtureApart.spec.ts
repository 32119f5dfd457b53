/** What a test sets up for its app does not reach the tabs, and the report still shows the tabs. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { devices, type TestInfo } from "@playwright/test";
import { test as base, expect } from "@/lib/playwright/index";

const test = base.extend<{ proxied: string[] }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
  proxied: ({}, use) => use([]),
  /** Like an office's proxy, it cannot reach the tester's loopback. */
  async proxy({ proxied }, use) {
    const server = createServer(({ url = "" }, response) => {
      proxied.push(url);
      response.writeHead(502).end();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    await use({ server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
    server.close().closeAllConnections();
  },
});

const SERVER = `http://localhost:${process.env.ROUNDTABLE_E2E_PORT}`;
test.use({ roundtableServer: SERVER, trace: { mode: "on", snapshots: false, sources: false }, screenshot: "on" });

test.describe
  .serial("beside an app with every kind of setup", () => {
    const { defaultBrowserType: _, ...phone } = devices["Pixel 7"];
    test.use({
      ...phone,
      extraHTTPHeaders: { "x-app": "secret" },
      javaScriptEnabled: false,
      locale: "ar-EG",
      navigationTimeout: 1,
      offline: true,
      storageState: { cookies: [], origins: [{ origin: SERVER, localStorage: [{ name: "app", value: "secret" }] }] },
    });
    let attachments: TestInfo["attachments"];

    test("the tabs finalize, and see none of it", async ({ roundtable, roundtableContext, context, proxied }, info) => {
      attachments = info.attachments;
      const pausedMs = Date.UTC(2100, 0);
      writeFileSync(info.outputPath("app.har"), JSON.stringify({ log: { version: "1.2", entries: [] } }));
      await context.routeFromHAR(info.outputPath("app.har"));
      await context.route("**/api/**", (route) => route.fulfill({ json: {} }));
      await context.addInitScript(() => Reflect.deleteProperty(window, "Worker"));
      await context.clock.install({ time: pausedMs });
      const request = roundtableContext.waitForEvent("request");

      const [ada, ben] = await roundtable.open(2);
      await expect(ben).toFinalize((await ada.submit("pay Ben 5")).id);
      expect(await (await request).allHeaders()).not.toHaveProperty("x-app");
      expect(await ada.page.evaluate(() => Date.now())).toBeLessThan(pausedMs);
      const seen = () => [navigator.language, navigator.maxTouchPoints, innerWidth, localStorage.getItem("app")];
      expect(await ada.page.evaluate(seen)).toEqual(["en-US", 0, 1280, null]);
      expect(proxied.filter((url) => url.startsWith(SERVER))).toEqual([]);
    });

    test("that test's report has a screenshot of each tab, and its trace has the frames of each", () => {
      expect(attachments.filter(({ name }) => name === "screenshot")).toHaveLength(2);
      // A ZIP file does not compress the names of its entries.
      const trace = readFileSync(attachments.find(({ name }) => name === "trace")?.path ?? "", "latin1");
      expect(new Set(trace.match(/page@[0-9a-f]{32}/g)).size).toBe(2);
    });
  });

test("open names the request that keeps a tab from loading", async ({ roundtable, roundtableContext }) => {
  for (const [url, answer, cause] of [
    ["**/r/*", { status: 502, body: "No route" }, /\/r\/\S+ has the status 502/],
    ["**/r/*", { contentType: "text/html", body: "Sign in" }, /a page that is not Roundtable's/],
    ["**/*.js", { status: 403 }, /\.js has the status 403/],
    ["**/*.js", null, /\.js has failed with net::ERR_FAILED/],
  ] as const) {
    await roundtableContext.route(url, (route) => (answer ? route.fulfill(answer) : route.abort()));
    await expect(roundtable.open(1)).rejects.toThrow(cause);
    await roundtableContext.unrouteAll();
  }
});

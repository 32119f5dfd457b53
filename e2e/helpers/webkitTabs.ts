/** Validators in WebKitGTK as actors, so that the matchers and the checks of other tests apply to them. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { expect, type Page } from "@playwright/test";
import { tabOf, untilLoaded, untilTab } from "@/lib/playwright/tab";
import { type Actor, test as base } from "./actors";
import { findWebKit, startWebKit, type WebKitBrowser } from "./webkitBrowser";

export interface WebKitTab extends Actor, Pick<WebKitBrowser, "quit" | "kill" | "screenshot"> {}

/** Starts a browser with one tab. All browsers of a test have the same profile, so only one may run at a time. */
export type OpenWebKit = (url: string, switches?: readonly string[]) => Promise<WebKitTab>;

const MISSING = "WebKitGTK's MiniBrowser or Xvfb is not installed: a validator in WebKit is not tested.";

export const test = base.extend<{ openWebKit: OpenWebKit }>({
  async openWebKit({ workspace, baseURL }, use, testInfo) {
    const executable = findWebKit();
    if (executable === undefined) {
      // The list of tests marks a skipped one without its reason.
      process.stdout.write(`${MISSING}\n`);
      return testInfo.skip(true, MISSING);
    }
    const proxy = await startProxy(Number(new URL(baseURL ?? "").port));
    const throughProxy = `--proxy=socks5://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const browsers: WebKitBrowser[] = [];
    await use(async (url, switches = []) => {
      const profile = join(workspace.folder, "webkit");
      const browser = await startWebKit(executable, { profile, url, switches: [throughProxy, ...switches] });
      browsers.push(browser);
      const page = pageOf(browser);
      await untilLoaded(page);
      return { ...tabOf(page, "webkit"), quit: browser.quit, kill: browser.kill, screenshot: browser.screenshot };
    });
    for (const browser of browsers) await browser.kill();
    proxy.close();
    expect(
      browsers.flatMap(({ mishaps }) => mishaps),
      "errors in WebKit's console",
    ).toEqual([]);
  },
});

/** The part of Playwright's page that an actor uses. */
function pageOf({ evaluate }: WebKitBrowser): Page {
  const page: Page = {
    evaluate,
    isClosed: () => false,
    // WebKit's inspector is not asked for network events.
    on: () => page,
    off: () => page,
    async reload() {
      const before = await evaluate(() => performance.timeOrigin);
      await evaluate(() => void setTimeout(() => location.reload(), 50));
      await untilTab(page, "reloaded", () => evaluate((old) => performance.timeOrigin > old + 1, before));
    },
  } as unknown as Page;
  return page;
}

/**
 * WebKit has no switch that resolves a host name. This SOCKS5 proxy (RFC 1928) connects the browser to the server under test,
 * whatever host the browser names.
 */
async function startProxy(port: number): Promise<Server> {
  const proxy = createServer((browser) => {
    browser.on("error", () => browser.destroy());
    browser.once("data", () => {
      browser.write(NO_AUTHENTICATION);
      browser.once("data", () => {
        const server = connect(port, "127.0.0.1").on("error", () => browser.destroy());
        browser.on("close", () => server.destroy()).write(CONNECTED);
        browser.setNoDelay().pipe(server.setNoDelay()).pipe(browser);
      });
    });
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  return proxy;
}

const NO_AUTHENTICATION = Uint8Array.of(5, 0);
const CONNECTED = Uint8Array.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0);

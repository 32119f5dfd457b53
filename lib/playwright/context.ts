/** The browser context of the tabs. Nothing that a test sets up for its app reaches it. */
import type {
  Browser,
  BrowserContext,
  BrowserContextOptions,
  PlaywrightWorkerOptions,
  TestInfo,
} from "@playwright/test";
import { JOIN_MS } from "./tab";
import { recordVideos } from "./videos";

type ProxySettings = NonNullable<BrowserContextOptions["proxy"]>;

/** These describe the tester's network or the test run, so the tabs get them too. */
type Shared = "proxy" | "ignoreHTTPSErrors" | "recordVideo" | "logger";

/**
 * Playwright Test fills each option that `newContext` does not name from `use`. An option that is named, but undefined,
 * gets the library's default. The type requires every option, also those of a newer Playwright.
 */
const WITHOUT_APP: object = {
  acceptDownloads: undefined,
  baseURL: undefined,
  bypassCSP: undefined,
  clientCertificates: undefined,
  colorScheme: undefined,
  contrast: undefined,
  deviceScaleFactor: undefined,
  extraHTTPHeaders: undefined,
  forcedColors: undefined,
  geolocation: undefined,
  hasTouch: undefined,
  httpCredentials: undefined,
  isMobile: undefined,
  javaScriptEnabled: undefined,
  // The library's default is the machine's language.
  locale: "en-US",
  offline: undefined,
  permissions: undefined,
  recordHar: undefined,
  reducedMotion: undefined,
  screen: undefined,
  serviceWorkers: undefined,
  storageState: undefined,
  strictSelectors: undefined,
  timezoneId: undefined,
  userAgent: undefined,
  viewport: undefined,
} satisfies Record<Exclude<keyof BrowserContextOptions, Shared>, unknown>;

interface Surroundings {
  readonly browser: Browser;
  readonly proxy: ProxySettings | undefined;
  readonly video: PlaywrightWorkerOptions["video"];
  readonly info: TestInfo;
}

/** Playwright itself adds every context to the test's trace and screenshots, but records videos only of its own. */
export async function withTabsContext(
  { browser, proxy, video, info }: Surroundings,
  use: (context: BrowserContext) => Promise<void>,
): Promise<void> {
  const videos = recordVideos(video, info);
  const context = await browser.newContext({
    ...WITHOUT_APP,
    ...videos?.options,
    ...(proxy && { proxy: exceptLoopback(proxy) }),
  });
  context.setDefaultNavigationTimeout(JOIN_MS);
  if (videos) context.on("page", videos.add);
  await use(context);
  await context.close();
  await videos?.attach();
}

/** Playwright sends even loopback requests to a proxy, which cannot reach this machine's loopback. */
const exceptLoopback = (proxy: ProxySettings): ProxySettings => ({
  ...proxy,
  bypass: [proxy.bypass, "localhost", ".localhost", "127.0.0.1", "[::1]"].filter(Boolean).join(),
});

/** The browser context of the tabs. Nothing that a test sets up for its app reaches it. */
import type {
  Browser,
  BrowserContext,
  BrowserContextOptions,
  Page,
  PlaywrightWorkerOptions,
  TestInfo,
  VideoMode,
} from "@playwright/test";
import { JOIN_MS } from "./tab";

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
  // Playwright's error-context.md describes a page of the first context that closes with pages. That must be the app's.
  const isAppOpen = browser.contexts().some((other) => other !== context && other.pages().length > 0);
  if (info.errors.length > 0 && isAppOpen) await Promise.all(context.pages().map((page) => page.close()));
  await context.close();
  await videos?.attach();
}

/** Playwright sends even loopback requests to a proxy, which cannot reach this machine's loopback. */
const exceptLoopback = (proxy: ProxySettings): ProxySettings => ({
  ...proxy,
  bypass: [proxy.bypass, "localhost", ".localhost", "127.0.0.1", "[::1]"].filter(Boolean).join(),
});

// Follows Playwright's option `video` for the tabs. No public call applies that option to a second context.

type Run = Pick<TestInfo, "retry" | "status" | "expectedStatus">;
type Rule = (run: Run) => boolean;

const always: Rule = () => true;
const hasFailed: Rule = ({ status, expectedStatus }) => status !== expectedStatus;
const isRetry: Rule = ({ retry }) => retry > 0;
const isFirstRetry: Rule = ({ retry }) => retry === 1;

const MODES: Readonly<Record<VideoMode | "retry-with-video", { records: Rule; keeps: Rule }>> = {
  off: { records: () => false, keeps: always },
  on: { records: always, keeps: always },
  "on-first-retry": { records: isFirstRetry, keeps: always },
  "retry-with-video": { records: isFirstRetry, keeps: always },
  "on-all-retries": { records: isRetry, keeps: always },
  "retain-on-failure": { records: always, keeps: hasFailed },
  "retain-on-first-failure": { records: (run) => !isRetry(run), keeps: hasFailed },
  "retain-on-failure-and-retries": { records: always, keeps: (run) => hasFailed(run) || isRetry(run) },
};

interface Videos {
  readonly options: BrowserContextOptions;
  add(page: Page): void;
  /** Call this after the context has closed. */
  attach(): Promise<void>;
}

/** Undefined if this run of the test records nothing. */
export function recordVideos(option: PlaywrightWorkerOptions["video"], info: TestInfo): Videos | undefined {
  const { mode, size } = typeof option === "object" ? option : { mode: option, size: undefined };
  // Like Playwright, an unknown mode records nothing.
  const { records, keeps } = MODES[mode] ?? MODES.off;
  if (!records(info)) return undefined;
  const pages: Page[] = [];
  return {
    options: { recordVideo: { dir: info.outputPath(), ...(size && { size }) } },
    add: (page) => void pages.push(page),
    async attach() {
      for (const [at, video] of pages.flatMap((page) => page.video() ?? []).entries()) {
        const path = info.outputPath(`tab-${at + 1}.webm`);
        try {
          if (keeps(info)) {
            await video.saveAs(path);
            info.attachments.push({ name: "video", path, contentType: "video/webm" });
          }
          await video.delete();
        } catch {
          // A page that closes before its first frame has no video.
        }
      }
    },
  };
}

/** How the tests start Chromium: without parts of its window that no page has to do with and every window pays for. */
import { type BrowserLaunch, findBrowser } from "@/tools/browser/browser";

/** Two pages of the browser's own in each window, for the list that drops down from the address bar. */
const ADDRESS_BAR = ["WebUIOmniboxPopup", "WebUIOmniboxAimPopup", "WebUIOmniboxFullPopup"];
/** A process that waits for the next tab. Each test has its own context, and so would start one in vain. */
const SPARE_RENDERER = "SpareRendererForSitePerProcess";
/** What Playwright switches off. Chromium goes by the last list that it is given, which is ours. */
const PLAYWRIGHT = [
  "AvoidUnnecessaryBeforeUnloadCheckSync",
  "DestroyProfileOnBrowserClose",
  "HttpsUpgrades",
  "HttpsFirstBalancedModeAutoEnable",
  "LensOverlay",
  "MediaRouter",
  "PaintHolding",
  "ThirdPartyStoragePartitioning",
  "AvoidCorsURLLoaderRestartOnRedirect",
  "TcpPortRandomizationWin",
  "OptimizationHints",
  "NetworkTimeServiceQuerying",
  "AimEnabled",
  "PreconnectToSearch",
];

/** `ROUNDTABLE_E2E_BROWSER` can name another Chromium, such as its headless shell, which opens a tab with less CPU time. */
export async function launchOptions(other = process.env.ROUNDTABLE_E2E_BROWSER): Promise<BrowserLaunch> {
  const { executablePath: found, args } = await findBrowser();
  const executablePath = other || found;
  return { executablePath, args: [...args, `--disable-features=${[...PLAYWRIGHT, ...ADDRESS_BAR, SPARE_RENDERER]}`] };
}

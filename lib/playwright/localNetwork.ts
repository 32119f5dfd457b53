/**
 * Lets the app's page reach the devnets and the server, which listen on loopback. Chromium's Local Network Access refuses
 * that to a deployed page, and to any page that `route.fulfill` has served.
 */
import type { BrowserContext, LaunchOptions, TestInfo } from "@playwright/test";
import { isLoopback } from "@/lib/base/loopback";

/**
 * With one address space, no request enters a more private one. The permission `local-network-access` is not enough: it
 * does not apply to an `http:` site, and Playwright's grant denies all other permissions, such as the clipboard's.
 */
const ONE_ADDRESS_SPACE = "--ip-address-space-overrides=0.0.0.0/0=public,[::]/0=public";

/** The project's own arguments come last, so that they win. */
export const withLocalNetwork = (options: LaunchOptions, browserName: string): LaunchOptions =>
  browserName === "chromium" ? { ...options, args: [ONE_ADDRESS_SPACE, ...(options.args ?? [])] } : options;

/**
 * Adds an error to a failed test if Chromium has blocked a request to loopback. The page gets only "Failed to fetch",
 * and the cause is in its console.
 */
export async function explainBlockedRequest(
  context: BrowserContext,
  info: TestInfo,
  use: (context: BrowserContext) => Promise<void>,
): Promise<void> {
  let explanation: string | undefined;
  context.on("console", (message) => {
    explanation ??= explanationOf(message.text());
  });
  await use(context);
  if (explanation !== undefined && (info.status === "failed" || info.status === "timedOut"))
    throw new Error(explanation);
}

function explanationOf(message: string): string | undefined {
  const [, url = "", origin, reason = ""] =
    /^Access to .* at '(.+?)' .*from origin '(.+?)' has been blocked by CORS policy: (.*)/.exec(message) ?? [];
  if (!URL.canParse(url) || !isLoopback(new URL(url).hostname)) return undefined;
  const blocked = `Chromium has blocked the app's request from ${origin} to ${url}. ${reason}`;
  if (reason.includes("address space"))
    return `${blocked}\nThe cause is Local Network Access. Add "${ONE_ADDRESS_SPACE}" to the args of your launchOptions.`;
  if (reason.includes("No 'Access-Control-Allow-Origin'"))
    return `${blocked}\nIf that is a devnet or a Roundtable server, add ${origin} to its API_ORIGINS.`;
  return undefined;
}

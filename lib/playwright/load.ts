/** Loads a tab's page, and names the cause at once if the page cannot start. */
import type { Page, Request, Response } from "@playwright/test";

/**
 * Playwright's navigation fails for a network error of the page itself, but not for an error status or a missing script.
 * @param navigate resolves after the page's `load` event, which waits for its scripts
 */
export async function load(page: Page, navigate: () => Promise<Response | null>): Promise<void> {
  const failures: string[] = [];
  function note(request: Request, failure: string): void {
    if (["document", "script"].includes(request.resourceType())) failures.push(`${request.url()} ${failure}`);
  }
  function onResponse(response: Response): void {
    if (response.status() >= 400) note(response.request(), `has the status ${response.status()}`);
  }
  function onFailed(request: Request): void {
    const text = request.failure()?.errorText ?? "";
    // A navigation cancels the requests of the previous page.
    if (!/abort|cancel/i.test(text)) note(request, `has failed with ${text}`);
  }
  page.on("response", onResponse).on("requestfailed", onFailed);
  const response = await navigate().finally(() => page.off("response", onResponse).off("requestfailed", onFailed));
  // The text is gone if the page has already loaded itself again.
  const html = await response?.text().catch(() => undefined);
  if (html?.includes("/_next/") === false) failures.push(`${page.url()} has returned a page that is not Roundtable's`);
  if (failures.length > 0)
    throw new Error(`The tab cannot load: the request for ${failures[0]}. Check the server, and any proxy before it.`);
}

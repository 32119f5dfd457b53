/**
 * Tabs behind the one in sight. A browser without a window has all of its tabs in sight, where each is drawn, which costs
 * as much as its validator. So a page is told that it is behind, as in a browser's window, until a test looks at it.
 */
import type { Page } from "@playwright/test";

/** By which tests look at a page. */
const POLLS = ["getByRole", "getByText", "getByLabel", "locator", "screenshot"] as const;
/** Tells the page that it is in sight. */
const SEEN = "e2e-seen";
/** Tells the page that it is behind again. */
const UNSEEN = "e2e-unseen";

const EVENTS = [SEEN, UNSEEN] as const;

/** The pages that have been told that they are in sight. */
const inSight = new WeakSet<Page>();

/** @param isOpen true for a page that has loaded already, such as one that another page has opened */
export async function keepBehind(page: Page, isOpen = false): Promise<void> {
  await page.addInitScript(goBehind, EVENTS);
  if (isOpen) await page.evaluate(goBehind, EVENTS);
  for (const name of POLLS) {
    const look = page[name].bind(page) as (...args: unknown[]) => unknown;
    Object.assign(page, {
      [name](...args: unknown[]) {
        // What is looked for is asked of the page after this, and found once it is drawn.
        if (!inSight.has(page))
          page
            .evaluate((seen) => dispatchEvent(new Event(seen)), SEEN)
            .then(
              () => inSight.add(page),
              () => undefined,
            );
        return look(...args);
      },
    });
  }
}

/** Puts a page of {@link keepBehind} behind again, until the test next looks at it. */
export async function lookAway(page: Page): Promise<void> {
  await page.evaluate((unseen) => dispatchEvent(new Event(unseen)), UNSEEN);
  inSight.delete(page);
}

/** Runs inside the page. */
function goBehind([seen, unseen]: typeof EVENTS): void {
  let isSeen = sessionStorage.getItem(seen) !== null;
  Object.defineProperty(document, "visibilityState", { get: () => (isSeen ? "visible" : "hidden") });
  Object.defineProperty(document, "hidden", { get: () => !isSeen });
  addEventListener(seen, () => {
    isSeen = true;
    // It stays in sight when it is loaded again.
    sessionStorage.setItem(seen, "");
    document.dispatchEvent(new Event("visibilitychange"));
  });
  addEventListener(unseen, () => {
    isSeen = false;
    sessionStorage.removeItem(seen);
    document.dispatchEvent(new Event("visibilitychange"));
  });
  document.dispatchEvent(new Event("visibilitychange"));
}

/**
 * Keeps the document's title current without rendering the page. The title also protects a hidden validator: Chromium's
 * Memory Saver spares a tab that changes its title in the background.
 */

import type { TabStore } from "@/lib/validator/session/store";
import { tabTitle } from "./tabTitle";
import { pageTimers, type Timers } from "./timers";

/** Each change makes the browser redraw its tab strip. */
const CHANGE_INTERVAL_MS = 1_000;

/** Returns a function that stops, and restores the page's own title. */
export function keepTitle(page: Document, store: TabStore): () => void {
  let original = page.title;
  let written = original;
  const clock = { nowMs: () => performance.now(), after: pageTimers.after };
  const stop = watchTitle(store, clock, (title) => {
    page.title = title;
    // The browser collapses white space.
    written = page.title;
  });
  // Next.js writes the title of its metadata after hydration and after a navigation.
  const observer = new MutationObserver(() => {
    if (page.title === written) return;
    original = page.title || original;
    page.title = written;
  });
  observer.observe(page.head, { childList: true, characterData: true, subtree: true });
  return () => {
    stop();
    observer.disconnect();
    if (page.title === written) page.title = original;
  };
}

/** Calls `write` with the title now, and then with each new title, at most once a second. */
export function watchTitle(
  store: TabStore,
  clock: Timers & { nowMs(): number },
  write: (title: string) => void,
): () => void {
  let last = { title: "", atMs: Number.NEGATIVE_INFINITY };
  let cancel: (() => void) | undefined;

  // A hidden tab's timer may be a minute late, so an update of the store does not wait for a pending timer.
  function update(): void {
    const waitMs = last.atMs + CHANGE_INTERVAL_MS - clock.nowMs();
    if (waitMs > 0) {
      cancel ??= clock.after(waitMs, () => {
        cancel = undefined;
        update();
      });
      return;
    }
    const title = tabTitle(store.getState());
    if (title === last.title) return;
    last = { title, atMs: clock.nowMs() };
    write(title);
  }

  update();
  const unsubscribe = store.subscribe(update);
  return () => {
    unsubscribe();
    cancel?.();
  };
}

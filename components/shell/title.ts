/**
 * Keeps the document's title current without rendering the page. The title also protects a hidden validator: Chromium's
 * Memory Saver spares a tab that changes its title in the background.
 */

import { holdTitle } from "@/lib/page/state/browser/heldTitle";
import { pageTimers, type Timers } from "@/lib/page/state/browser/timers";
import type { TabStore } from "@/lib/validator/session/store";
import { tabTitle } from "./tabTitle";

/** Each change makes the browser redraw its tab strip. */
const CHANGE_INTERVAL_MS = 1_000;
/** For a new height at the Fast pace, where validators need the CPU: a change each second took about 5% of four tabs' CPU time. */
const FAST_INTERVAL_MS = 5_000;

/** Returns a function that stops, and restores the page's own title. */
export function keepTitle(page: Document, store: TabStore): () => void {
  const title = holdTitle(page);
  const stop = watchTitle(store, { nowMs: () => performance.now(), after: pageTimers.after }, title.write);
  return () => {
    stop();
    title.release();
  };
}

/** Calls `write` with the title now, and then with each new title, at most once a second. */
export function watchTitle(
  store: TabStore,
  clock: Timers & { nowMs(): number },
  write: (title: string) => void,
): () => void {
  let last = { title: "", height: 0, atMs: Number.NEGATIVE_INFINITY };
  let cancel: (() => void) | undefined;

  // A hidden tab's timer may be a minute late, so an update of the store does not wait for a pending timer.
  function update(): void {
    const state = store.getState();
    const title = tabTitle(state);
    if (title === last.title) return;
    const { view } = state;
    const isFastHeight = view.table?.params.clearingMs === 0 && tabTitle(state, last.height) === last.title;
    const waitMs = last.atMs + (isFastHeight ? FAST_INTERVAL_MS : CHANGE_INTERVAL_MS) - clock.nowMs();
    if (waitMs > 0) {
      cancel ??= clock.after(Math.min(waitMs, CHANGE_INTERVAL_MS), () => {
        cancel = undefined;
        update();
      });
      return;
    }
    last = { title, height: view.tip.height, atMs: clock.nowMs() };
    write(title);
  }

  update();
  const unsubscribe = store.subscribe(update);
  return () => {
    unsubscribe();
    cancel?.();
  };
}

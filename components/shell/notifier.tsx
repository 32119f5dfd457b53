"use client";
/** Informs a user who is in another tab: by the title, and by notifications of the browser if they are switched on. */

import { useEffect } from "react";
import { usePerspective } from "@/components/navigation/perspective";
import { watchNews } from "@/components/notices/news";
import { holdTitle } from "@/lib/page/state/browser/heldTitle";
import { usePreferences } from "@/lib/page/state/browser/preferences";
import { pageTimers, type Timers } from "@/lib/page/state/browser/timers";
import type { PageState, PageStore } from "@/lib/page/state/pageSession";
import { useTab } from "@/lib/page/state/useTab";
import { isCatchingUp } from "@/lib/trace/phase";
import { seatName } from "@/lib/trace/selectors/rounds";

export function Notifier() {
  const tab = useTab();
  const { store } = (usePerspective()?.own ?? tab).session;
  // A recording has no validator whose progress a title could report.
  const isRecording = tab.replay !== undefined;
  useEffect(() => (isRecording ? undefined : keepTitle(document, store)), [store, isRecording]);
  const isOn = usePreferences(({ notify }) => notify);
  useEffect(() => {
    if (!isOn || typeof Notification === "undefined") return;
    return watchNews(tab, ({ title, text, kind }) => {
      if (document.visibilityState === "visible" || Notification.permission !== "granted") return;
      try {
        const shown = new Notification(title, { body: text, tag: `roundtable-${tab.roomCode}-${kind}` });
        shown.onclick = () => window.focus();
      } catch {
        // Phones show notifications of installed pages only.
      }
    });
  }, [tab, isOn]);
  return null;
}

/** Asks the browser; false if it refuses. */
export async function mayNotify(): Promise<boolean> {
  if (typeof Notification === "undefined") return false;
  return (await Notification.requestPermission()) === "granted";
}

// Keeps the document's title current without rendering the page. The title also protects a hidden validator: Chromium's
// Memory Saver spares a tab that changes its title in the background.

/** Each change makes the browser redraw its tab strip. */
const CHANGE_INTERVAL_MS = 1_000;
/** For a new height at the Fast pace, where validators need the CPU: a change each second took about 5% of four tabs' CPU time. */
const FAST_INTERVAL_MS = 5_000;

/** Returns a function that stops, and restores the page's own title. */
function keepTitle(page: Document, store: PageStore): () => void {
  const title = holdTitle(page);
  const stop = watchTitle(store, { nowMs: () => performance.now(), after: pageTimers.after }, title.write);
  return () => {
    stop();
    title.release();
  };
}

/** Calls `write` with the title now, and then with each new title, at most once a second. */
export function watchTitle(
  store: PageStore,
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

/** A tab strip shows about this many characters, so the name is shortened to leave room for the height. */
const SHOWN_CHARS = 20;

/** The title of a table's tab, such as "⏸ Fair Badger #93 · Friday demo". */
export function tabTitle({ view, left, name, room, roomCode }: PageState, height: number = view.tip.height): string {
  const { table, seat, mode } = view;
  const isOver = left || mode.type === "halted" || mode.type === "stopped";
  const mark = isOver ? "⏹ " : mode.type === "paused" ? "⏸ " : "";
  const isWatching = mode.type === "observing" || (table !== null && seat === null);
  const who = isWatching ? "Watching" : table === null || seat === null ? name : seatName(view, seat);
  if (!left && isCatchingUp(view)) return `Catching up · ${who} · ${table?.name}`;
  const where = table === null ? " · lobby" : ` #${height}`;
  const short = shortened(who, SHOWN_CHARS - mark.length - where.length);
  return `${mark}${short}${where} · ${table?.name ?? room?.name ?? roomCode}`;
}

function shortened(name: string, charsMax: number): string {
  const chars = [...name];
  if (chars.length <= charsMax) return name;
  const kept = chars.slice(0, charsMax - 1).join("");
  return `${kept.trimEnd()}…`;
}

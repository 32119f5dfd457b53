"use client";
/** Informs a user who is in another tab: by the title, and by notifications of the browser if they are switched on. */

import { useEffect } from "react";
import { usePerspective } from "@/components/navigation/perspective";
import { watchNews } from "@/components/notices/news";
import { usePreferences } from "@/lib/page/state/browser/preferences";
import { useTab } from "@/lib/page/state/useTab";
import { keepTitle } from "./title";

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

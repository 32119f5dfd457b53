"use client";
/**
 * The displayed view for data grids, which update only twice a second. A held view is displayed immediately, so that
 * every step through the events is visible.
 */
import { useEffect, useState } from "react";
import { untilRenderMs } from "@/lib/page/selectors/renderInterval";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { useTab } from "@/lib/page/state/useTab";
import type { View } from "@/lib/trace/view";

export function useThrottledView(): View {
  const { displayed } = useTab();
  const [view, setView] = useState(() => displayed.store.getState().view);
  useEffect(() => {
    let cancel: (() => void) | null = null;
    const poll = () => {
      cancel = null;
      setView(displayed.store.getState().view);
    };
    const stop = displayed.store.subscribe(({ held }) => {
      if (held || displayed.racingMs() !== undefined) setView(displayed.store.getState().view);
      else cancel ??= pageTimers.after(untilRenderMs(Date.now()), poll);
    });
    poll();
    return () => {
      stop();
      cancel?.();
    };
  }, [displayed]);
  return view;
}

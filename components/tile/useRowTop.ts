"use client";
/** The table's height as a page knows it: from its own validator, and from the other validators of this browser. */
import { useEffect, useState, useSyncExternalStore } from "react";
import { mayFallBehind, rowTop } from "@/lib/page/selectors/blockRow";
import { untilUpdateMs } from "@/lib/page/selectors/renderInterval";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { useDisplayed, useTab } from "@/lib/page/state/useTab";

export function useRowTop(): number {
  const { browser, session } = useTab();
  const [browserTip, setBrowserTip] = useState(0);
  // The other tabs report their blocks only on request, so a table whose validators keep up pays nothing.
  const isWanted = useDisplayed(({ view, held }) => !held && (mayFallBehind(view) || view.tip.height < browserTip));
  // A hidden tab keeps its last displayed view, and would go on asking.
  const isHidden = useSyncExternalStore(
    onVisibility,
    () => document.hidden,
    () => false,
  );
  useEffect(() => {
    if (!isWanted || isHidden || browser === undefined) return;
    let newest = 0;
    let cancel: (() => void) | undefined;
    const stop = browser.watchTip((height) => {
      newest = height;
      // The other tiles draw that block at this time too.
      cancel ??= pageTimers.after(untilUpdateMs(Date.now()), () => {
        cancel = undefined;
        // A block that the validator has is no gap, even if the page has not drawn it yet.
        if (newest > session.store.getState().view.tip.height) setBrowserTip(newest);
      });
    });
    return () => {
      stop();
      cancel?.();
    };
  }, [isWanted, isHidden, browser, session]);
  const top = useDisplayed(({ view, held }) => rowTop(view, held ? 0 : browserTip));
  // A held round has the last place at every step, also after its block is final.
  return useRoundStepper(({ held }) => (held === null ? undefined : held.height - 1)) ?? top;
}

function onVisibility(run: () => void): () => void {
  document.addEventListener("visibilitychange", run);
  return () => document.removeEventListener("visibilitychange", run);
}

"use client";
/** The sentence about the blocks that this tab has just fetched; null at other times. */
import { useEffect, useState } from "react";
import { caughtUpWords, firstReturn, followReturn, type Return } from "@/lib/page/selectors/caughtUp";
import { useDisplayed, useTab } from "@/lib/page/state/useTab";

export function useCaughtUp(): string | null {
  const { session, replay } = useTab();
  const [fetched, setFetched] = useState<Return["fetched"]>(null);
  useEffect(() => {
    if (replay !== undefined) return;
    // A reopened tab may have caught up before its view was drawn.
    let state = firstReturn(session.store.getState().view);
    setFetched(state.fetched);
    return session.store.subscribe(({ view }) => {
      const before = state;
      state = followReturn(state, view);
      if (state.fetched !== before.fetched) setFetched(state.fetched);
    });
  }, [session, replay]);
  return useDisplayed(({ view, held }) => (held ? null : caughtUpWords(fetched, view)));
}

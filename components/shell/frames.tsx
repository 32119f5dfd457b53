"use client";
/** A frame around the page while it is not live: hatched amber for a paused validator, a blue line for a held view. */
import { useEffect } from "react";
import { useDisplayed, useTabState, useView } from "@/lib/page/state/useTab";

export function Frames() {
  const isPaused = useView(({ mode }) => mode.type === "paused");
  const isHeld = useDisplayed(({ held }) => held);
  const hasLeft = useTabState(({ left }) => left);
  useTitle();
  if (isPaused && !hasLeft) return <div aria-hidden className="paused-frame keep-colors" />;
  return isHeld ? <div aria-hidden className="pointer-events-none fixed inset-0 z-40 border-2 border-frozen" /> : null;
}

/** The title shows whether the validator is paused, also in a hidden tab, so it does not use the displayed view. */
function useTitle(): void {
  const isPaused = useTabState(({ view, left }) => view.mode.type === "paused" && !left);
  const name = useTabState(({ view }) => view.table?.name ?? null);
  const introduced = useTabState(({ room, roomCode }) => room?.name ?? roomCode);
  const seat = useTabState(({ view, left }) => (left ? null : view.seat));
  const who = seat === null ? "" : `seat ${seat} · `;
  useEffect(() => {
    const before = document.title;
    document.title = `${isPaused ? "⏸ " : ""}${who}${name ?? introduced}`;
    return () => {
      document.title = before;
    };
  }, [isPaused, who, name, introduced]);
}

"use client";
/** A frame around the page while it is not live: hatched for a paused validator, a blue line for a held view. */
import { useIsBeside } from "@/lib/page/state/four/useQuarter";
import { useDisplayed, useTabState, useView } from "@/lib/page/state/useTab";

export function Frames() {
  const isPaused = useView(({ mode }) => mode.type === "paused");
  const isHeld = useDisplayed(({ held }) => held);
  const isBeside = useIsBeside();
  const hasLeft = useTabState(({ left }) => left);
  if (isPaused && !hasLeft) return <div aria-hidden className="paused-frame keep-colors" />;
  return isHeld && !isBeside ? (
    <div aria-hidden className="pointer-events-none fixed inset-0 z-40 border-2 border-frozen" />
  ) : null;
}

"use client";
/** The height of a line in a virtualised list, which must be known before rendering. */
import { useSyncExternalStore } from "react";
import { useMedia } from "./useWide";

/** Smallest target for a finger. */
const TOUCH_PX = 44;
/** The default size of a rem. */
const USUAL_REM_PX = 16;

/** @param px height at the default font size; it grows with the font */
export function useRowPx(px: number): number {
  const isTouched = useMedia("(pointer: coarse)");
  const scale = useSyncExternalStore(onScale, currentScale, () => 1);
  return Math.max(isTouched ? TOUCH_PX : 0, Math.round(px * scale));
}

const currentScale = (): number =>
  Number.parseFloat(getComputedStyle(document.documentElement).fontSize) / USUAL_REM_PX || 1;

/** The projector size changes the font while the page is open; the browser's setting does not. */
function onScale(onChange: () => void): () => void {
  const observer = new MutationObserver(onChange);
  observer.observe(document.documentElement, { attributeFilter: ["data-projector"] });
  return () => observer.disconnect();
}

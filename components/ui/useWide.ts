"use client";
/** The window's size, for components that leave parts out. The queries match the variants in app/globals.css. */
import { useCallback, useSyncExternalStore } from "react";
import { usePreferences } from "@/lib/page/state/browser/preferences";
import { useIsBeside } from "@/lib/page/state/four/useQuarter";

const WIDE = "(min-width: 64rem) and (min-height: 35rem)";
const WIDE_FOR_PROJECTOR = "(min-width: 96rem) and (min-height: 35rem)";
const TILE = "(min-width: 36rem) and ((max-height: 34.99rem) or ((max-width: 47.99rem) and (max-height: 52rem)))";

export function useIsTile(): boolean {
  const isBeside = useIsBeside();
  return !useMedia(`not (${TILE})`) || isBeside;
}

/** Whether the page is wide enough for the column of details, which needs more at projector size. */
export const useWide = (): boolean =>
  useMedia(usePreferences(({ projector }) => (projector ? WIDE_FOR_PROJECTOR : WIDE)));

/** Whether a media query matches; true while rendering on the server. */
export function useMedia(query: string): boolean {
  const subscribe = useCallback(
    (onChange: () => void) => {
      const media = window.matchMedia(query);
      media.addEventListener("change", onChange);
      return () => media.removeEventListener("change", onChange);
    },
    [query],
  );
  return useSyncExternalStore(
    subscribe,
    () => window.matchMedia(query).matches,
    () => true,
  );
}

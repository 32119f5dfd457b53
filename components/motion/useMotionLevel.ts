"use client";
/** How much animation to show: the user's preference, else the system's. */
import { useSyncExternalStore } from "react";
import { type MotionLevel, motionLevel, usePreferences } from "@/lib/page/state/browser/preferences";

export const REDUCED_MOTION = "(prefers-reduced-motion: reduce)";

export function useMotionLevel(): MotionLevel {
  const motion = usePreferences((preferences) => preferences.motion);
  const reduces = useSyncExternalStore(
    subscribe,
    () => window.matchMedia(REDUCED_MOTION).matches,
    () => false,
  );
  return motionLevel(motion, reduces);
}

function subscribe(onChange: () => void): () => void {
  const query = window.matchMedia(REDUCED_MOTION);
  query.addEventListener("change", onChange);
  return () => query.removeEventListener("change", onChange);
}

"use client";
/** Says that the screen of a phone stays on for its validator. */
import { Sun } from "lucide-react";
import { useWakeLock } from "@/lib/page/state/browser/wakeLock";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { useMedia } from "./useWide";

export function AwakeBar() {
  const { isSandbox } = useTab();
  const isPhone = useMedia("(pointer: coarse)");
  // The lobby counts too, because a sleeping seat keeps the table from starting.
  const isNeeded = useTabState(
    ({ view, practice, left }) => !left && (practice > 0 || VOTING.includes(view.mode.type)),
  );
  if (!useWakeLock(isPhone && isNeeded && !isSandbox)) return null;
  return (
    <p className="flex items-center justify-center gap-1.5 border-line border-b px-4 py-0.5 text-muted text-xs">
      <Sun aria-hidden className="size-3.5 shrink-0" /> The screen stays on while this tab validates.
    </p>
  );
}

const VOTING: readonly string[] = ["waiting", "listening", "validating", "amnesiac"];

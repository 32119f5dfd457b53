"use client";
/** P14: a table whose pace is meant for people stays out of idle mode while a validator's tab shows its rounds. */
import { useEffect } from "react";
import { useDisplayed, useTab } from "@/lib/page/state/useTab";
import { PRESETS } from "@/lib/protocol/chain/params";
import { currentRound, isIdle } from "@/lib/trace/phase";
import type { View } from "@/lib/trace/view";

/** Fewer than the blocks of a minute, after which idle mode begins. */
const HEIGHTS_APART = 8;

/** The displayed view of a hidden tab stands still, so a table that no tab shows becomes idle. */
export function useKeptPace(): void {
  const { session, isSandbox } = useTab();
  const occasion = useDisplayed(({ view, held }) => (held || isSandbox ? null : wakingOccasion(view)));
  useEffect(() => {
    if (occasion !== null) session.exitIdle();
  }, [occasion, session]);
}

/** A value that changes whenever idle mode must be put off again; null if the table may become idle. */
export function wakingOccasion(view: View): number | "idle" | null {
  const round = currentRound(view);
  const isForPeople = (view.table?.params.clearingMs ?? 0) >= PRESETS.lecture.clearingMs;
  if (!isForPeople || round === undefined || view.mode.type !== "validating") return null;
  return isIdle(view, round) ? "idle" : Math.floor(view.height / HEIGHTS_APART);
}

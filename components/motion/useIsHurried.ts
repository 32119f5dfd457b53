"use client";
/** Whether the page skips the animations of a round: blocks come too quickly for them, or they would slow the validators. */
import { isHurried } from "@/lib/page/selectors/hurry";
import { useTab, useView } from "@/lib/page/state/useTab";

export function useIsHurried(): boolean {
  const { displayed } = useTab();
  return useView((view) => isHurried(view, displayed.isBusy()));
}

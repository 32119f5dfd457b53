"use client";
/** Hooks for the round that the ring shows. All read one state, so that no two parts of a frame show different rounds. */

import { useDisplayed, useTabState } from "@/lib/page/state/useTab";
import { type SeatSummary, seatSummaries } from "@/lib/trace/selectors/seatSummary";
import { type ShownRound, shownRound } from "@/lib/trace/selectors/shownRound";
import type { View } from "@/lib/trace/view";

export const useShown = <T>(selector: (round: ShownRound | undefined, view: View) => T): T =>
  useDisplayed(({ view, lingers }) => selector(shownRound(view, lingers), view));

/** The seats with their parts in that round. */
export function useShownSeats(): readonly SeatSummary[] {
  const presence = useTabState(({ members, online, relayUse }) => ({ members, online, relayUse }));
  return useShown((round, view) => seatSummaries(view, presence, round));
}

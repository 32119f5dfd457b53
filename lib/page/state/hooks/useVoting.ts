"use client";
/** The validators that are voting at the displayed moment. */
import { type Voting, votingOf } from "@/lib/page/selectors/quorum";
import { usePausable, usePausedSeats } from "@/lib/page/state/actions/pauses";
import { useDisplayed, useTabState } from "@/lib/page/state/useTab";

export function useVoting(): Voting {
  const presence = useTabState(({ members, online, returning }) => ({ members, online, returning }));
  const controlled = usePausable();
  const paused = usePausedSeats().map((seat) => ({ seat, isPaused: true }));
  return useDisplayed(({ view, held }) => votingOf({ ...presence, view, controlled: held ? paused : controlled }));
}

"use client";
/** Hooks for the held round. */
import { useLayoutEffect } from "react";
import { create, useStore } from "zustand";
import type { RoundStepperState } from "@/lib/page/state/history/roundStepper";
import { useTab } from "@/lib/page/state/useTab";

export const useRoundStepper = <T>(selector: (state: RoundStepperState) => T): T =>
  useStore(useTab().roundStepper.store, selector);

/** The cards that show a held round. There are two for a moment when the window changes its layout. */
const useCards = create<number>(() => 0);

export function useCountedAsStepping(): void {
  useLayoutEffect(() => {
    useCards.setState((count) => count + 1, true);
    return () => useCards.setState((count) => count - 1, true);
  }, []);
}

/** True while a card shows a held round. Its buttons and keys then replace the other controls of a frozen view. */
export const useIsStepping = (): boolean => useCards((count) => count > 0);

export const isStepping = (): boolean => useCards.getState() > 0;

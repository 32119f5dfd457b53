"use client";
/** Whether the user is stepping through a round. */
import { useStore } from "zustand";
import { useTab } from "@/lib/page/state/useTab";

export const useIsRoundHeld = (): boolean => useStore(useTab().walk.store, ({ held }) => held !== null);

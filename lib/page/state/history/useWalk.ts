"use client";
/** Hooks for the held round. */
import { create, useStore } from "zustand";
import { useTab } from "@/lib/page/state/useTab";
import type { WalkState } from "./walk";

export const useWalk = <T>(selector: (state: WalkState) => T): T => useStore(useTab().walk.store, selector);

/** True while a card shows a held round. Its buttons and keys then replace the other controls of a frozen view. */
export const useIsStepping = create<boolean>(() => false);

"use client";
/** The hooks with which the page "Four side by side" reads its state. */
import { useStore } from "zustand";
import type { Four } from "./four";
import type { FourState } from "./fourState";
import type { HeldTogether } from "./stepper";

/** @param select must return a value that is stable while the state is */
export const useFour = <T>({ store }: Four, select: (state: FourState) => T): T => useStore(store, select);

export const useHeld = <T>({ stepper }: Four, select: (held: HeldTogether | null) => T): T =>
  useStore(stepper.store, select);

export const useIsPaying = ({ samples }: Four): boolean => useStore(samples.store);

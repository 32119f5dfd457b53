"use client";
/** Whether this page is a quarter of "Four side by side" (quarter.ts), and what the page around it shows. */
import { useStore } from "zustand";
import { createStore } from "zustand/vanilla";
import { quarterHost } from "./quarter";

/** `isEnlarged`: this quarter has the whole window. `isLed`: all four are held on a round. */
export const around = createStore(() => ({ isEnlarged: false, isLed: false, isSplit: false }));

/** True beside the other three. The page around them then has the edge cases, the steps, the invitation and the sample payments. */
export const useIsBeside = (): boolean => useStore(around, ({ isEnlarged }) => !isEnlarged && quarterHost() !== null);

/** True while the bar above the quarters steps through a round. */
export const useIsLed = (): boolean => useStore(around, ({ isEnlarged, isLed }) => !isEnlarged && isLed);

/** True while the bar above the quarters says that the table is split. */
export const useIsSplit = (): boolean => useStore(around, ({ isEnlarged, isSplit }) => !isEnlarged && isSplit);

"use client";
/** The actions for an opened file, for the bar above its views. */
import { createContext, useContext } from "react";

export interface ReplayActions {
  readonly setPerspective: (perspective: number) => void;
  /** Leads to another file; null where there is no choice of files. */
  readonly close: (() => void) | null;
  /** Opens another file. */
  readonly open: (file: File) => void;
}

const Context = createContext<ReplayActions | null>(null);

export const ReplayControls = Context.Provider;
export const useReplayActions = (): ReplayActions | null => useContext(Context);

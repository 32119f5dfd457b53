"use client";
/** The chosen theme; "system" until hydration, as on the server. */
import { useTheme } from "next-themes";
import { useContext, useSyncExternalStore } from "react";
import { AskedThemeContext } from "./askedTheme";

export const THEMES = ["system", "light", "dark"] as const;
export type Theme = (typeof THEMES)[number];

export interface ThemeChoice {
  readonly theme: Theme;
  /** The theme after this one. */
  readonly next: Theme;
  readonly setTheme: (theme: Theme) => void;
}

export function useThemeChoice(): ThemeChoice {
  const { theme: kept, setTheme: keep } = useTheme();
  const [asked, dropAsked] = useContext(AskedThemeContext);
  const isMounted = useSyncExternalStore(never, yes, no);
  const theme = THEMES.find((name) => isMounted && name === (asked ?? kept)) ?? "system";
  const next = THEMES[(THEMES.indexOf(theme) + 1) % THEMES.length] ?? "system";
  function setTheme(chosen: Theme): void {
    dropAsked();
    keep(chosen);
  }
  return { theme, next, setTheme };
}

const never = () => () => undefined;
const yes = () => true;
const no = () => false;

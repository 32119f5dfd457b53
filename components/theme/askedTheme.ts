"use client";
/** The theme that `?theme=` asks for. It is not stored, and applies until the user chooses a theme. */
import { createContext, useEffect, useState } from "react";

type Asked = readonly [theme: string | null, drop: () => void];

export const AskedThemeContext = createContext<Asked>([null, () => undefined]);

export function useAskedTheme(): Asked {
  const [asked, setAsked] = useState<string | null>(null);
  useEffect(() => {
    const named = new URLSearchParams(window.location.search).get("theme");
    if (named === "light" || named === "dark") setAsked(named);
  }, []);
  useEffect(() => (asked === null ? undefined : hold(asked)), [asked]);
  return [asked, () => setAsked(null)];
}

/** The `forcedTheme` of next-themes would rewrite its script element, which the page's Trusted Types forbid. */
function hold(theme: string): () => void {
  const root = document.documentElement;
  let usual = theme;
  function apply(): void {
    if (root.dataset.theme === theme) return;
    usual = root.dataset.theme ?? theme;
    root.dataset.theme = theme;
  }
  const changes = new MutationObserver(apply);
  changes.observe(root, { attributeFilter: ["data-theme"] });
  apply();
  return () => {
    changes.disconnect();
    root.dataset.theme = usual;
  };
}

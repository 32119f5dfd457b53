"use client";
/** The providers of the whole page: theme, tooltips, toasts, preferences, and the rules for the focus and for double clicks. */
import { ThemeProvider } from "next-themes";
import { type ReactNode, useEffect } from "react";
import { actOnce } from "@/components/ui/actOnce";
import { keepFocus } from "@/components/ui/keepFocus";
import { Toaster } from "@/components/ui/toaster";
import { TooltipProvider } from "@/components/ui/tooltip";
import { useReloadOffer } from "@/components/ui/updated";
import { loadPreferences, usePreferences } from "@/lib/page/state/browser/preferences";
import { localMemory } from "@/lib/page/state/browser/storages";
import { AskedThemeContext, useAskedTheme } from "./askedTheme";

interface ProvidersProps {
  /** The nonce of the page's content security policy. */
  readonly nonce: string | undefined;
  readonly children: ReactNode;
}

export function Providers({ nonce, children }: ProvidersProps) {
  const asked = useAskedTheme();
  useEffect(keepFocus, []);
  useEffect(() => actOnce(), []);
  useReloadOffer();
  return (
    <ThemeProvider
      attribute="data-theme"
      defaultTheme="system"
      disableTransitionOnChange
      enableColorScheme={false}
      {...(nonce === undefined ? {} : { nonce })}
    >
      <AskedThemeContext value={asked}>
        <TooltipProvider>
          {children}
          <Toaster />
          <PreferencesOnPage />
        </TooltipProvider>
      </AskedThemeContext>
    </ThemeProvider>
  );
}

/** Writes the preferences to the root element, where the style sheet reads them. */
function PreferencesOnPage() {
  const motion = usePreferences((preferences) => preferences.motion);
  const projector = usePreferences((preferences) => preferences.projector);
  useEffect(() => loadPreferences(localMemory()), []);
  useEffect(() => {
    document.documentElement.dataset.motion = motion;
  }, [motion]);
  useEffect(() => {
    document.documentElement.toggleAttribute("data-projector", projector);
  }, [projector]);
  return null;
}

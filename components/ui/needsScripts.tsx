"use client";
/**
 * Disables the controls in it until the page is hydrated. The server's markup is on the screen before the scripts, and
 * React would lose a press or overwrite what was typed meanwhile. Links keep working.
 */
import { type ReactNode, useSyncExternalStore } from "react";

const never = () => () => undefined;

export function NeedsScripts({ children }: { readonly children: ReactNode }) {
  const isHydrated = useSyncExternalStore(
    never,
    () => true,
    () => false,
  );
  return (
    <fieldset role="none" disabled={!isHydrated} className="contents">
      {children}
    </fieldset>
  );
}

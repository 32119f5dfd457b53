"use client";
/**
 * Returns the focus to the element that had it before a dialog opened. Radix returns it to the dialog's trigger, but
 * these dialogs have none, because keys, the palette and addresses open them too.
 */
import { useRef } from "react";
import { isFocusChosen } from "./keepFocus";

/** The element that had the focus before the last dialog. When one dialog replaces another, nothing has the focus. */
let origin: HTMLElement | null = null;

/** Handlers for the content of a dialog. */
export function useFocusReturn() {
  const before = useRef<HTMLElement | null>(null);
  return {
    onOpenAutoFocus(): void {
      const active = document.activeElement instanceof HTMLElement ? document.activeElement : null;
      before.current = isFocusChosen() ? active : (origin ?? active);
      origin = before.current;
    },
    onCloseAutoFocus(event: Event): void {
      event.preventDefault();
      // Another dialog has opened, or the user has moved the focus.
      if (isFocusChosen()) return;
      before.current?.focus();
      origin = null;
    },
  };
}

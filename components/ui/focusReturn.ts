"use client";
import { type RefObject, useLayoutEffect, useRef } from "react";
/**
 * Returns the focus to the element that had it before a dialog opened. Radix returns it to the dialog's trigger, but
 * these dialogs have none, because keys, the palette and addresses open them too.
 */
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

/**
 * A ref for a part that may disappear while it has the focus, such as a notice. The main part of the page then takes
 * the focus.
 */
export const handFocusOn = (part: HTMLElement | null) => () => {
  if (part?.contains(document.activeElement))
    document.querySelector<HTMLElement>("main")?.focus({ preventScroll: true });
};

/**
 * For parts that replace each other, such as the lobby and the table: the new one takes the focus if the old one had
 * it.
 *
 * @param was whether the old one had it, stored by their parent
 */
export function useInheritedFocus<E extends HTMLElement>(was: RefObject<boolean>): RefObject<E | null> {
  const part = useRef<E>(null);
  useLayoutEffect(() => {
    const it = part.current;
    if (was.current) it?.focus({ preventScroll: true });
    was.current = false;
    return () => {
      was.current = it?.contains(document.activeElement) ?? false;
    };
  }, [was]);
  return part;
}

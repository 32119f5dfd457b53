"use client";
/** Makes the buttons in an element one tab stop. Arrow keys, Home and End move between them. */
import { type FocusEvent, type KeyboardEvent, type RefObject, useEffect, useRef } from "react";

/** @param takesSideways false leaves the left and right arrows to the page */
export function useOneTabStop(within: RefObject<HTMLElement | null>, takesSideways: boolean) {
  const last = useRef<Element | null>(null);
  const buttons = () => [...(within.current?.querySelectorAll("button") ?? [])];
  function settle(): void {
    const all = buttons();
    const stop = all.find((it) => it === last.current) ?? all[0];
    for (const button of all) {
      const index = button === stop ? 0 : -1;
      if (button.tabIndex !== index) button.tabIndex = index;
    }
  }
  useEffect(settle);
  return {
    onFocus({ target }: FocusEvent): void {
      // React also reports the focus in a popover, which is outside the element.
      if (within.current?.contains(target)) last.current = target;
      settle();
    },
    onKeyDown(event: KeyboardEvent): void {
      if (event.shiftKey || event.altKey || event.ctrlKey || event.metaKey) return;
      const all = buttons();
      const at = all.indexOf(event.target as HTMLButtonElement);
      if (at < 0) return;
      const sideways = takesSideways && { ArrowLeft: at - 1, ArrowRight: at + 1 };
      const to = { ArrowUp: at - 1, ArrowDown: at + 1, Home: 0, End: all.length - 1, ...sideways }[event.key];
      if (to === undefined) return;
      event.preventDefault();
      all[to]?.focus();
    },
  };
}

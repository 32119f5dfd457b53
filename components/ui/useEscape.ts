"use client";
/** Escape for parts of the page that are no dialogs: the newest of them that is open closes. */
import { useEffect, useRef } from "react";

/** What Escape does, the newest last. */
const open: (() => void)[] = [];

function onKey(event: KeyboardEvent): void {
  // Dialogs, menus and tooltips have taken theirs by now, and a field uses it for what is typed.
  if (event.key !== "Escape" || event.defaultPrevented || isField(event.target)) return;
  open.at(-1)?.();
}

const isField = (target: EventTarget | null): boolean =>
  target instanceof Element &&
  target.matches("input:not([type=range], [type=checkbox], [type=radio]), textarea, select");

/** @param isOpen whether there is something to close */
export function useEscape(isOpen: boolean, close: () => void): void {
  const latest = useRef(close);
  useEffect(() => {
    latest.current = close;
  });
  useEffect(() => {
    if (!isOpen) return;
    const own = () => latest.current();
    if (open.length === 0) window.addEventListener("keydown", onKey);
    open.push(own);
    return () => {
      open.splice(open.indexOf(own), 1);
      if (open.length === 0) window.removeEventListener("keydown", onKey);
    };
  }, [isOpen]);
}

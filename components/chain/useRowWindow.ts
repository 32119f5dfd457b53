"use client";
/** The lines of a long list that are in sight, kept up to date while it is scrolled or changes its size. */
import { type RefObject, useEffect, useState } from "react";
import { type RowWindow, rowWindow, type Scrolled } from "@/components/chain/selectors/rowWindow";

const TOP: Scrolled = { abovePx: 0, sightPx: 0 };

export function useRowWindow(scroller: RefObject<HTMLElement | null>, rows: number, rowPx: number): RowWindow {
  const [scrolled, setScrolled] = useState(TOP);
  useEffect(() => {
    const element = scroller.current;
    if (element === null) return;
    const poll = () => {
      const next = { abovePx: element.scrollTop, sightPx: element.clientHeight };
      setScrolled((last) => (isSame(last, next, rows, rowPx) ? last : next));
    };
    poll();
    element.addEventListener("scroll", poll, { passive: true });
    const observer = new ResizeObserver(poll);
    observer.observe(element);
    return () => {
      element.removeEventListener("scroll", poll);
      observer.disconnect();
    };
  }, [scroller, rows, rowPx]);
  return rowWindow(rows, rowPx, scrolled);
}

/** Scrolling within a line changes nothing, unless the list is drawn less high than it is. */
function isSame(last: Scrolled, next: Scrolled, rows: number, rowPx: number): boolean {
  const [a, b] = [rowWindow(rows, rowPx, last), rowWindow(rows, rowPx, next)];
  return last.sightPx === next.sightPx && a.first === b.first && a.until === b.until && a.topPx === b.topPx;
}

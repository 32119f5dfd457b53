"use client";
/** Whether a part has been scrolled into sight. */
import { type RefObject, useEffect, useState } from "react";

/** A part that only touches the edge counts as intersecting, so a small share of it must show. */
const SHARE_MIN = 0.01;

export function useIsInSight(part: RefObject<HTMLElement | null>, isAsked: boolean): boolean {
  const [isInSight, setInSight] = useState(false);
  useEffect(() => {
    if (!isAsked || part.current === null) return;
    const observer = new IntersectionObserver(
      (entries) => setInSight((entries.at(-1)?.intersectionRatio ?? 0) >= SHARE_MIN),
      { threshold: SHARE_MIN },
    );
    observer.observe(part.current);
    return () => observer.disconnect();
  }, [part, isAsked]);
  return isInSight;
}

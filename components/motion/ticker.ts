"use client";
/**
 * Calls back at every render interval while the page is visible, for components that show elapsed time. They share one
 * timer.
 */
import { useEffect, useRef } from "react";
import { createListeners } from "@/lib/base/listeners";
import { untilRenderMs } from "@/lib/page/selectors/renderInterval";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { pageVisibility } from "@/lib/page/state/browser/visibility";

const listeners = createListeners((mistake) => reportError(mistake));
let callOff: (() => void) | null = null;

/** Calls the function of the newest render at each interval. */
export function useTick(onTick: () => void): void {
  const latest = useRef(onTick);
  useEffect(() => {
    latest.current = onTick;
  });
  useEffect(() => {
    const remove = listeners.add(() => latest.current());
    callOff ??= next();
    return () => {
      remove();
      if (listeners.size > 0) return;
      callOff?.();
      callOff = null;
    };
  }, []);
}

/** A hidden page sets no timer. */
function next(): () => void {
  const { isVisible, onVisible } = pageVisibility(document);
  if (isVisible()) return pageTimers.after(untilRenderMs(Date.now()), tickAll);
  return onVisible(() => {
    callOff?.();
    callOff = next();
  });
}

function tickAll(): void {
  callOff = next();
  if (document.visibilityState !== "visible") return;
  listeners.emit();
}

"use client";
/**
 * Remaining time. The text is written directly into an element of fixed size, so that React does not render
 * and the browser does not lay out anything else. The caller sets the width.
 */
import { useEffect, useRef } from "react";
import { cn } from "@/components/ui/cn";
import { createListeners } from "@/lib/base/listeners";
import { untilRenderMs } from "@/lib/page/selectors/renderInterval";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { pageVisibility } from "@/lib/page/state/browser/visibility";
import { useTab } from "@/lib/page/state/useTab";
import { countdown } from "@/lib/trace/selectors/explain";

export interface CountdownProps {
  /** Milliseconds since the Unix epoch, or on the clock `nowMs`. */
  readonly untilMs: number;
  /** Another clock; default: the displayed time. */
  readonly nowMs?: () => number;
  /** True within a sentence, whose size does not depend on it. */
  readonly isInline?: boolean;
  /** True for whole seconds down to the last one, which takes half as many frames. */
  readonly isCoarse?: boolean;
  readonly className?: string;
}

/** "3.5 s": counts down. It stands still while a view is held. */
export function Countdown({ untilMs, nowMs, isInline = false, isCoarse = false, className }: CountdownProps) {
  const { displayed } = useTab();
  const text = () => (isCoarse ? wholeSeconds : countdown)(untilMs, (nowMs ?? displayed.nowMs)());
  return <Passing text={text} className={cn(isInline ? "whitespace-nowrap" : BOX, className)} />;
}

const wholeSeconds = (untilMs: number, nowMs: number): string =>
  `${Math.max(1, Math.floor((untilMs - nowMs) / 1_000))} s`;

/** Its content does not affect the layout around it. */
const BOX = "inline-block h-[1lh] overflow-hidden whitespace-nowrap align-bottom contain-strict";

interface PassingProps {
  readonly text: () => string;
  readonly className?: string | undefined;
}

function Passing({ text, className }: PassingProps) {
  const element = useRef<HTMLSpanElement>(null);
  useTick(() => {
    const next = text();
    // Changes the existing text node, because a new one would cause a layout of its surroundings.
    const node = element.current?.firstChild;
    if (node instanceof Text && node.data !== next) node.data = next;
  });
  return (
    <span ref={element} className={className} suppressHydrationWarning>
      {text()}
    </span>
  );
}

// Calls back at every render interval while the page is visible, for components that show elapsed time. They share one
// timer.

const listeners = createListeners((mistake) => reportError(mistake));
let callOff: (() => void) | null = null;

/** Calls the function of the newest render at each interval. */
function useTick(onTick: () => void): void {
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

"use client";
/**
 * The layer of the ring that moves: the hand of the clock, the current phase, and messages. It is painted by a worker
 * (components/live/animation), which receives only the scene. Browsers that cannot transfer a canvas show the ring without it.
 */
import { useEffect, useRef } from "react";
import { useMotionLevel } from "@/components/motion/useMotionLevel";
import { useTab } from "@/lib/page/state/useTab";
import { isAtStandstill, isCatchingUp } from "@/lib/trace/phase";
import { openBrush } from "./brush";

export function AnimationCanvas() {
  const place = useRef<HTMLDivElement>(null);
  const { session, displayed } = useTab();
  const motion = useMotionLevel();
  useEffect(() => {
    if (place.current === null) return;
    const brush = openBrush(place.current, displayed, motion);
    if (brush === null) return;
    // The messages that a validator reads after a pause, or while it catches up, are of rounds long past.
    const stopEvents = session.onEvents((events) => {
      const { view } = session.store.getState();
      if (!isCatchingUp(view) && !isAtStandstill(view)) brush.take(events);
    });
    const stops = [stopEvents, displayed.store.subscribe(brush.sendScene)];
    window.addEventListener("focus", brush.sendScene);
    window.addEventListener("blur", brush.sendScene);
    return () => {
      window.removeEventListener("focus", brush.sendScene);
      window.removeEventListener("blur", brush.sendScene);
      for (const stop of stops) stop();
      brush.close();
    };
  }, [session, displayed, motion]);
  return <div ref={place} aria-hidden className="keep-colors pointer-events-none absolute inset-0" />;
}

"use client";
/**
 * The layer of the ring that moves: the hand of the clock, the current phase, and messages. It is painted by a worker
 * (components/live/animation), which receives only the scene. Browsers that cannot transfer a canvas show the ring without it.
 */
import { useEffect, useRef } from "react";
import { departuresOf } from "@/components/live/animation/flights";
import type { Colors, HandMotion, ToPainter } from "@/components/live/animation/scene";
import { sceneOf } from "@/components/live/animation/sceneOf";
import { useMotionLevel } from "@/components/motion/useMotionLevel";
import { RENDER_INTERVAL_MS } from "@/lib/page/selectors/renderInterval";
import { hasGpu } from "@/lib/page/state/browser/gpu";
import type { MotionLevel } from "@/lib/page/state/browser/preferences";
import type { DisplayedView } from "@/lib/page/state/display/displayedView";
import { useTab } from "@/lib/page/state/useTab";
import { isAtStandstill, isCatchingUp } from "@/lib/trace/phase";
import type { TraceEvent } from "@/lib/trace/trace";
import { handOver } from "./ringThread";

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

// The page's side of the worker that paints the ring: canvas, size, colours and scene.

interface RingBrush {
  /** Passes on new events, whose messages are drawn. */
  take(events: readonly TraceEvent[]): void;
  /** Must be called when the displayed view or the speed of time may have changed. */
  sendScene(): void;
  close(): void;
}

/** @returns null if the browser cannot transfer a canvas to a worker */
function openBrush(place: HTMLElement, displayed: DisplayedView, wanted: MotionLevel): RingBrush | null {
  // A canvas can be transferred only once.
  const canvas = document.createElement("canvas");
  if (canvas.transferControlToOffscreen === undefined) return null;
  canvas.className = "size-full";
  place.append(canvas);
  const port = handOver(canvas);
  // Tiles share one machine, and their rings are too small for the eye to follow a message.
  const isTiled = place.closest("[data-tiled]") !== null;
  const motion = wanted === "full" && isTiled ? "reduced" : wanted;
  const isCostly = wanted === "full" && !hasGpu();
  document.documentElement.toggleAttribute("data-no-gpu", isCostly);
  const isRacing = (): boolean => displayed.racingMs() !== undefined;
  const emit = (message: ToPainter) => port.postMessage(message);
  let wasBlank = false;

  function sendScene(): void {
    const { view, lingers } = displayed.store.getState();
    const time = { displayedMs: displayed.nowMs(), wallMs: Date.now(), pace: displayed.pace() };
    const scene = sceneOf(view, time, handMotion(motion, isTiled), displayed.isBusy());
    // The clock of a finished round has no hand. At a racing table, the displayed round has finished before the next frame.
    const isOver = lingers || isRacing();
    const round = isOver ? null : scene.round;
    // Painting an empty canvas again would cost a frame.
    const isBlank = round === null && motion !== "full";
    if (!(isBlank && wasBlank)) emit({ type: "scene", scene: { ...scene, round, isCostly } });
    wasBlank = isBlank;
  }

  // The observer reports the size after layout; reading it earlier would force a layout.
  let isStyled = false;
  const resizing = new ResizeObserver(() => {
    emit({ type: "size", pixels: Math.round(place.clientWidth * Math.min(PIXELS_MAX, window.devicePixelRatio)) });
    if (!isStyled) emit({ type: "colors", colors: readColors(place) });
    isStyled = true;
  });
  resizing.observe(place);
  // A change of the theme changes the colours.
  const restyling = new MutationObserver(() => emit({ type: "colors", colors: readColors(place) }));
  restyling.observe(document.documentElement, { attributes: true, attributeFilter: ["data-theme"] });
  sendScene();

  return {
    take(events) {
      if (displayed.store.getState().held || document.visibilityState === "hidden") return;
      // In a sandbox the clock may stand still, so each event updates the scene.
      if (displayed.pace() !== 1) sendScene();
      if (motion !== "full" || (isRacing() && (isCostly || displayed.isBusy()))) return;
      const departures = departuresOf(events);
      if (departures.length > 0) emit({ type: "departures", departures });
    },
    sendScene,
    close() {
      resizing.disconnect();
      restyling.disconnect();
      emit({ type: "close" });
      canvas.remove();
    },
  };
}

/** Device pixels per CSS pixel; more would not be visible. */
const PIXELS_MAX = 2;

/** A tile's countdown changes once a second too. */
const TILE_STEP_MS = 1_000;

/** In a window without focus the hand moves in steps too, to save frames. */
function handMotion(motion: MotionLevel, isTiled: boolean): HandMotion {
  if (motion === "off") return { type: "stands" };
  if (isTiled) return { type: "steps", everyMs: TILE_STEP_MS };
  return motion === "reduced" || !document.hasFocus()
    ? { type: "steps", everyMs: RENDER_INTERVAL_MS }
    : { type: "glides" };
}

function readColors(place: HTMLElement): Colors {
  const style = getComputedStyle(place);
  const token = (name: string) => style.getPropertyValue(`--${name}`);
  const [wait, commit, propose, attest] = [token("wait"), token("commit"), token("propose"), token("attest")];
  return { clearing: wait, wait, commit, propose, attest, fail: token("fail"), ink: token("ink") };
}

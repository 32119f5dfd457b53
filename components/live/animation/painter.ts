/**
 * Paints what moves on the ring: the hand of the clock and messages. A frame is drawn only when something has moved by
 * a pixel.
 */

import { CLOCK_RADIUS, RING_UNITS } from "@/components/live/ringPlan";
import { createFlights } from "./flights";
import { type Colors, displayedMs, handPauseMs, type Scene, type ToPainter } from "./scene";
import { type Brush, paintFlight, paintHand } from "./shapes";

export interface Painter {
  /** Nothing is painted before size, colours and a scene are known. */
  take(message: ToPainter): void;
}

export interface Surface {
  width: number;
  height: number;
  getContext(kind: "2d"): Brush | null;
}

export interface PainterClock extends FrameClock {
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Milliseconds since the Unix epoch. */
  wallMs(): number;
}

/**
 * Browsers paint before anything else, so each picture takes time from the validators. While the page is short of time a
 * message is seen twice on its way, and five times where so many are on their way that the eye follows none.
 */
const BUSY_PAUSE_MS = 200;
const CROWDED_PAUSE_MS = 80;
const CROWD = 16;
/** Without a GPU, every frame of the canvas is composed by the CPU. */
const COSTLY_PAUSE_MS = 125;

export function createPainter(surface: Surface, clock: PainterClock): Painter {
  const brush = surface.getContext("2d");
  const flights = createFlights();
  const frames = createFrames(clock, draw);
  let colors: Colors | null = null;
  let scene: Scene | null = null;
  let pixels = 0;
  let isClosed = false;

  function draw(): void {
    if (isClosed || brush === null || colors === null || scene === null || pixels === 0) return;
    const scale = pixels / RING_UNITS;
    const nowMs = clock.nowMs();
    brush.setTransform(scale, 0, 0, scale, 0, 0);
    brush.clearRect(0, 0, RING_UNITS, RING_UNITS);
    paintHand(brush, scene, displayedMs(scene, clock.wallMs()), colors);
    const flying = flights.current(nowMs);
    for (const flight of flying) paintFlight(brush, flight, scene.seats, nowMs, colors);
    const leastMs = leastPauseMs(scene, flying.length);
    if (flying.length > 0) return frames.follow(leastMs);
    const handMs = handPauseMs(scene, clock.wallMs(), 2 * Math.PI * CLOCK_RADIUS * scale);
    frames.later(handMs === null ? null : Math.max(leastMs, handMs));
  }

  return {
    take(message) {
      switch (message.type) {
        case "size":
          pixels = message.pixels;
          // Setting the size clears a canvas, even if the size is the same.
          if (surface.width !== pixels || surface.height !== pixels) {
            surface.width = pixels;
            surface.height = pixels;
          }
          break;
        case "colors":
          colors = message.colors;
          break;
        case "scene":
          scene = message.scene;
          // A held moment has no moving messages.
          if (scene.time.pace === 0) flights.clear();
          break;
        case "departures":
          flights.take(message.departures, clock.nowMs());
          break;
        case "close":
          isClosed = true;
          return frames.later(null);
      }
      frames.request();
    },
  };
}

function leastPauseMs({ isBusy, isCostly }: Scene, flights: number): number {
  if (isBusy) return BUSY_PAUSE_MS;
  if (isCostly) return COSTLY_PAUSE_MS;
  return flights > CROWD ? CROWDED_PAUSE_MS : 0;
}

/** The clocks and timers of the painter's thread, replaced in tests. */
interface FrameClock {
  /** Runs before the next frame; a hidden page has no frames. */
  onFrame(run: () => void): void;
  /** Returns how to cancel it. */
  after(delayMs: number, run: () => void): () => void;
}

interface Frames {
  /** Paints in the next frame, or when the pause is over. */
  request(): void;
  /** The same after this pause, which no request cuts short. */
  follow(pauseMs: number): void;
  /** Paints after this delay; null: not before the next request. */
  later(delayMs: number | null): void;
}

/** When the ring is painted: in the next frame, or after a pause. */
function createFrames(clock: FrameClock, paint: () => void): Frames {
  let isRequested = false;
  let isPausing = false;
  let cancelTimer: (() => void) | null = null;

  function request(): void {
    if (isRequested || isPausing) return;
    isRequested = true;
    clock.onFrame(() => {
      isRequested = false;
      paint();
    });
  }

  function later(delayMs: number | null): void {
    cancelTimer?.();
    cancelTimer = null;
    isPausing = false;
    if (delayMs !== null)
      cancelTimer = clock.after(delayMs, () => {
        isPausing = false;
        request();
      });
  }

  return {
    request,
    later,
    follow(pauseMs) {
      if (pauseMs === 0) return request();
      later(pauseMs);
      isPausing = true;
    },
  };
}

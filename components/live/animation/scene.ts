/** The messages from the page to the thread that paints the ring, and what that thread computes from them. */
import type { Arc, ArcKind } from "./clockFace";
import type { Departure } from "./flights";

/** The first message. It transfers the canvas, and the port for all later messages. */
export interface Canvas {
  readonly canvas: OffscreenCanvas;
  readonly port: MessagePort;
}

export type ToPainter =
  /** Side of the square, device pixels. */
  | { readonly type: "size"; readonly pixels: number }
  | { readonly type: "colors"; readonly colors: Colors }
  | { readonly type: "scene"; readonly scene: Scene }
  /** Messages that leave now. */
  | { readonly type: "departures"; readonly departures: readonly Departure[] }
  /** The last one. */
  | { readonly type: "close" };

/** CSS colours. */
export type Colors = Readonly<Record<ArcKind | "fail" | "wait" | "ink", string>>;

export interface Scene {
  readonly seats: number;
  /** Null if there is no clock. Times are milliseconds since the Unix epoch, on the view's clock. */
  readonly round: {
    readonly enteredAt: number;
    readonly deadlineMs: number;
    readonly arcs: readonly Arc[];
  } | null;
  readonly time: SceneTime;
  readonly hand: HandMotion;
  /** The page is short of time. */
  readonly isBusy: boolean;
  /** No GPU draws the page. */
  readonly isCostly?: boolean;
}

/**
 * The view's clock: it showed `displayedMs` when the wall clock showed `wallMs`, and runs `pace` times as fast; 0:
 * stopped.
 */
export interface SceneTime {
  readonly displayedMs: number;
  readonly wallMs: number;
  readonly pace: number;
}

/** Moves smoothly, steps at multiples of so many milliseconds, or stands still. */
export type HandMotion =
  | { readonly type: "glides" }
  | { readonly type: "steps"; readonly everyMs: number }
  | { readonly type: "stands" };

/** The time on the view's clock. @param wallMs of the wall clock, milliseconds since the Unix epoch */
export const displayedMs = ({ time }: Scene, wallMs: number): number =>
  time.displayedMs + (wallMs - time.wallMs) * time.pace;

/** Shortest time between two frames that only move the hand, because each costs a whole frame of the page. */
const GLIDE_MS = 60;

/** In a round that lasts this long the hand steps once a second. */
const SLOW_ROUND_MS = 30_000;
const SLOW_STEP_MS = 1_000;

/**
 * Milliseconds until the hand has moved; null if it stands still: no round, a held view, a paused validator, or after
 * the deadline.
 *
 * @param circumference of the circle of its tip, device pixels
 */
export function handPauseMs(scene: Scene, wallMs: number, circumference: number): number | null {
  const { round, time, hand } = scene;
  if (round === null || time.pace === 0 || hand.type === "stands") return null;
  if (displayedMs(scene, wallMs) >= round.enteredAt + round.deadlineMs) return null;
  const roundMs = round.deadlineMs / time.pace;
  if (roundMs >= SLOW_ROUND_MS) return SLOW_STEP_MS - (wallMs % SLOW_STEP_MS);
  if (hand.type === "steps") return hand.everyMs - (wallMs % hand.everyMs);
  return Math.max(GLIDE_MS, roundMs / circumference);
}

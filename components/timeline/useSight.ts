"use client";
/** The visible part of the timeline. It follows the displayed moment, live or held, until somebody pans. */
import { useState } from "react";
import type { Timeline } from "@/components/timeline/selectors/timeline";
import {
  type Anchor,
  anchorAt,
  around,
  bounded,
  edgeOf,
  latest,
  momentAt,
  type Scale,
  type Span,
  spanStart,
  whereIs,
} from "@/components/timeline/selectors/timelinePlan";

export interface Sight {
  readonly scale: Scale;
  readonly span: Span;
  readonly isFollowing: boolean;
  setScale(scale: Scale): void;
  /** Moves by a fraction of the visible part. */
  pan(by: number): void;
  /** Changes the visible length by this factor, around its middle. */
  zoom(factor: number): void;
  follow(): void;
  /** Centres that position. */
  show(at: number): void;
}

/** The width of the lanes in pixels, read once, so that resizing the window does not change the visible part. */
const roomPx = (): number => Math.min(window.innerWidth, MAIN_MAX_PX) - NAMES_PX;
const NAMES_PX = 96;
/** The width of the view on a common screen. */
const MAIN_MAX_PX = 960;

/** @param heldMs time of the held view; undefined while it is live */
export function useSight(timeline: Timeline, heldMs: number | undefined): Sight {
  const [scale, setScale] = useState<Scale>("order");
  const [length, setLength] = useState(() => spanStart(scale, roomPx()));
  const [anchor, setAnchor] = useState<Anchor | null>(null);
  const span = bounded(spanOf(), timeline, scale);

  function spanOf(): Span {
    if (anchor !== null) return { from: edgeOf(anchor, timeline), length };
    return heldMs === undefined ? latest(timeline, scale, length) : around(heldMs, timeline, scale, length);
  }

  function move(next: Span, to: Scale = scale): void {
    const moved = bounded(next, timeline, to);
    setAnchor(anchorAt(moved.from, timeline, to));
    setLength(moved.length);
  }

  return {
    scale,
    span,
    isFollowing: anchor === null,
    setScale(to) {
      if (to === scale) return;
      const start = spanStart(to, roomPx());
      const middle = whereIs(momentAt(span.from + span.length / 2, timeline, scale), timeline, to);
      setScale(to);
      if (anchor === null) setLength(start);
      else move({ from: middle - start / 2, length: start }, to);
    },
    pan: (by) => move({ from: span.from + by * span.length, length: span.length }),
    zoom(factor) {
      const next = span.length * factor;
      if (anchor === null) setLength(bounded({ from: span.from, length: next }, timeline, scale).length);
      else move({ from: span.from + (span.length - next) / 2, length: next });
    },
    follow: () => setAnchor(null),
    show: (at) => move({ from: at - span.length / 2, length: span.length }),
  };
}

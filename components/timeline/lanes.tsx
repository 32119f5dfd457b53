"use client";
/** The lanes of the validators: columns of rounds, intervals without a validator, marks, and arrows. */
import { type MouseEvent, type PointerEvent, useRef } from "react";
import { chooseMarks } from "@/components/timeline/selectors/markChoice";
import type { Timeline } from "@/components/timeline/selectors/timeline";
import { bordersIn, columnAt, placeOf } from "@/components/timeline/selectors/timelinePlan";
import { Arrows } from "./arrows";
import { Columns } from "./columns";
import { LaneNames } from "./laneNames";
import { Marks } from "./marks";
import { Stretches } from "./stretches";
import type { Sight } from "./useSight";

/** Marks drawn at once; if there are more, some are left out, and a text says so. */
const MARKS_MAX = 500;

export interface LanesProps {
  readonly timeline: Timeline;
  readonly sight: Sight;
  /** The seats from top to bottom. */
  readonly seats: readonly number[];
  /** The time of the held view; undefined while it is live. */
  readonly heldMs: number | undefined;
}

export function Lanes({ timeline, sight, seats, heldMs }: LanesProps) {
  const drag = useDrag(sight);
  const at = (ms: number, column: number): number => placeOf(ms, column, timeline, sight.scale, sight.span);
  const isIn = (place: number): boolean => place >= -0.02 && place <= 1.02;
  const all = timeline.marks.filter((mark) => isIn(at(mark.at, mark.column)));
  const { marks, missing } = chooseMarks(all, MARKS_MAX);
  return (
    <div className="flex min-h-64 flex-1 overflow-y-auto">
      <LaneNames seats={seats} />
      <div className="relative min-w-0 flex-1 touch-pan-y overflow-hidden" {...drag}>
        <Columns
          timeline={timeline}
          at={(ms, column) => placeOf(ms, column, timeline, bordersIn(sight.scale), sight.span)}
        />
        <div className="relative mt-12 h-[calc(100%-3rem)] min-h-40">
          <div aria-hidden className="pointer-events-none absolute inset-0 flex flex-col">
            {seats.map((seat) => (
              <span key={seat} className="flex-1 border-line border-t" />
            ))}
          </div>
          <Stretches timeline={timeline} seats={seats} at={at} />
          {heldMs !== undefined && <Cursor place={at(heldMs, Math.max(0, columnAt(timeline, heldMs)))} />}
          <Arrows timeline={timeline} seats={seats} at={at} />
          <Marks marks={marks} seats={seats} placeOf={(mark) => at(mark.at, mark.column)} />
        </div>
        {missing !== null && (
          <p className="absolute right-2 bottom-2 rounded-md bg-raised px-2 py-1 text-muted text-xs">
            {`Not drawn: ${missing}. Zoom in to see them.`}
          </p>
        )}
      </div>
    </div>
  );
}

/** A line at the held moment. */
const Cursor = ({ place }: { readonly place: number }) =>
  place < 0 || place > 1 ? null : (
    <span aria-hidden className="absolute inset-y-0 w-px bg-frozen" style={{ left: `${place * 100}%` }} />
  );

/** Movement in pixels that still counts as a click. */
const PRESS_PX = 6;

/** Dragging pans, also when it starts on a button. */
function useDrag(sight: Sight) {
  const last = useRef<number | null>(null);
  const way = useRef(0);
  const end = () => {
    last.current = null;
  };
  return {
    onPointerDown(event: PointerEvent) {
      way.current = 0;
      if (event.button === 0) last.current = event.clientX;
    },
    onPointerMove(event: PointerEvent<HTMLElement>) {
      if (last.current === null) return;
      way.current += Math.abs(event.clientX - last.current);
      if (way.current < PRESS_PX) return;
      const by = (last.current - event.clientX) / event.currentTarget.clientWidth;
      last.current = event.clientX;
      if (by !== 0) sight.pan(by);
    },
    onPointerUp: end,
    onPointerLeave: end,
    onClickCapture(event: MouseEvent<HTMLElement>) {
      if (way.current < PRESS_PX || event.detail === 0) return aim(event);
      event.stopPropagation();
    },
  };
}

/**
 * Handles clicks on the container of the targets, in the capture phase. Targets are large and may overlap, so a click
 * activates the one whose centre is nearest. Targets of one kind have the same `data-target`.
 */
function aim(event: MouseEvent<HTMLElement>): void {
  const hit = event.target instanceof Element ? event.target.closest<HTMLElement>("[data-target]") : null;
  // Clicks by keyboard, and those that this function sends, have no position.
  if (hit === null || event.detail === 0) return;
  const all = event.currentTarget.querySelectorAll<HTMLElement>(`[data-target="${hit.dataset.target}"]`);
  const farness = (element: HTMLElement): number => {
    const { left, top, width, height } = element.getBoundingClientRect();
    return Math.hypot(left + width / 2 - event.clientX, top + height / 2 - event.clientY);
  };
  const nearest = [...all].reduce((best, each) => (farness(each) < farness(best) ? each : best), hit);
  if (nearest === hit) return;
  event.stopPropagation();
  nearest.click();
}

"use client";
/** The lanes of the validators: columns of rounds, intervals without a validator, marks, and arrows. */
import { type MouseEvent, type PointerEvent, useRef } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import { chooseMarks } from "@/components/timeline/selectors/markChoice";
import type { Column, Stretch, Timeline } from "@/components/timeline/selectors/timeline";
import { bordersIn, columnAt, placeOf } from "@/components/timeline/selectors/timelinePlan";
import { cn } from "@/components/ui/cn";
import { useTab, useView } from "@/lib/page/state/useTab";
import type { History } from "@/lib/trace/history";
import { movedSeat } from "@/lib/trace/seating";
import { seatName } from "@/lib/trace/selectors/rounds";
import type { TraceEvent } from "@/lib/trace/trace";
import { Marks } from "./marks";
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

/** The names of the lanes. */
function LaneNames({ seats }: { readonly seats: readonly number[] }) {
  const [selection, select] = useSelection();
  const self = useView((view) => view.seat);
  const names = useView((view) => seats.map((seat) => seatName(view, seat)).join("\n")).split("\n");
  return (
    <div className="flex w-24 shrink-0 flex-col border-line border-r pt-12 sm:w-36">
      {seats.map((seat, i) => (
        <button
          key={seat}
          type="button"
          onClick={() => select({ type: "validator", seat })}
          aria-pressed={selection?.type === "validator" && selection.seat === seat}
          className={cn(
            "flex min-h-16 flex-1 items-center low:min-h-12 gap-2 truncate border-line border-t px-3 text-left text-sm hover:bg-hover",
            seat === self && "font-semibold",
          )}
        >
          <span className="font-mono text-faint text-xs">{seat}</span>
          <span className="truncate tile:line-clamp-2 tile:whitespace-normal">
            {seat === self ? `${names[i]}, you` : names[i]}
          </span>
        </button>
      ))}
    </div>
  );
}

interface StretchesProps {
  readonly timeline: Timeline;
  readonly seats: readonly number[];
  /** Returns a fraction of the visible width. */
  readonly at: (ms: number, column: number) => number;
}

const POLLS: Readonly<Record<Stretch["type"], string>> = {
  offline: "border-y border-dashed border-wait/60 bg-page text-wait",
  paused: "hatch text-warn",
  fault: "hatch text-fault",
};

/** Intervals in which a seat was offline, paused or faulty, drawn in its lane. */
function Stretches({ timeline, seats, at }: StretchesProps) {
  const place = (ms: number): number => at(ms, Math.max(0, columnAt(timeline, ms)));
  return timeline.stretches.map(({ seat, type, fromMs, untilMs }) => {
    const left = Math.max(0, place(fromMs));
    const right = Math.min(1, untilMs === null ? 1 : place(untilMs));
    const lane = seats.indexOf(seat);
    if (right <= left || lane < 0) return null;
    return (
      <span
        key={`${seat} ${type} ${fromMs}`}
        className={cn("absolute", POLLS[type])}
        style={{
          left: `${left * 100}%`,
          width: `${(right - left) * 100}%`,
          top: `${((lane + 0.15) / seats.length) * 100}%`,
          height: `${(0.7 / seats.length) * 100}%`,
        }}
      >
        <span className="absolute top-0 left-0 bg-page px-1 text-2xs">{type}</span>
      </span>
    );
  });
}

type At = (ms: number, column: number) => number;

/** The rounds as columns, with their names and outcomes. */
function Columns({ timeline, at }: { readonly timeline: Timeline; readonly at: At }) {
  return timeline.columns.map((column, index) => {
    const left = at(column.startMs, index);
    const right = endOf(timeline, column, index, at);
    return right < 0 || left > 1 ? null : (
      <ColumnChip key={column.seq} column={column} left={Math.max(left, -0.001)} right={Math.min(right, 1.001)} />
    );
  });
}

/** A column ends where the next one starts; the last one now. */
function endOf(timeline: Timeline, { endMs }: Column, index: number, at: At): number {
  const next = timeline.columns[index + 1];
  return next === undefined ? at(endMs ?? timeline.untilMs, index) : at(next.startMs, index + 1);
}

interface ColumnChipProps {
  readonly column: Column;
  /** Fractions of the visible width. */
  readonly left: number;
  readonly right: number;
}

const INKS = {
  final: "text-final",
  failed: "text-fail",
  skipped: "text-muted",
  carried: "text-propose",
  open: "text-muted",
  left: "text-muted",
} as const;
const SIGNS = {
  final: "final",
  failed: "failed",
  skipped: null,
  carried: "carried",
  open: "wait",
  left: null,
} as const;

function ColumnChip({ column, left, right }: ColumnChipProps) {
  const { height, round, outcome, words } = column;
  const sign = SIGNS[outcome];
  const [selection, select] = useSelection();
  const isSelected = selection?.type === "round" && selection.height === height && selection.round === round;
  const name = `#${height} round ${round}`;
  return (
    <div
      className={cn(
        "absolute inset-y-0 border-line border-l [container-type:inline-size]",
        outcome === "failed" && "bg-fail/6",
        isSelected && "bg-chosen",
      )}
      style={{ left: `${left * 100}%`, width: `${(right - left) * 100}%` }}
    >
      <button
        type="button"
        data-target="round"
        aria-pressed={isSelected}
        title={`${name} ${words}`}
        onClick={() => select({ type: "round", height, round })}
        className={cn(
          "absolute top-0 left-1/2 flex h-12 w-full min-w-6 pointer-coarse:min-w-11 -translate-x-1/2 flex-col justify-center gap-0.5 overflow-hidden px-1.5 text-left hover:bg-hover @max-[1.5rem]:items-center @max-[1.5rem]:px-0",
          INKS[outcome],
        )}
      >
        <span className="flex items-center gap-1 whitespace-nowrap text-xs">
          {sign !== null && <Glyph kind={sign} className="size-3.5 @max-[0.875rem]:hidden" />}
          {/* Text that does not fit stays available to screen readers. */}
          <span className="font-mono @max-[3.5rem]:sr-only">{`#${height} `}</span>
          <span className="font-mono @max-[7rem]:sr-only">{`round ${round} `}</span>
        </span>
        <span
          className={cn(
            "truncate text-2xs",
            // Why a round failed is worth the beginning of its words.
            outcome === "failed" ? "@max-[4.5rem]:sr-only" : "@max-[7rem]:sr-only",
          )}
        >
          {words}
        </span>
      </button>
    </div>
  );
}

/** The effects of a message follow within this many events. */
const CAUSED_WITHIN = 400;
const ARROWS_MAX = 24;

interface ArrowsProps {
  readonly timeline: Timeline;
  readonly seats: readonly number[];
  readonly at: (ms: number, column: number) => number;
}

interface Point {
  readonly ms: number;
  readonly seat: number;
}
type Arrow = readonly [from: Point, to: Point];

/**
 * Arrows from the cause of the selected event and to its effects. Messages are drawn at the time when this tab sent or
 * received them, because they do not contain the time at which others sent them.
 */
function Arrows({ timeline, seats, at }: ArrowsProps) {
  const { history } = useTab();
  const self = useView((view) => view.seat);
  const table = useView((view) => view.table);
  const [selection] = useSelection();
  if (selection?.type !== "message") return null;
  const then = history.tableAt(selection.seq);
  const laneOf = ({ seat }: Point): number => seats.indexOf(movedSeat(then, seat, table) ?? -1);
  const x = ({ ms }: Point): number => at(ms, Math.max(0, columnAt(timeline, ms))) * 100;
  const y = (point: Point): number => ((laneOf(point) + 0.5) / seats.length) * 100;
  return (
    <svg aria-hidden viewBox="0 0 100 100" preserveAspectRatio="none" className="absolute inset-0 size-full text-ink">
      {arrowsOf(history, selection.seq, self === null ? null : movedSeat(table, self, then))
        .filter(([from, to]) => laneOf(from) >= 0 && laneOf(to) >= 0)
        .map(([from, to], i) => (
          <line
            // biome-ignore lint/suspicious/noArrayIndexKey: Lines have nothing but their place.
            key={i}
            x1={x(from)}
            y1={y(from)}
            x2={x(to)}
            y2={y(to)}
            stroke="currentColor"
            strokeWidth={1.5}
            vectorEffect="non-scaling-stroke"
          />
        ))}
    </svg>
  );
}

function arrowsOf(history: History, seq: number, self: number | null): readonly Arrow[] {
  const event = history.eventAt(seq);
  if (event === undefined) return [];
  const arrows: Arrow[] = [...wayOf(event)];
  const cause = event.causeSeq === null ? undefined : history.eventAt(event.causeSeq);
  if (cause !== undefined) arrows.push(...wayOf(cause), ...followed(cause, event, self));
  for (let at = seq + 1; at <= seq + CAUSED_WITHIN && arrows.length < ARROWS_MAX; at++) {
    const next = history.eventAt(at);
    if (next?.causeSeq === seq) arrows.push(...followed(event, next, self), ...wayOf(next));
  }
  return arrows;
}

/** From sender to receiver. */
function wayOf({ at, ...event }: TraceEvent): readonly Arrow[] {
  if (event.type !== "message" || event.from === null || event.to === null) return [];
  return [
    [
      { ms: at, seat: event.from },
      { ms: at, seat: event.to },
    ],
  ];
}

/** An arrow from an event to its effect, within this validator. */
function followed(from: TraceEvent, to: TraceEvent, self: number | null): readonly Arrow[] {
  const seat = "seat" in to && to.seat !== null ? to.seat : self;
  if (self === null || seat === null) return [];
  return [
    [
      { ms: from.at, seat: self },
      { ms: to.at, seat },
    ],
  ];
}

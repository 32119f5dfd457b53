"use client";
/**
 * Arrows from the cause of the selected event and to its effects. Messages are drawn at the time when this tab sent or
 * received them, because they do not contain the time at which others sent them.
 */
import { useSelection } from "@/components/navigation/address";
import type { Timeline } from "@/components/timeline/selectors/timeline";
import { columnAt } from "@/components/timeline/selectors/timelinePlan";
import { useTab, useView } from "@/lib/page/state/useTab";
import type { History } from "@/lib/trace/history";
import { movedSeat } from "@/lib/trace/seating";
import type { TraceEvent } from "@/lib/trace/trace";

/** The effects of a message follow within this many events. */
const CAUSED_WITHIN = 400;
const ARROWS_MAX = 24;

export interface ArrowsProps {
  readonly timeline: Timeline;
  readonly seats: readonly number[];
  readonly at: (ms: number, column: number) => number;
}

interface Point {
  readonly ms: number;
  readonly seat: number;
}
type Arrow = readonly [from: Point, to: Point];

export function Arrows({ timeline, seats, at }: ArrowsProps) {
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

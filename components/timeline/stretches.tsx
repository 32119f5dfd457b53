"use client";
import type { Stretch, Timeline } from "@/components/timeline/selectors/timeline";
import { columnAt } from "@/components/timeline/selectors/timelinePlan";
/** Intervals in which a seat was offline, paused or faulty, drawn in its lane. */
import { cn } from "@/components/ui/cn";

export interface StretchesProps {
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

export function Stretches({ timeline, seats, at }: StretchesProps) {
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

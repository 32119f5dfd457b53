"use client";
/** The Timeline view: a lane for each validator, a column for each round, and why failed rounds failed. */
import { ChevronLeft, ChevronRight, ChevronsLeft, ChevronsRight, Radio, ZoomIn, ZoomOut } from "lucide-react";
import { type ReactNode, useMemo } from "react";
import { type Timeline, timelineOf } from "@/components/timeline/selectors/timeline";
import { whereIs } from "@/components/timeline/selectors/timelinePlan";
import { Button } from "@/components/ui/button";
import { Segmented } from "@/components/ui/segmented";
import { usePlayer, useTab, useView } from "@/lib/page/state/useTab";
import { currentRound } from "@/lib/trace/phase";
import type { TraceEvent } from "@/lib/trace/trace";
import { Lanes } from "./lanes";
import { Minimap } from "./minimap";
import { type Excerpt, useExcerpt } from "./useExcerpt";
import { type Sight, useSight } from "./useSight";
import { WhyPanel } from "./whyPanel";

export function TimelineView() {
  const excerpt = useExcerpt();
  const timeline = useTimeline(excerpt.events);
  const heldMs = useHeldMs();
  const sight = useSight(timeline, heldMs);
  const self = useView((view) => view.seat);
  const hasBegun = useView((view) => currentRound(view) !== undefined);
  const n = useView(({ table }) => table?.n ?? 0);
  const seats = Array.from({ length: n }, (_, seat) => seat).toSorted(
    (a, b) => Number(b === self) - Number(a === self) || a - b,
  );
  return (
    <div className="flex min-h-0 flex-1 flex-col">
      <Controls sight={sight} onFollow={excerpt.follow} />
      {timeline.columns.length === 0 ? (
        <p className="flex-1 p-6 text-muted">
          {hasBegun || excerpt.older !== null ? "No round began in these events." : "No round has begun yet."}
        </p>
      ) : (
        <Lanes timeline={timeline} sight={sight} seats={seats} heldMs={heldMs} />
      )}
      <Overview timeline={timeline} sight={sight} excerpt={excerpt} />
      <WhyPanel timeline={timeline} events={excerpt.events} />
    </div>
  );
}

/** The time of the held view; undefined while it is live. */
function useHeldMs(): number | undefined {
  const { history } = useTab();
  const held = usePlayer(({ seq }) => seq);
  return held === null ? undefined : (history.eventAt(held) ?? history.eventAt(held + 1))?.at;
}

interface OverviewProps {
  readonly timeline: Timeline;
  readonly sight: Sight;
  readonly excerpt: Excerpt;
}

/** The overview, with buttons that load older and newer events. */
function Overview({ timeline, sight, excerpt: { older, newer } }: OverviewProps) {
  // Keeps the old edge visible, for orientation.
  const goOn = (on: () => void, edgeMs: number) => () => {
    sight.show(whereIs(edgeMs, timeline, sight.scale));
    on();
  };
  return (
    <div className="mx-4 my-2 flex shrink-0 items-center gap-1">
      {older !== null && (
        <IconButton label="Older rounds" onClick={goOn(older, timeline.fromMs)}>
          <ChevronsLeft />
        </IconButton>
      )}
      <Minimap timeline={timeline} sight={sight} />
      {newer !== null && (
        <IconButton label="Newer rounds" onClick={goOn(newer, timeline.untilMs)}>
          <ChevronsRight />
        </IconButton>
      )}
    </div>
  );
}

interface ControlsProps {
  readonly sight: Sight;
  readonly onFollow: () => void;
}

const Controls = ({ sight, onFollow }: ControlsProps) => (
  <div className="flex flex-wrap items-center gap-2 border-line border-b px-4 py-2">
    <Segmented
      label="Scale"
      className="shrink-0 *:flex-auto"
      value={sight.scale}
      onChange={sight.setScale}
      options={[
        { value: "order", label: "In order" },
        { value: "true", label: "True time" },
        { value: "aligned", label: "Aligned by round" },
      ]}
    />
    <span className="flex">
      <IconButton label="Earlier" onClick={() => sight.pan(-0.5)}>
        <ChevronLeft />
      </IconButton>
      <IconButton label="Later" onClick={() => sight.pan(0.5)}>
        <ChevronRight />
      </IconButton>
      <IconButton label="Zoom in" onClick={() => sight.zoom(0.5)}>
        <ZoomIn />
      </IconButton>
      <IconButton label="Zoom out" onClick={() => sight.zoom(2)}>
        <ZoomOut />
      </IconButton>
    </span>
    <Button
      size="sm"
      variant={sight.isFollowing ? "ghost" : "secondary"}
      aria-pressed={sight.isFollowing}
      onClick={() => {
        onFollow();
        sight.follow();
      }}
    >
      <Radio /> {sight.isFollowing ? "Following" : "Follow"}
    </Button>
  </div>
);

interface IconButtonProps {
  readonly label: string;
  readonly onClick: () => void;
  readonly children: ReactNode;
}

const IconButton = ({ label, onClick, children }: IconButtonProps) => (
  <Button variant="ghost" size="icon" aria-label={label} title={label} data-repeats onClick={onClick}>
    {children}
  </Button>
);

/** The timeline of these events, computed again only when they change, at most twice a second. */
function useTimeline(events: readonly TraceEvent[]): Timeline {
  const table = useView((view) => view.table);
  const seat = useView((view) => view.seat);
  const first = useTab().history.tableAt(events[0]?.seq ?? 0) ?? table;
  return useMemo(() => timelineOf(events, table, seat, first), [events, table, seat, first]);
}

"use client";
/** The Timeline view: a lane for each validator, a column for each round, and why failed rounds failed. */
import { ChevronLeft, ChevronRight, ChevronsLeft, ChevronsRight, Radio, ZoomIn, ZoomOut } from "lucide-react";
import type { MouseEvent } from "react";
import { type ReactNode, useMemo, useState } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import { type Timeline, timelineOf } from "@/components/timeline/selectors/timeline";
import { bordersIn, columnAt, extentOf, placeOf, whereIs } from "@/components/timeline/selectors/timelinePlan";
import { type Why, whyFailed } from "@/components/timeline/selectors/whyFailed";
import { Button } from "@/components/ui/button";
import { Segmented } from "@/components/ui/segmented";
import { useAsync } from "@/lib/page/state/useAsync";
import { useActiveSession, usePlayer, useTab, useTraceLog, useView } from "@/lib/page/state/useTab";
import { EXCERPT_EVENTS_MAX, excerptAround, excerptUntil } from "@/lib/trace/excerpt";
import { currentRound } from "@/lib/trace/phase";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import type { TraceEvent } from "@/lib/trace/trace";
import { Lanes } from "./lanes";
import { type Sight, useSight } from "./useSight";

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

/** An overview of the whole timeline, with failed rounds and the visible part. A click moves there. */
function Minimap({ timeline, sight }: { readonly timeline: Timeline; readonly sight: Sight }) {
  const { scale, span } = sight;
  const whole = extentOf(timeline, scale);
  const within = (part: number): number => Math.min(1, Math.max(0, part));
  const place = (ms: number): number =>
    within(placeOf(ms, Math.max(0, columnAt(timeline, ms)), timeline, bordersIn(scale), whole));
  const left = within((span.from - whole.from) / Math.max(1, whole.length));
  const right = within((span.from + span.length - whole.from) / Math.max(1, whole.length));
  function onClick(event: MouseEvent<HTMLElement>): void {
    const { left: edge, width } = event.currentTarget.getBoundingClientRect();
    sight.show(whole.from + ((event.clientX - edge) / width) * whole.length);
  }
  return (
    <button
      type="button"
      // Keyboard users have the buttons above.
      tabIndex={-1}
      aria-label="Jump to a point in the trace"
      onClick={onClick}
      className="relative touchable h-6 min-w-0 flex-1 rounded-sm border border-line bg-panel"
    >
      {timeline.columns
        .filter(({ outcome }) => outcome === "failed")
        .map(({ seq, startMs, endMs }) => (
          <span
            key={seq}
            className="keep-colors absolute inset-y-0.5 min-w-0.5 bg-fail/70"
            style={{ left: `${place(startMs) * 100}%`, width: `${(place(endMs ?? startMs) - place(startMs)) * 100}%` }}
          />
        ))}
      <span
        className="absolute inset-y-0 min-w-1 rounded-sm border-2 border-ink/70 bg-chosen"
        style={{ left: `${left * 100}%`, width: `${(right - left) * 100}%` }}
      />
    </button>
  );
}

interface Excerpt {
  readonly events: readonly TraceEvent[];
  /** Null if there are no older events, or if they are lost. */
  readonly older: (() => void) | null;
  /** Null if these are the newest events. */
  readonly newer: (() => void) | null;
  /** Returns to the displayed moment. */
  follow(): void;
}

/** The last event that was requested, and its session. */
interface Asked {
  readonly session: number;
  readonly until: number | "newest";
}

/** The events in the timeline: the newest, those around the held moment, or older ones that were requested. */
function useExcerpt(): Excerpt {
  const { history } = useTab();
  const newest = useTraceLog();
  const held = usePlayer(({ seq }) => seq);
  const session = useActiveSession();
  const [lastAsked, ask] = useState<Asked | null>(null);
  const asked = lastAsked?.session === session ? lastAsked.until : null;
  const begin = newest[0]?.seq ?? 0;
  const heldExcerpt = held !== null && held < begin ? excerptAround(held) : null;
  const until = asked === "newest" ? null : (asked ?? heldExcerpt);
  const lastLoaded = useAsync(
    async () => (until === null ? undefined : { session, events: await excerptUntil(history, until) }),
    [history, session, until],
  );
  const loaded = lastLoaded?.session === session ? lastLoaded : null;

  const isOlder = until !== null && loaded !== null && loaded.events.length > 0;
  const events = isOlder ? loaded.events : newest;
  const first = events[0]?.seq ?? 0;
  const last = events.at(-1)?.seq ?? 0;
  const isLost = loaded !== null && loaded.events.length === 0;
  const show = (seq: number): void => {
    const end = excerptAround(seq);
    ask({ session, until: end - EXCERPT_EVENTS_MAX < begin ? end : "newest" });
  };
  return {
    events,
    older: !isLost && first > history.range().first ? () => show(first) : null,
    newer: isOlder ? () => show(last) : null,
    follow: () => ask(null),
  };
}

const NONE = { height: -1, round: -1 };

interface WhyPanelProps {
  readonly timeline: Timeline;
  readonly events: readonly TraceEvent[];
}

/** Explains why the selected round failed, or else the last failed one. */
function WhyPanel({ timeline, events }: WhyPanelProps) {
  const [selection] = useSelection();
  const selected = selection?.type === "round" ? selection : NONE;
  const last = timeline.columns.findLast(({ outcome }) => outcome === "failed" || outcome === "carried") ?? NONE;
  const ofSelected = useWhy(events, selected.height, selected.round);
  const ofLast = useWhy(events, last.height, last.round);
  const why = ofSelected ?? ofLast;
  const { height, round } = ofSelected === null ? last : selected;
  return (
    <section
      aria-label="Why a round failed"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: What scrolls must be reachable by keyboard.
      tabIndex={0}
      className="max-h-56 shrink-0 low:max-h-32 overflow-y-auto border-line border-t px-4 py-3 text-sm"
    >
      {why === null ? (
        <p className="text-muted">No round has failed in these events.</p>
      ) : (
        <WhyText why={why} height={height} round={round} />
      )}
    </section>
  );
}

// The explanation of a failed round, step by step, with links to the events.

/** Null if these events do not show that the round was nullified. */
function useWhy(events: readonly TraceEvent[], height: number, round: number): Why | null {
  const { history } = useTab();
  const known = useView((view) => asOf(view, height).table);
  // A held view does not know the validator sets that came after it.
  const entered = events.find((event) => event.type === "entered" && event.height === height);
  const table = (entered && history.tableAt(entered.seq)) ?? known;
  return useMemo(() => whyFailed(events, height, round, table), [events, height, round, table]);
}

interface WhyTextProps {
  readonly why: Why;
  readonly height: number;
  readonly round: number;
}

function WhyText({ why, height, round }: WhyTextProps) {
  const [, select] = useSelection();
  return (
    <>
      <h2 className="flex items-center gap-2 font-medium">
        <Glyph kind="failed" />
        {`Why did round ${round} of #${height} fail? ${why.words[0]?.toUpperCase()}${why.words.slice(1)}.`}
      </h2>
      <ol className="mt-2 flex flex-col gap-1 pl-2">
        {why.steps.map(({ text, seq }, at) => (
          <li key={text} className="flex items-baseline gap-1.5">
            {/* Not a marker, which would not stand beside the text of a button that is higher for a finger. */}
            <span className="text-faint">{`${at + 1}.`}</span>
            {seq === null ? (
              text
            ) : (
              <button
                type="button"
                onClick={() => select({ type: "message", seq })}
                className="touchable text-left underline decoration-dotted underline-offset-4"
              >
                {text}
              </button>
            )}
          </li>
        ))}
      </ol>
    </>
  );
}

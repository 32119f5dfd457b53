"use client";
/**
 * The list of events. Only visible lines are rendered. It follows the newest event until somebody scrolls up or holds a
 * moment.
 */
import { useVirtualizer } from "@tanstack/react-virtual";
import { ArrowDown } from "lucide-react";
import { type KeyboardEvent, type RefObject, useCallback, useEffect, useLayoutEffect, useRef, useState } from "react";
import { useSelection } from "@/components/navigation/address";
import { Button } from "@/components/ui/button";
import { useRowPx } from "@/components/ui/useRowPx";
import { useWide } from "@/components/ui/useWide";
import { useColumnChoice } from "@/lib/page/state/display/columnChoice";
import type { Selection } from "@/lib/page/state/display/selection";
import { usePlayer, useTab } from "@/lib/page/state/useTab";
import type { TraceEvent } from "@/lib/trace/trace";
import { EventRow, ROW_PX, rowId } from "./eventRow";

export interface EventLogProps {
  /** Events of one session. */
  readonly events: readonly TraceEvent[];
  /** No query is set. */
  readonly isAll: boolean;
}

export function EventLog({ events, isAll }: EventLogProps) {
  const frame = useRef<HTMLDivElement>(null);
  const { history } = useTab();
  const held = usePlayer(({ seq }) => seq);
  const { hidden } = useColumnChoice("events");
  const rowPx = useRowPx(ROW_PX);
  const rows = useVirtualizer({
    count: events.length,
    getScrollElement: () => frame.current,
    estimateSize: () => rowPx,
    overscan: 12,
  });
  // Measures again when the font size has changed.
  useEffect(() => {
    if (rowPx > 0) rows.measure();
  }, [rows, rowPx]);
  // Must run after the virtualizer, which first scrolls to the top.
  const tail = useTail(frame, events, rowPx, held !== null);
  useHeldInSight(events, held, rows.scrollToIndex, tail.follow);
  const { selected, active, onSelect, onKeyDown } = useRoundStepper(events, held, rows.scrollToIndex);
  const lines = rows.getVirtualItems();
  // A line that was scrolled out of sight is not rendered, and cannot be referred to.
  const isRendered = active !== null && lines.some(({ index }) => events[index]?.seq === active);

  return (
    <div className="relative flex min-h-0 flex-1 flex-col">
      {/* biome-ignore lint/a11y/useSemanticElements: A fieldset is for a form; this tells where its arrow keys are. */}
      <div
        ref={frame}
        role="group"
        aria-label="Events"
        aria-activedescendant={isRendered ? rowId(active) : undefined}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: What scrolls must be reachable by keyboard; arrows select.
        tabIndex={0}
        onScroll={tail.onScroll}
        onKeyDown={onKeyDown}
        className="h-[calc(100dvh-16.25rem)] min-h-64 flex-none overflow-auto outline-offset-[-2px] [overflow-anchor:none] md:h-auto md:min-h-0 md:flex-1"
      >
        {events.length === 0 && (
          <p className="p-6 text-muted text-sm">
            {isAll ? "Nothing has happened since this trace began." : "No events match."}
          </p>
        )}
        <ol className="relative" style={{ height: rows.getTotalSize() }}>
          {lines.map(({ index, start }) => {
            const event = events[index];
            return event === undefined ? null : (
              <EventRow
                key={event.seq}
                event={event}
                table={history.tableAt(event.seq)}
                topPx={start}
                rowPx={rowPx}
                isSelected={event.seq === selected}
                isActive={event.seq === active && active !== selected}
                isHeld={event.seq === held}
                hidden={hidden}
                onSelect={onSelect}
              />
            );
          })}
        </ol>
      </div>
      {tail.unseen > 0 && (
        <Button
          variant="primary"
          size="sm"
          onClick={tail.follow}
          className="absolute bottom-3 left-1/2 -translate-x-1/2 shadow-pop"
        >
          {`${tail.unseen} new`} <ArrowDown />
        </Button>
      )}
    </div>
  );
}

/**
 * Moves through the list by arrow keys. On a wide page the details follow; where they would cover the list, they open
 * with Enter.
 */
function useRoundStepper(events: readonly TraceEvent[], held: number | null, scrollTo: (index: number) => void) {
  const [selection, select] = useSelection();
  const isWide = useWide();
  const selected = selection?.type === "message" ? selection.seq : null;
  const [lastActive, setLastActive] = useState<number | null>(null);
  const active = isWide ? selected : (selected ?? lastActive);
  const onSelect = useCallback(
    (next: Selection) => {
      if (next.type === "message") setLastActive(next.seq);
      select(next);
    },
    [select],
  );
  function onKeyDown(event: KeyboardEvent): void {
    if (event.key === "Enter" && active !== null && active !== selected) {
      // Otherwise the same key press would activate the close button of the details.
      event.preventDefault();
      return onSelect({ type: "message", seq: active });
    }
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (step === 0) return;
    event.preventDefault();
    const at = events.findIndex(({ seq }) => seq === active);
    const next = events[at < 0 ? indexUpTo(events, held) : Math.min(Math.max(at + step, 0), events.length - 1)];
    if (next === undefined || next.seq === active) return;
    setLastActive(next.seq);
    if (isWide) select({ type: "message", seq: next.seq });
    scrollTo(events.indexOf(next));
  }
  return { selected, active, onSelect, onKeyDown };
}

// The scroll position of the list of events: at its end, at the held moment, or where somebody has scrolled to.

/** Within so many lines of the end counts as the end. */
const END_ROWS = 2;

/** Index of the last event up to the held one, or of the newest. */
const indexUpTo = (events: readonly TraceEvent[], held: number | null): number =>
  held === null ? events.length - 1 : events.findLastIndex(({ seq }) => seq <= held);

/** Scrolls to the held moment and follows it; when the view is live again, to the end. */
function useHeldInSight(
  events: readonly TraceEvent[],
  held: number | null,
  scrollTo: (index: number, how: { readonly align: "center" | "auto" }) => void,
  follow: () => void,
): void {
  const scrolledTo = useRef<number | null>(null);
  useLayoutEffect(() => {
    const before = scrolledTo.current;
    if (held === before || events.length === 0) return;
    const index = held === null ? 0 : indexUpTo(events, held);
    // Older than the list; an older part may still be loaded.
    if (index < 0) return;
    scrolledTo.current = held;
    if (held === null) follow();
    else scrollTo(index, { align: before === null ? "center" : "auto" });
  }, [events, held, scrollTo, follow]);
}

/** Follows the end of the list. After scrolling up the position stays, even when lines are added or dropped. */
function useTail(frame: RefObject<HTMLElement | null>, events: readonly TraceEvent[], rowPx: number, isHeld: boolean) {
  const last = events.at(-1)?.seq ?? 0;
  const first = events[0]?.seq ?? 0;
  /** The last event seen at the end; null while the end is followed. */
  const [leftAt, setLeftAt] = useState<number | null>(null);
  const before = useRef(events);
  useLayoutEffect(() => {
    const element = frame.current;
    const forgotten = before.current.findIndex(({ seq }) => seq >= first);
    const grown = events.findIndex(({ seq }) => seq === before.current[0]?.seq);
    before.current = events;
    if (element === null) return;
    if (leftAt === null && last > 0 && !isHeld) element.scrollTop = element.scrollHeight;
    else if (forgotten > 0) element.scrollTop -= forgotten * rowPx;
    // Older events are inserted above the visible ones.
    else if (grown > 0) element.scrollTop += grown * rowPx;
  }, [frame, events, first, last, leftAt, rowPx, isHeld]);
  return {
    // While a moment is held, the bar above shows this number.
    unseen: leftAt === null || isHeld ? 0 : events.filter(({ seq }) => seq > leftAt).length,
    follow: useCallback(() => setLeftAt(null), []),
    onScroll() {
      const element = frame.current;
      if (element === null) return;
      const isAtEnd = element.scrollHeight - element.scrollTop - element.clientHeight < END_ROWS * rowPx;
      setLeftAt((at) => (isAtEnd ? null : (at ?? last)));
    },
  };
}

"use client";
/** The marks of events in the lanes. They have one tab stop; arrow keys move between them. */
import { type CSSProperties, type KeyboardEvent, useRef } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import type { Mark } from "@/components/timeline/selectors/timeline";
import { cn } from "@/components/ui/cn";
import { eventLine } from "@/lib/page/selectors/eventText";
import { useTab } from "@/lib/page/state/useTab";

/** Part of a lane's height between the rows of its marks. */
const ROW = 0.24;
/**
 * Vertical offsets from the middle of a lane, as a fraction of its height, so that simultaneous marks do not overlap.
 */
const OFFSETS: Readonly<Record<Mark["sign"], number>> = {
  commit: -1.5 * ROW,
  propose: -1.5 * ROW,
  carried: -1.5 * ROW,
  block: -0.5 * ROW,
  attest: -0.5 * ROW,
  finality: 0.5 * ROW,
  failed: 0.5 * ROW,
  fault: 0.5 * ROW,
  final: 1.5 * ROW,
};

export interface MarksProps {
  readonly marks: readonly Mark[];
  readonly seats: readonly number[];
  readonly placeOf: (mark: Mark) => number;
}

export function Marks({ marks, seats, placeOf }: MarksProps) {
  const group = useRef<HTMLDivElement>(null);
  const { history } = useTab();
  const [selection, select] = useSelection();
  const selected = selection?.type === "message" ? selection.seq : null;
  const stop = marks.find(({ seq }) => seq === selected)?.seq ?? marks.at(-1)?.seq;

  function onKeyDown(event: KeyboardEvent<HTMLElement>): void {
    const step = event.key === "ArrowRight" ? 1 : event.key === "ArrowLeft" ? -1 : 0;
    const at = marks.findIndex(({ seq }) => String(seq) === (event.target as HTMLElement).dataset.seq);
    if (step === 0 || event.shiftKey || at < 0) return;
    // Keeps the arrow key from also moving the displayed moment.
    event.preventDefault();
    group.current?.querySelector<HTMLElement>(`[data-seq="${marks[at + step]?.seq}"]`)?.focus();
  }

  return (
    // biome-ignore lint/a11y/useSemanticElements: A fieldset is for a form; this is a group of buttons on a drawing.
    <div
      ref={group}
      role="group"
      aria-label="What happened"
      onKeyDown={onKeyDown}
      className="pointer-events-none absolute inset-0 *:pointer-events-auto [container-type:size]"
      // In a low lane they are smaller.
      style={{ "--mark": `clamp(0.5rem, ${(100 * ROW) / Math.max(1, seats.length)}cqh, 0.875rem)` } as CSSProperties}
    >
      {marks.map((mark) => {
        const event = history.eventAt(mark.seq);
        return (
          <button
            key={mark.seq}
            type="button"
            data-seq={mark.seq}
            data-target="mark"
            tabIndex={mark.seq === stop ? 0 : -1}
            aria-pressed={mark.seq === selected}
            aria-label={event === undefined ? `Event ${mark.seq}` : eventLine(event, history.tableAt(mark.seq)).text}
            onClick={() => select({ type: "message", seq: mark.seq })}
            className={cn(
              "absolute flex size-6 pointer-coarse:size-11 -translate-x-1/2 -translate-y-1/2 items-center justify-center rounded-full hover:bg-ink/10",
              mark.seq === selected && "bg-ink/15 ring-2 ring-ink",
            )}
            style={{
              left: `${placeOf(mark) * 100}%`,
              top: `${((seats.indexOf(mark.seat) + 0.5 + OFFSETS[mark.sign]) / Math.max(1, seats.length)) * 100}%`,
            }}
          >
            <Glyph kind={mark.sign} className="size-(--mark)" />
          </button>
        );
      })}
    </div>
  );
}

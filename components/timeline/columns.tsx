"use client";
/** The rounds as columns, with their names and outcomes. */
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import type { Column, Timeline } from "@/components/timeline/selectors/timeline";
import { cn } from "@/components/ui/cn";

type At = (ms: number, column: number) => number;

export function Columns({ timeline, at }: { readonly timeline: Timeline; readonly at: At }) {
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

"use client";
/** One cell of the Rounds grid. It renders only when its own marks change. In a held round it opens what was signed. */
import { memo } from "react";
import { isVote } from "@/components/rounds/selectors/gridGaps";
import { cn } from "@/components/ui/cn";
import { later } from "@/components/ui/later";
import { Popover } from "@/components/ui/popover";
import type { GridPlan } from "@/lib/page/selectors/gridPlan";
import type { Column, Mark } from "@/lib/page/selectors/roundsGrid";
import { useTab } from "@/lib/page/state/useTab";
import { describeMark, HATCHED, Sign } from "./marks";

const Signed = later(() => import("./signed").then((it) => it.Signed), null);

export const TINTS = { final: "", open: "", failed: "bg-fail/10", skipped: "bg-fail/6" } as const;
const HELD = "shadow-[inset_2px_0_var(--ink),inset_-2px_0_var(--ink)]";

interface CellProps extends Pick<Column, "height" | "outcome">, Pick<GridPlan, "isDense" | "isLarge"> {
  /** Null if it cannot be held. */
  readonly round: number | null;
  /** Joined by commas, so that equal marks are equal props. */
  readonly marks: string | null;
  readonly isHeld: boolean;
  readonly seat: number;
  /** Its column, if that belongs to the held height. */
  readonly opens: Column | null;
}

const isGap = (mark: Mark): boolean => mark === "paused" || mark === "stopped";
const isInVoteLine = (mark: Mark): boolean => isVote(mark) || mark.startsWith("spare");

export const Cell = memo(function Cell(props: CellProps) {
  const { height, round, outcome, marks, isHeld, isDense, isLarge, seat, opens } = props;
  const { roundStepper } = useTab();
  const all = marks ? (marks.split(",") as Mark[]) : [];
  const votes = all.filter(isInVoteLine);
  const duties = all.filter((mark) => !isInVoteLine(mark) && !isGap(mark));
  const size = isLarge ? "size-4" : !isDense ? "size-3" : all.length > 3 ? "size-2" : "size-2.5";
  const line = (some: readonly Mark[]) =>
    marks &&
    (some.length > 0 || !isDense) && (
      <span>
        {some.map((mark) => (
          <Sign key={mark} mark={mark} className={size} />
        ))}
      </span>
    );
  const words = marks === null ? "had no seat" : all.map(describeMark).join(", ") || "nothing seen";
  const isPressable = opens !== null && all.length > 0;
  const signs = (
    <span
      role="img"
      aria-label={words}
      className={cn(
        "flex items-center justify-center text-faint *:flex",
        !isLarge && "gap-0.5 *:gap-0.5",
        isLarge ? "flex-col gap-1 *:h-4" : !isDense && "flex-col *:h-3",
      )}
    >
      {marks === null && "–"}
      {line(duties)}
      {line(votes)}
    </span>
  );
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: The column's button does the same by keyboard.
    <td
      data-round
      title={words}
      onClick={() => round !== null && !isPressable && roundStepper.hold(height, round)}
      className={cn(
        "relative p-0",
        round !== null && "cursor-pointer",
        TINTS[outcome],
        isHeld && HELD,
        all.some(isGap) && HATCHED,
      )}
    >
      {isPressable ? (
        <Popover
          label="What was signed"
          align="center"
          trigger={
            <button
              type="button"
              className="absolute inset-0 outline-offset-[-2px] hover:bg-hover aria-expanded:bg-chosen"
            >
              {signs}
            </button>
          }
        >
          <Signed column={opens} seat={seat} />
        </Popover>
      ) : (
        signs
      )}
    </td>
  );
});

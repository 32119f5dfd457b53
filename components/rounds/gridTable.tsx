"use client";

/** Draws the heads and the rows of the Rounds grid. */

import { Pause, Play, SquareArrowOutUpRight } from "lucide-react";
import { memo } from "react";
import { Face } from "@/components/glyphs/face";
import { isVote } from "@/components/rounds/selectors/gridGaps";
import type { GridRow } from "@/components/rounds/selectors/gridRows";
import { cn } from "@/components/ui/cn";
import { later } from "@/components/ui/later";
import { Popover } from "@/components/ui/popover";
import { errorToast } from "@/components/ui/toaster";
import type { GridPlan } from "@/lib/page/selectors/gridPlan";
import type { Column, Mark } from "@/lib/page/selectors/roundsGrid";
import { setPaused } from "@/lib/page/state/actions/pauses";
import { reopen } from "@/lib/page/state/actions/reopen";
import { useLinkText } from "@/lib/page/state/hooks/useLinkText";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { describeMark, HATCHED, Sign } from "./marks";

interface GridTableProps {
  readonly plan: GridPlan;
  readonly rows: readonly GridRow[];
  readonly columns: readonly Column[];
  /** The index of the held column, or -1. */
  readonly heldAt: number;
  readonly isFirst: boolean;
  readonly hint: string;
}

const OUTCOME_TEXTS = {
  final: "text-final",
  open: "text-muted",
  failed: "font-semibold text-fail",
  skipped: "text-fail",
} as const;

export function GridTable({ plan, rows, columns, heldAt, isFirst, hint }: GridTableProps) {
  const { isDense, isLarge, nameRem, buttonRem, lastVoteRem } = plan;
  // The card of a held round takes some of the height.
  const large = heldAt < 0 ? "h-[clamp(3rem,9dvh,5.5rem)]" : "h-[clamp(3rem,7dvh,5.5rem)]";
  const unused = plan.columns - columns.length;
  return (
    <table className="w-full min-w-0 flex-1 table-fixed border-separate border-spacing-0">
      <thead className="sticky top-0 z-10 bg-[var(--behind,var(--page))]">
        <tr>
          <th
            scope="col"
            style={{ width: `${nameRem + buttonRem}rem` }}
            className="pb-1 text-left align-bottom font-normal"
          >
            {isFirst && <h2 className="font-semibold">Rounds</h2>}
            <span className="block text-muted text-xs">{isFirst ? hint : `From seat ${rows[0]?.seat}`}</span>
          </th>
          {columns.map((column, at) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: A focused button must outlive its round.
            <Head key={at} column={column} isHeld={at === heldAt} />
          ))}
          {unused > 0 && <td colSpan={unused} />}
          {lastVoteRem > 0 && (
            <th
              scope="col"
              style={{ width: `${lastVoteRem}rem` }}
              className="pb-1 text-right align-bottom font-normal text-2xs text-muted"
            >
              last <span className="block">vote</span>
            </th>
          )}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr
            key={row.signingKey}
            className={cn(
              "*:border-line *:border-t",
              isDense ? "h-[max(24px,1.25rem)]" : isLarge ? large : "h-12 low:h-10",
            )}
          >
            <Validator row={row} plan={plan} />
            {columns.map((column, at) => (
              <Cell
                key={`${column.height}/${column.round}`}
                height={column.height}
                round={column.isRecorded ? column.round : null}
                outcome={column.outcome}
                marks={column.cells[row.seat]?.join() ?? null}
                isHeld={at === heldAt}
                isDense={isDense}
                isLarge={isLarge}
                seat={row.seat}
                opens={column.isRecorded && column.height === columns[heldAt]?.height ? column : null}
              />
            ))}
            {unused > 0 && <td colSpan={unused} />}
            {lastVoteRem > 0 && (
              <td className={cn("text-right font-mono text-2xs", row.isStopped ? "text-pause" : "text-muted")}>
                {row.lastVote !== null && `#${row.lastVote}`}
              </td>
            )}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

const Signed = later(() => import("./signed").then((it) => it.Signed), null);

const TINTS = { final: "", open: "", failed: "bg-fail/10", skipped: "bg-fail/6" } as const;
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

/** One cell of the Rounds grid. It renders only when its own marks change. In a held round it opens what was signed. */
const Cell = memo(function Cell(props: CellProps) {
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

const Head = memo(function Head({ column, isHeld }: { readonly column: Column; readonly isHeld: boolean }) {
  const { roundStepper } = useTab();
  const { height, round, outcome, why, isRecorded } = column;
  const detail = isRecorded ? why : "not recorded by this tab";
  const label = `#${height}${round === null ? "" : ` round ${round}`}, ${outcome}${detail === null ? "" : ` (${detail})`}`;
  return (
    <th scope="col" data-round className={cn("rounded-t-md p-0 font-normal", TINTS[outcome])}>
      <button
        type="button"
        title={label}
        aria-label={label}
        aria-pressed={isHeld}
        aria-disabled={!isRecorded}
        onClick={() => isRecorded && round !== null && roundStepper.hold(height, round)}
        className={cn(
          "flex h-12 w-full flex-col items-center justify-center rounded-t-md text-2xs leading-3.5 outline-offset-[-2px]",
          isHeld ? "bg-ink text-page outline-page" : isRecorded && "hover:bg-hover",
        )}
      >
        <span className="font-medium font-mono text-xs">{`#${height}`}</span>
        <span className={cn("h-3.5 font-mono", !isHeld && "text-muted")}>{round !== null && `r${round}`}</span>
        <span className={cn("tracking-tight", !isHeld && OUTCOME_TEXTS[outcome])}>{outcome}</span>
      </button>
    </th>
  );
});

const Validator = memo(function Validator({ row, plan }: { readonly row: GridRow; readonly plan: GridPlan }) {
  const { name, signingKey, head, note, isSelf, isStopped } = row;
  const linkText = useLinkText();
  const hasNote = isStopped || !plan.isDense;
  return (
    <th scope="row" className="p-0 pr-1 text-left font-normal">
      <div className="flex items-center">
        <div className="min-w-0 flex-1">
          <div className={cn("flex items-center gap-1.5", plan.isDense ? "text-xs" : "text-sm")}>
            {/* A crowded ring shows numbers in place of names. */}
            {plan.isDense ? (
              <span className="w-3.5 shrink-0 text-right font-mono text-2xs text-muted">{row.seat}</span>
            ) : (
              <Face signingKey={signingKey} head={head} className="size-3.5 shrink-0" />
            )}
            <span title={name} className="truncate font-medium">
              {name}
            </span>
            {isSelf && !hasNote && <span className="text-2xs text-muted">you</span>}
          </div>
          {hasNote && (
            <div
              className={cn("text-2xs", !plan.isDense && "pl-5", isStopped ? "font-semibold text-pause" : "text-muted")}
            >
              {isSelf && !isStopped ? linkText.self : note}
            </div>
          )}
        </div>
        <SeatButton row={row} hasText={plan.hasButtonText} />
      </div>
    </th>
  );
});

const ICONS = { Pause, Resume: Play, Reopen: SquareArrowOutUpRight } as const;

function SeatButton({ row, hasText }: { readonly row: GridRow; readonly hasText: boolean }) {
  const { name, signingKey, control } = row;
  const tab = useTab();
  const query = useTabState(({ closed }) => closed.find((it) => it.signingKey === signingKey)?.query);
  if (control === null && query === undefined) return null;
  const verb = query !== undefined ? "Reopen" : control?.isPaused ? "Resume" : "Pause";
  const Icon = ICONS[verb];
  function act(): void {
    if (query !== undefined) reopen(tab, [query]);
    else if (control !== null)
      setPaused(tab, control.seat, !control.isPaused).catch(({ message }: Error) => errorToast(message));
  }
  return (
    <button
      type="button"
      aria-label={`${verb} ${name}`}
      title={hasText ? undefined : verb}
      onClick={act}
      className={cn(
        "flex pointer-coarse:min-h-11 pointer-coarse:min-w-11 shrink-0 items-center justify-center rounded-md font-medium text-xs outline-offset-[-2px]",
        hasText ? "h-7 w-15 border" : "-mt-px size-[24px]",
        verb !== "Pause"
          ? "border-pause bg-pause text-page"
          : hasText
            ? "border-line bg-raised hover:border-edge"
            : "text-muted hover:bg-hover",
      )}
    >
      {hasText ? verb : <Icon className="size-3.5" />}
    </button>
  );
}

"use client";
/** Draws rows of the Rounds grid. A cell renders only when its own marks change. */
import { Pause, Play } from "lucide-react";
import { memo } from "react";
import { Face } from "@/components/glyphs/face";
import { cn } from "@/components/ui/cn";
import { errorToast } from "@/components/ui/toaster";
import type { GridPlan } from "@/lib/page/selectors/gridPlan";
import type { GridRow } from "@/lib/page/selectors/gridRows";
import type { Column, Mark } from "@/lib/page/selectors/roundsGrid";
import { setPaused } from "@/lib/page/state/neighbours/pauses";
import { useTab } from "@/lib/page/state/useTab";
import { MARK_WORDS, Sign } from "./marks";

interface GridTableProps {
  readonly plan: GridPlan;
  readonly rows: readonly GridRow[];
  readonly columns: readonly Column[];
  /** The index of the held column, or -1. */
  readonly heldAt: number;
  readonly isFirst: boolean;
}

const OUTCOMES = {
  final: { word: "text-final", column: "" },
  open: { word: "text-muted", column: "" },
  failed: { word: "font-semibold text-fail", column: "bg-fail/10" },
  skipped: { word: "text-fail", column: "bg-fail/6" },
} as const;
const HELD = "shadow-[inset_2px_0_var(--ink),inset_-2px_0_var(--ink)]";
const GAP =
  "bg-[repeating-linear-gradient(135deg,color-mix(in_srgb,var(--warn)_30%,transparent)_0_1px,transparent_1px_7px)]";

export function GridTable({ plan, rows, columns, heldAt, isFirst }: GridTableProps) {
  const { isDense, isLarge, nameRem, buttonRem, lastVoteRem } = plan;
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
            <span className="block text-muted text-xs">
              {isFirst ? "Press one to hold it." : `From seat ${rows[0]?.seat}`}
            </span>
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
              isDense ? "h-[max(24px,1.25rem)]" : isLarge ? "h-[clamp(3rem,9dvh,5.5rem)]" : "h-12",
            )}
          >
            <Validator row={row} plan={plan} />
            {columns.map(({ height, round, outcome, isRecorded, cells }, at) => (
              <Cell
                key={`${height}/${round}`}
                height={height}
                round={isRecorded ? round : null}
                outcome={outcome}
                marks={cells[row.seat]?.join() ?? null}
                isStopped={row.since !== null && height >= row.since}
                isHeld={at === heldAt}
                isDense={isDense}
                isLarge={isLarge}
              />
            ))}
            {unused > 0 && <td colSpan={unused} />}
            {lastVoteRem > 0 && (
              <td className={cn("text-right font-mono text-2xs", row.isStopped ? "text-warn" : "text-muted")}>
                {row.lastVote !== null && `#${row.lastVote}`}
              </td>
            )}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

const Head = memo(function Head({ column, isHeld }: { readonly column: Column; readonly isHeld: boolean }) {
  const { walk } = useTab();
  const { height, round, outcome, why, isRecorded } = column;
  const detail = isRecorded ? why : "not recorded by this tab";
  const label = `#${height}${round === null ? "" : ` round ${round}`}, ${outcome}${detail === null ? "" : ` (${detail})`}`;
  return (
    <th scope="col" className={cn("rounded-t-md p-0 font-normal", OUTCOMES[outcome].column)}>
      <button
        type="button"
        title={label}
        aria-label={label}
        aria-pressed={isHeld}
        aria-disabled={!isRecorded}
        onClick={() => isRecorded && round !== null && walk.hold(height, round)}
        className={cn(
          "flex h-12 w-full flex-col items-center justify-center rounded-t-md text-2xs leading-3.5 outline-offset-[-2px]",
          isHeld ? "bg-ink text-page outline-page" : isRecorded && "hover:bg-hover",
        )}
      >
        <span className="font-medium font-mono text-xs">{`#${height}`}</span>
        <span className={cn("h-3.5 font-mono", !isHeld && "text-muted")}>{round !== null && `r${round}`}</span>
        <span className={cn("tracking-tight", !isHeld && OUTCOMES[outcome].word)}>{outcome}</span>
      </button>
    </th>
  );
});

const Validator = memo(function Validator({ row, plan }: { readonly row: GridRow; readonly plan: GridPlan }) {
  const { name, signingKey, head, note, isSelf, isStopped, control } = row;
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
              className={cn("text-2xs", !plan.isDense && "pl-5", isStopped ? "font-medium text-warn" : "text-muted")}
            >
              {note}
            </div>
          )}
        </div>
        {control !== null && <PauseSeat name={name} {...control} hasText={plan.hasButtonText} />}
      </div>
    </th>
  );
});

interface PauseSeatProps {
  readonly seat: number;
  readonly name: string;
  readonly isPaused: boolean;
  readonly hasText: boolean;
}

function PauseSeat({ seat, name, isPaused, hasText }: PauseSeatProps) {
  const tab = useTab();
  const [verb, Icon] = isPaused ? ["Resume", Play] : ["Pause", Pause];
  return (
    <button
      type="button"
      aria-label={`${verb} ${name}`}
      title={hasText ? undefined : verb}
      onClick={() => setPaused(tab, seat, !isPaused).catch(({ message }: Error) => errorToast(message))}
      className={cn(
        "flex pointer-coarse:min-h-11 pointer-coarse:min-w-11 shrink-0 items-center justify-center rounded-md font-medium text-xs outline-offset-[-2px]",
        hasText ? "h-7 w-15 border" : "-mt-px size-[24px]",
        isPaused
          ? "border-warn/60 bg-warn/12 text-warn"
          : hasText
            ? "border-line bg-raised hover:border-edge"
            : "text-muted hover:bg-hover",
      )}
    >
      {hasText ? verb : <Icon className="size-3.5" />}
    </button>
  );
}

interface CellProps extends Pick<Column, "height" | "outcome">, Pick<GridPlan, "isDense" | "isLarge"> {
  /** Null if it cannot be held. */
  readonly round: number | null;
  /** Joined by commas, so that equal marks are equal props. */
  readonly marks: string | null;
  readonly isStopped: boolean;
  readonly isHeld: boolean;
}

const VOTES: ReadonlySet<Mark> = new Set(["attest", "finality", "skip"]);

const Cell = memo(function Cell({ height, round, outcome, marks, isStopped, isHeld, isDense, isLarge }: CellProps) {
  const { walk } = useTab();
  const all = marks ? (marks.split(",") as Mark[]) : [];
  const votes = all.filter((mark) => VOTES.has(mark));
  const duties = all.filter((mark) => !VOTES.has(mark));
  const size = isLarge ? "size-4" : !isDense ? "size-3" : all.length > 3 ? "size-2" : "size-2.5";
  const signs = (some: readonly Mark[]) => some.map((mark) => <Sign key={mark} mark={mark} className={size} />);
  const words = marks === null ? "had no seat" : all.map((mark) => MARK_WORDS[mark]).join(", ") || "nothing seen";
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: The column's button does the same by keyboard.
    <td
      title={words}
      onClick={() => round !== null && walk.hold(height, round)}
      className={cn(
        "p-0",
        round !== null && "cursor-pointer",
        OUTCOMES[outcome].column,
        isHeld && HELD,
        isStopped && votes.length === 0 && GAP,
      )}
    >
      <div
        role="img"
        aria-label={words}
        className={cn(
          "flex items-center justify-center text-faint *:flex",
          !isLarge && "gap-0.5 *:gap-0.5",
          isLarge ? "flex-col gap-1 *:h-4" : !isDense && "flex-col *:h-3",
        )}
      >
        {marks === null && "–"}
        {marks && (duties.length > 0 || !isDense) && <span>{signs(duties)}</span>}
        {marks && (votes.length > 0 || !isDense) && <span>{signs(votes)}</span>}
      </div>
    </td>
  );
});

/** The labels of a ring that has no room for names: a number at each seat, and the committer and proposer in the corners. */
import { Glyph } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import { isSeatNumber } from "@/lib/trace/selectors/names";
import type { SeatSummary } from "@/lib/trace/selectors/seatSummary";
import { placeAt } from "./ringFrame";
import { onCircle, seatAngle } from "./ringPlan";

const NUMBER_RADIUS = 455;

export const CrowdLabels = ({ seats }: { readonly seats: readonly SeatSummary[] }) => (
  <div aria-hidden className="pointer-events-none text-[clamp(0.6875rem,2.7cqw,1.125rem)] leading-tight">
    {seats.map(({ seat, isCommitter, isProposer }) => (
      <span
        key={seat}
        style={placeAt(onCircle(seatAngle(seat, seats.length), NUMBER_RADIUS))}
        className={cn(
          "absolute -translate-1/2 rounded-sm px-0.5 font-mono text-[0.9em]",
          isProposer
            ? "bg-propose font-semibold text-page"
            : isCommitter
              ? "bg-commit font-semibold text-page"
              : "text-faint",
        )}
      >
        {seat}
      </span>
    ))}
    <Duty kind="commit" of={seats.find(({ isCommitter }) => isCommitter)} />
    <Duty kind="propose" of={seats.find(({ isProposer }) => isProposer)} />
  </div>
);

function Duty({ kind, of }: { readonly kind: "commit" | "propose"; readonly of: SeatSummary | undefined }) {
  if (of === undefined) return null;
  return (
    <div
      className={cn(
        "absolute top-0 flex max-w-[28cqw] flex-col font-medium",
        kind === "commit" ? "left-0 text-commit" : "right-0 items-end text-propose",
      )}
    >
      <span className="max-w-full truncate text-ink">
        {isSeatNumber(of.name, of.seat) ? of.name : `${of.seat} ${of.name}`}
      </span>
      <span className="flex items-center gap-1">
        <Glyph kind={kind} className="size-[1em]" />
        {kind === "commit" ? "committer" : "proposer"}
      </span>
    </div>
  );
}

"use client";
/** The signatures of the shown round in a tile: a row for each kind of vote, and a dot for each seat. */
import { Fragment } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { voteRows } from "@/components/tile/selectors/voteRows";
import { cn } from "@/components/ui/cn";
import { useShown } from "@/lib/page/state/hooks/useShown";

/** More dots do not fit a row. */
const DOTS_MAX = 10;

const LABELS = { attest: "Attested", finality: "Voted final", failed: "Gave up" } as const;

export function Votes() {
  const rows = useShown((round, view) => (round === undefined ? null : voteRows(round, view)));
  if (rows === null) return null;
  return (
    <div className="grid grid-cols-[8.25em_auto_minmax(0,1fr)] items-center gap-x-2 whitespace-nowrap text-sm/4.5 ample:gap-y-1 ample:text-base/5">
      {rows.map(({ kind, tally: { of, isReached, missing }, words }) => {
        const color = kind === "failed" ? "text-fail" : isReached ? "text-final" : "text-attest";
        const seats = Array.from({ length: of <= DOTS_MAX ? of : 0 }, (_, seat) => seat);
        return (
          <Fragment key={kind}>
            <span className="flex items-center gap-1.5 font-medium">
              <Glyph kind={kind} className="size-3.5" />
              {LABELS[kind]}
            </span>
            <span
              aria-hidden
              className={cn(
                "keep-colors flex *:rounded-full",
                of <= 5 ? "gap-1 *:size-3.5" : "gap-0.5 *:size-2.5",
                color,
              )}
            >
              {seats.map((seat) => (
                <span key={seat} className={missing.includes(seat) ? "border border-edge" : "bg-current"} />
              ))}
            </span>
            <span className={cn("truncate", isReached ? `font-medium ${color}` : "text-muted")}>{words}</span>
          </Fragment>
        );
      })}
    </div>
  );
}

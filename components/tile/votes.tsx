"use client";
/** The signatures of the shown round in a tile: a row for each kind of vote, and a dot for each seat. */
import { Glyph } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import { tallyOf } from "@/lib/page/selectors/rounds";
import { useShown } from "@/lib/page/state/display/useShown";

/** More dots do not fit a row. */
const DOTS_MAX = 10;

export const Votes = () => (
  <div className="grid grid-cols-[auto_auto_minmax(0,1fr)] items-center gap-x-3 gap-y-0.5 whitespace-nowrap text-sm">
    <Row kind="attest" label="Attested" />
    <Row kind="finality" label="Voted final" />
  </div>
);

function Row({ kind, label }: { readonly kind: "attest" | "finality"; readonly label: string }) {
  const { count, need, of, isReached, missing } = useShown((round, view) =>
    tallyOf(view, (kind === "attest" ? round?.attested : round?.finality) ?? []),
  );
  const seats = Array.from({ length: of <= DOTS_MAX ? of : 0 }, (_, seat) => seat);
  return (
    <>
      <span className="flex items-center gap-1.5 font-medium">
        <Glyph kind={kind} className="size-3.5" />
        {label}
      </span>
      <span aria-hidden className={cn("keep-colors flex gap-1", isReached ? "text-final" : "text-attest")}>
        {seats.map((seat) => (
          <span
            key={seat}
            className={cn(
              "rounded-full",
              of <= 5 ? "size-3.5" : "size-2.5",
              missing.includes(seat) ? "border border-edge" : "bg-current",
            )}
          />
        ))}
      </span>
      <span className={cn("truncate", isReached ? "font-medium text-final" : "text-muted")}>
        {isReached ? `${count}, a quorum` : `${count}, need ${need}`}
      </span>
    </>
  );
}

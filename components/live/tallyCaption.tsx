"use client";
/** The tally of a vote in words: the count, the quorum, and who signed. */

import { Glyph } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import { countOf } from "@/lib/base/format";
import { useShown } from "@/lib/page/state/hooks/useShown";
import { usePhase } from "@/lib/page/state/useTab";
import { type Phase, skippedNow } from "@/lib/trace/phase";
import { describeMissingVote, tallyOf } from "@/lib/trace/selectors/rounds";

export interface TallyCaptionProps {
  readonly kind: "attest" | "finality";
  readonly className?: string;
}

const OVER: ReadonlySet<Phase> = new Set(["overdue", "givenUp"]);

export function TallyCaption({ kind, className }: TallyCaptionProps) {
  const phase = usePhase();
  const tally = useShown((round, view) => {
    if (round === undefined) return null;
    const { count, of, need, isReached } = tallyOf(view, kind === "attest" ? round.attested : round.finality);
    return {
      count,
      of,
      need,
      isReached,
      rest: describeMissingVote(
        view,
        round,
        kind,
        round.outcome !== null || OVER.has(phase) || skippedNow(view) !== undefined,
      ),
    };
  });
  if (tally === null) return null;
  return (
    <div className={cn("flex min-w-0 flex-col text-sm", className)}>
      <span className="flex items-center gap-1.5">
        <Glyph kind={kind} className="size-3.5" />
        <span className="font-medium">{kind === "attest" ? "Attestations" : "Finality votes"}</span>
      </span>
      <span className="text-muted">
        {tally.isReached ? (
          <>
            <b className="font-semibold text-final">Quorum</b>
            {` · ${countOf(tally.count, "signature")}`}
          </>
        ) : (
          <>
            <b className="font-mono font-semibold text-ink">{`${tally.count}/${tally.of}`}</b>
            {` signatures · need ${tally.need}`}
          </>
        )}
      </span>
      {/* Two elements, because a flex item cannot be clamped. */}
      <span className="min-h-8 text-faint text-xs">
        <span className="line-clamp-2">{tally.rest}</span>
      </span>
    </div>
  );
}

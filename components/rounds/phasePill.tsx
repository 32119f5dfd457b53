"use client";
/** The state of the round on one line: `#128 · round 1 · attest`. Its width is fixed. */
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import { useShown } from "@/lib/page/state/hooks/useShown";
import { usePhase, useView } from "@/lib/page/state/useTab";
import { mayMissDraw, type Phase, presentUnknown, skippedNow } from "@/lib/trace/phase";
import { PHASE_TEXTS } from "@/lib/trace/selectors/rounds";

export const PHASE_SIGNS: Readonly<Record<Phase, GlyphKind>> = {
  lobby: "wait",
  clearing: "wait",
  commit: "commit",
  rest: "wait",
  propose: "propose",
  attest: "attest",
  finalize: "finality",
  givenUp: "failed",
  overdue: "failed",
};

/** The phase as a symbol and a word, or why it is not known. */
export function usePhaseSign(): { readonly sign: GlyphKind; readonly words: string } {
  const timed = usePhase();
  const phase = useView((view) => skippedNow(view) !== undefined) ? "givenUp" : timed;
  const unknown = useView(presentUnknown);
  const isDrawUnknown = useView(mayMissDraw);
  const mode = useView((view) => view.mode.type);
  // The validator no longer follows the round.
  if (mode === "paused" || mode === "halted" || mode === "stopped") return { sign: "wait", words: mode };
  if (phase === "commit" && isDrawUnknown) return { sign: "wait", words: unknown ?? "waiting" };
  return unknown !== null ? { sign: "wait", words: unknown } : { sign: PHASE_SIGNS[phase], words: PHASE_TEXTS[phase] };
}

/** The same for the round that the ring shows, which may be finished. */
export function useShownSign(): ReturnType<typeof usePhaseSign> {
  const current = usePhaseSign();
  const outcome = useShown((round) => round?.outcome ?? null);
  return outcome === null ? current : { sign: outcome, words: outcome };
}

export function PhasePill({ className }: { readonly className?: string }) {
  const shown = useShown((it) => it && { height: it.height, round: it.round });
  const { sign, words } = useShownSign();
  if (shown === undefined) return null;
  const { height, round } = shown;
  return (
    <div className={cn("flex h-7 items-center gap-2 rounded-full border border-line bg-panel px-3 text-sm", className)}>
      <Glyph kind={sign} className="size-3.5" />
      <span className="font-mono font-semibold">#{height}</span>
      {/* Hidden on phones and in narrow windows. */}
      <span className="whitespace-nowrap text-muted @min-[48rem]:@max-[56rem]:hidden @max-[27rem]:hidden">
        round {round}
      </span>
      <span className="hidden w-[4.6rem] font-medium @min-[44rem]:inline @min-[48rem]:@max-[56rem]:hidden">
        {words}
      </span>
    </div>
  );
}

"use client";
/** The state of the round on one line: `#128 · round 1 · attest`. Its width is fixed. */
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import { PHASE_WORDS } from "@/lib/page/selectors/rounds";
import { usePhase, useView } from "@/lib/page/state/useTab";
import { currentRound, type Phase, presentUnknown } from "@/lib/trace/phase";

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
  const phase = usePhase();
  const unknown = useView(presentUnknown);
  const mode = useView((view) => view.mode.type);
  // The validator no longer follows the round.
  if (mode === "paused" || mode === "halted" || mode === "stopped") return { sign: "wait", words: mode };
  return unknown !== null ? { sign: "wait", words: unknown } : { sign: PHASE_SIGNS[phase], words: PHASE_WORDS[phase] };
}

export function PhasePill({ className }: { readonly className?: string }) {
  const phase = usePhase();
  const height = useView((view) => view.height);
  const round = useView((view) => currentRound(view)?.round ?? 0);
  const { sign, words } = usePhaseSign();
  const isUnknown = useView(presentUnknown) !== null;
  if (phase === "lobby" || isUnknown) return null;
  return (
    <div className={cn("flex h-7 items-center gap-2 rounded-full border border-line bg-panel px-3 text-sm", className)}>
      <Glyph kind={sign} className="size-3.5" />
      <span className="font-mono font-semibold">#{height}</span>
      {/* Hidden on phones and in narrow windows. */}
      <span className="whitespace-nowrap text-muted @min-[48rem]:@max-[56rem]:hidden @max-[27rem]:hidden">
        round {round}
      </span>
      <span className="hidden w-[4.6rem] font-medium @min-[40rem]:inline @min-[48rem]:@max-[56rem]:hidden">
        {words}
      </span>
    </div>
  );
}

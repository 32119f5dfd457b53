"use client";
/** The five steps of a round, with the current one marked. */
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { phaseCards } from "@/components/learn/selectors/phaseCards";
import { cn } from "@/components/ui/cn";
import { useShown } from "@/lib/page/state/hooks/useShown";
import { usePhase } from "@/lib/page/state/useTab";
import type { Phase } from "@/lib/trace/phase";

interface Step {
  readonly phase: Phase;
  readonly sign: GlyphKind;
  readonly title: string;
  readonly text: string;
}

const STEPS: readonly Step[] = [
  {
    phase: "clearing",
    sign: "wait",
    title: "Clearing",
    text: "A short wait, so that slower validators can catch up.",
  },
  {
    phase: "commit",
    sign: "commit",
    title: "Commit",
    text: "One seat publishes a random value that it cannot choose.",
  },
  {
    phase: "propose",
    sign: "propose",
    title: "Propose",
    text: "The seat selected by that value proposes the next block.",
  },
  {
    phase: "attest",
    sign: "attest",
    title: "Attest",
    text: "Every seat checks the block and signs at most one per round.",
  },
  {
    phase: "finalize",
    sign: "finality",
    title: "Finalize",
    text: "After a quorum has attested, a quorum of finality votes makes the block final.",
  },
];

export function Phases() {
  const phase = usePhase();
  const { step, notes, failed } = useShown((round, view) => phaseCards(round, view, phase));
  return (
    <>
      <ol aria-label="Phases of a round" className="grid gap-2 sm:grid-cols-5">
        {STEPS.map(({ phase: own, sign, title, text }) => (
          <li
            key={own}
            aria-current={own === step ? "step" : undefined}
            className={cn(
              "flex flex-col gap-1 rounded-md border p-3",
              own === step ? "border-ink bg-raised" : "border-line",
            )}
          >
            <span className="flex items-center gap-2 font-medium">
              <Glyph kind={sign} /> {title}
            </span>
            <span className="text-muted text-sm">{text}</span>
            <span className="mt-auto min-h-6 truncate pt-1 font-medium text-xs">{notes[own] ?? ""}</span>
          </li>
        ))}
      </ol>
      <p className="mt-3 flex items-center gap-2 text-sm">
        <Glyph kind="failed" />
        <span className="text-muted">
          {step === "overdue" && "The round timed out: the seats vote to give it up, and each gives a reason. "}
          {step === "givenUp" && "Enough seats have voted to give up this round, so the others follow. "}
          {failed === null
            ? "If a round times out, a quorum can give it up, and the next round has a new draw. Transactions stay in the mempool."
            : `Round ${failed.round} of block ${failed.height} failed: ${failed.words}.`}
        </span>
      </p>
    </>
  );
}

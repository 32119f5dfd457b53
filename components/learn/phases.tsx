"use client";
/** The five steps of a round, with the current one marked. */
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import { failureOf } from "@/lib/page/selectors/failure";
import { failedRounds, isFailure, seatName, type Tally, tallyOf } from "@/lib/page/selectors/rounds";
import { usePhase, useWholeView } from "@/lib/page/state/useTab";
import { currentRound, type Phase } from "@/lib/trace/phase";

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
    text: "A quorum has attested. A quorum of finality votes makes the block final.",
  },
];

const countWords = ({ count, need, isReached }: Tally): string =>
  isReached ? "quorum" : `${count} of the ${need} needed`;

export function Phases() {
  const phase = usePhase();
  // P14: an idle table waits for a proposal.
  const step = phase === "rest" ? "propose" : phase;
  const view = useWholeView();
  const round = currentRound(view);
  const failed = failedRounds(view).findLast(isFailure);
  const who: Partial<Record<Phase, string>> =
    round === undefined
      ? {}
      : {
          commit: seatName(view, round.committer),
          ...(round.drawn === null ? {} : { propose: seatName(view, round.drawn.proposer) }),
          attest: countWords(tallyOf(view, round.attested)),
          finalize: countWords(tallyOf(view, round.finality)),
        };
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
            <span className="mt-auto min-h-6 truncate pt-1 font-medium text-xs">{who[own] ?? ""}</span>
          </li>
        ))}
      </ol>
      <p className="mt-3 flex items-center gap-2 text-sm">
        <Glyph kind="failed" />
        <span className="text-muted">
          {phase === "overdue" && "The round timed out: the seats vote to skip it, and each gives a reason. "}
          {phase === "givenUp" && "Enough seats have voted to skip this round, so the rest follow and the round ends. "}
          {failed === undefined
            ? "If a round times out, it is skipped and the next round draws a new proposer. No transaction is lost."
            : `Round ${failed.round} failed: ${failureOf(view, failed).words}. This is now round ${round?.round ?? 0} of block ${view.height}.`}
        </span>
      </p>
    </>
  );
}

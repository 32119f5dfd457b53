/** What the five cards of the Learn view say. They describe the same round as the sentences above them. */
import { mayMissDraw, type Phase, skippedNow } from "@/lib/trace/phase";
import { failureOf } from "@/lib/trace/selectors/failure";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { isFailure, seatName, tallyOf } from "@/lib/trace/selectors/rounds";
import { roundsBefore, type ShownRound } from "@/lib/trace/selectors/shownRound";
import type { View, VoteView } from "@/lib/trace/view";

export interface PhaseCards {
  /** Where the shown round stands; null if it has failed, is skipped or is unknown. */
  readonly step: Phase | null;
  /** The last line of each card: a name, or a count of votes. */
  readonly notes: Readonly<Partial<Record<Phase, string>>>;
  /** The last failed round of the shown height. */
  readonly failed: { readonly height: number; readonly round: number; readonly words: string } | null;
}

/** @param phase that of the current round, which has already begun while a finished round is shown */
export function phaseCards(round: ShownRound | undefined, now: View, phase: Phase): PhaseCards {
  if (round === undefined) return { step: null, notes: {}, failed: null };
  const { height, outcome, drawn, certificates } = round;
  const view = asOf(now, height);
  const votes = (cast: readonly VoteView[], isCertified: boolean): string => {
    const { count, need, isReached } = tallyOf(view, cast);
    return isReached || isCertified || outcome === "final" ? "quorum" : `${count} of the ${need} needed`;
  };
  const failed = outcome === "failed" ? round : roundsBefore(now, round).findLast(isFailure);
  return {
    step: stepOf(round, now, phase),
    notes: {
      commit: seatName(view, round.committer),
      propose: drawn === null ? "" : seatName(view, drawn.proposer),
      attest: votes(round.attested, certificates.attest),
      finalize: votes(round.finality, certificates.finality),
    },
    failed: failed === undefined ? null : { height, round: failed.round, words: failureOf(now, failed).words },
  };
}

function stepOf({ outcome }: ShownRound, view: View, phase: Phase): Phase | null {
  if (outcome === "final") return "finalize";
  if (outcome === "failed" || skippedNow(view) !== undefined) return null;
  if (phase === "commit" && mayMissDraw(view)) return null;
  // P14: an idle table waits for a proposal.
  return phase === "rest" ? "propose" : phase;
}

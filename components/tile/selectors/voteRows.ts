/** The two rows of votes that a tile shows: attestations, and the votes that end the round. */

import { type Tally, tallyOf } from "@/lib/trace/selectors/rounds";
import type { ShownRound } from "@/lib/trace/selectors/shownRound";
import type { View, VoteView } from "@/lib/trace/view";

interface VoteRow {
  readonly kind: "attest" | "finality" | "failed";
  readonly tally: Tally;
  readonly words: string;
}

export function voteRows(round: ShownRound | undefined, view: View): readonly VoteRow[] {
  if (round === undefined) return [];
  const { attested, finality, nullified, outcome } = round;
  function row(kind: VoteRow["kind"], votes: readonly VoteView[], hadQuorum: boolean): VoteRow {
    const tally = tallyOf(view, votes);
    const rest = tally.isReached ? ", a quorum" : hadQuorum ? " seen here" : `, need ${tally.need}`;
    return { kind, tally, words: `${tally.count}${rest}` };
  }
  const isFailing = outcome === null ? nullified.length > finality.length : outcome === "failed";
  return [
    row("attest", attested, outcome === "final" || round.certificates.attest),
    isFailing ? row("failed", nullified, outcome !== null) : row("finality", finality, outcome !== null),
  ];
}

/** What one validator has signed in one round, in words. */

import { REASON_TEXTS } from "@/lib/page/selectors/eventText";
import { type Column, type Mark, seatAt } from "@/lib/page/selectors/roundsGrid";
import { drawModulus } from "@/lib/protocol/chain/delegation";
import { describeEarly, refusalOf } from "@/lib/trace/selectors/failure";
import { ends, shortHash } from "@/lib/trace/selectors/hashes";
import { atStart } from "@/lib/trace/selectors/names";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { seatName } from "@/lib/trace/selectors/rounds";
import type { View, VoteView } from "@/lib/trace/view";

export interface Statement {
  readonly mark: Mark;
  readonly text: string;
  readonly details: readonly (readonly [name: string, text: string])[];
}

/** @param present the validator's present seat */
export function statementsOf(now: View, { height, round, seen, cells }: Column, present: number): readonly Statement[] {
  const [view, seat] = [asOf(now, height), seatAt(now, present, height)];
  const [name, slot] = [seatName(view, seat), `height ${height}, round ${round}`];
  const block = (votes: readonly VoteView[] = [], known = seen?.proposal?.blockId) => {
    const id = votes.find((it) => it.seat === seat)?.blockId ?? known;
    return id === undefined ? "a block" : `block ${shortHash(id)}`;
  };
  const finalId = now.blocks.find((it) => it.height === height)?.id;
  const spare = (what: string) => `This tab has counted no ${what} of ${name}, and needed none: a quorum had signed.`;
  const texts: Partial<Record<Mark, string>> = {
    commit: `${name} committed to its random value for ${slot}.`,
    propose: `${name} proposed ${block()} at ${slot}.`,
    finality: `${name} voted to finalize ${block(seen?.finality, finalId)} at ${slot}, and so promised not to give up that round.`,
    skip: `${name} voted to give up round ${round} of height ${height}. Its signed reason is “${REASON_TEXTS[seen?.nullified.find((it) => it.seat === seat)?.reason ?? 0]}”.`,
    noCommit: `It was the turn of ${name} to commit, but no commitment arrived here.`,
    noProposal: `${name} was drawn to propose, but no block arrived here.`,
    badCommit: `${name} sent a commitment that failed verification, so this tab refused it.${describeEarly(now, height, round)}`,
    badProposal: `${name} proposed a block that this tab refused: ${seen && refusalOf(seen)}.`,
    twice: `${name} signed two conflicting messages for ${slot}. This tab keeps both as proof.`,
    spareAttest: spare("attestation"),
    spareFinality: spare("finality vote"),
    spareSkip: spare("vote to give up"),
    paused: `${name} was paused, and this tab has counted no vote of it.`,
    stopped: `${name} had stopped voting, as far as this tab could tell.`,
  };
  return (cells[present] ?? []).map((mark) => ({
    mark,
    text: atStart(texts[mark] ?? `${name} attested ${block(seen?.attested)} at ${slot}.`),
    details: mark === "commit" && seen?.drawn ? drawOf(view, height, slot, seen.drawn) : [],
  }));
}

/** P3, P6. */
function drawOf(
  view: View,
  height: number,
  slot: string,
  drawn: { beta: string; proposer: number },
): Statement["details"] {
  const modulus = view.table === null ? 0 : drawModulus(view.table);
  return [
    ["Input", `${slot}, the table's ID, and ${height > 1 ? `the seed of block #${height - 1}` : "its first seed"}`],
    ["Output", `${ends(drawn.beta)}, the only value that this key can prove for this input`],
    ["Draw", `${ends(drawn.beta)} mod ${modulus} = ${drawn.proposer}, the seat of ${seatName(view, drawn.proposer)}`],
  ];
}

/**
 * The round as a clock: one turn is the time until its deadline. Times are those of this tab: a phase ends when the
 * message that ends it has arrived here.
 */
import type { RoundView } from "@/lib/trace/view";

export type ArcKind = "clearing" | "commit" | "propose" | "attest";

/** From and to as fractions of a turn. `to` is null for the current phase, which ends at the hand. */
export interface Arc {
  readonly kind: ArcKind;
  readonly from: number;
  readonly to: number | null;
}

export function arcsOf(round: RoundView): readonly Arc[] {
  const { clearingMs, drawn, proposal } = round;
  const at = (ms: number) => fractionOf(round, ms);
  const cleared = at(round.enteredAt + clearingMs);
  const drawnAt = drawn === null ? null : Math.max(cleared, at(drawn.at));
  const proposedAt = proposal === null ? null : Math.max(drawnAt ?? cleared, at(proposal.at));
  const arcs: Arc[] = [];
  if (clearingMs > 0) arcs.push({ kind: "clearing", from: 0, to: cleared });
  arcs.push({ kind: "commit", from: cleared, to: drawnAt ?? proposedAt });
  if (drawnAt !== null) arcs.push({ kind: "propose", from: drawnAt, to: proposedAt });
  if (proposedAt !== null) arcs.push({ kind: "attest", from: proposedAt, to: null });
  return arcs;
}

export interface Pin {
  readonly kind: "commit" | "propose" | "attest" | "finality" | "failed";
  readonly seat: number;
  readonly at: number;
}

/** The time at which each verified message arrived, as a place on the clock. */
export function pinsOf(round: RoundView): readonly Pin[] {
  const { drawn, proposal, attested, finality, nullified, committer } = round;
  const at = (ms: number) => fractionOf(round, ms);
  return [
    ...(drawn === null ? [] : [{ kind: "commit", seat: committer, at: at(drawn.at) } as const]),
    ...(proposal === null ? [] : [{ kind: "propose", seat: proposal.proposer, at: at(proposal.at) } as const]),
    ...attested.map((vote) => ({ kind: "attest", seat: vote.seat, at: at(vote.at) }) as const),
    ...finality.map((vote) => ({ kind: "finality", seat: vote.seat, at: at(vote.at) }) as const),
    ...nullified.map((vote) => ({ kind: "failed", seat: vote.seat, at: at(vote.at) }) as const),
  ];
}

/** From 0 to 1. Moments before the round's start count as 0, those after its deadline as 1. */
export const fractionOf = (
  { enteredAt, deadlineMs }: Pick<RoundView, "enteredAt" | "deadlineMs">,
  ms: number,
): number => (deadlineMs === 0 ? 0 : Math.min(1, Math.max(0, (ms - enteredAt) / deadlineMs)));

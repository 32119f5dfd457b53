/** The rounds of a view: which have failed, how their votes stand, and when the phase may change. */

import { currentRound, type Phase } from "@/lib/trace/phase";
import type { RoundView, View, VoteView } from "@/lib/trace/view";
import { calledIn } from "./names";

export const PHASE_TEXTS: Readonly<Record<Phase, string>> = {
  lobby: "lobby",
  clearing: "clearing",
  commit: "commit",
  rest: "idle",
  propose: "propose",
  attest: "attest",
  finalize: "finalize",
  givenUp: "giving up",
  overdue: "timed out",
};

export const seatName = ({ table }: View, seat: number): string => calledIn(table?.validators, seat);

const LIST = new Intl.ListFormat("en-GB");

/** "Ada", "Ada and Ben", "Ada, Ben and Cai". */
export const formatList = (words: readonly string[]): string => (words.length === 0 ? "nobody" : LIST.format(words));

export interface Tally {
  /** The votes for the block that has the most. */
  readonly count: number;
  readonly need: number;
  readonly of: number;
  readonly isReached: boolean;
  /** Seats whose vote this tab has not seen. */
  readonly missing: readonly number[];
}

export function tallyOf({ table }: View, votes: readonly VoteView[]): Tally {
  const { n = 0, q = 0 } = table ?? {};
  const voted = new Set(votes.map(({ seat }) => seat));
  const missing = Array.from({ length: n }, (_, seat) => seat).filter((seat) => !voted.has(seat));
  const count = leadingOf(votes).length;
  return { count, need: q, of: n, isReached: q > 0 && count >= q, missing };
}

export interface Side {
  readonly blockId: string | undefined;
  /** In seat order. */
  readonly seats: readonly number[];
}

/** The voters for each block, in the order of the blocks' first votes. A vote of an old trace counts for the first block. */
export function sidesOf(votes: readonly VoteView[]): readonly Side[] {
  const first = votes.find(({ blockId }) => blockId !== undefined)?.blockId;
  const sides = new Map<string | undefined, Set<number>>();
  for (const { seat, blockId = first } of votes)
    sides.set(blockId, (sides.get(blockId) ?? new Set<number>()).add(seat));
  return [...sides].map(([blockId, seats]) => ({ blockId, seats: [...seats].sort((a, b) => a - b) }));
}

/** The name of a round's first, second or later block. */
export const letterOf = (side: number): string => String.fromCharCode(65 + Math.min(side, 25));

const leadingOf = (votes: readonly VoteView[]): readonly number[] =>
  sidesOf(votes).reduce<readonly number[]>((most, { seats }) => (seats.length > most.length ? seats : most), []);

/** Names the signers, or the awaited voters. A vote that this tab has not seen may have reached the others. */
export function describeMissingVote(
  view: View,
  round: RoundView,
  kind: "attest" | "finality",
  isOver: boolean,
): string {
  const votes = kind === "attest" ? round.attested : round.finality;
  const { missing, isReached } = tallyOf(view, votes);
  const sides = sidesOf(votes);
  if (sides.length > 1 && !isReached && !round.certificates[kind])
    return `split: ${sides.map(({ seats }, at) => `${seats.length} for block ${letterOf(at)}`).join(", ")}`;
  if (missing.length === 0 && sides.length < 2) return "all have signed";
  if (isReached) return `signed by ${someNames(view, leadingOf(votes))}`;
  // Only an attested block gets finality votes.
  if (round.certificates[kind] || tallyOf(view, round.finality).isReached)
    return "a quorum signed; this tab saw fewer votes";
  const isDue = kind === "attest" ? round.proposal !== null : round.certificates.attest;
  if (isDue) return `${isOver ? "none seen from" : "waiting for"} ${someNames(view, missing)}`;
  const event = kind === "attest" ? "a block is proposed" : "a quorum has attested";
  return isOver ? "none expected" : `expected once ${event}`;
}

/** More names do not fit a caption or a step. */
const NAMES_MAX = 4;

export function someNames(view: View, seats: readonly number[]): string {
  const names = seats.toSorted((a, b) => a - b).map((seat) => seatName(view, seat));
  return formatList(names.length <= NAMES_MAX ? names : [...names.slice(0, 2), `${names.length - 2} others`]);
}

/** Rounds of this height that this tab entered and that are over. It does not know the result of the others. */
export function failedRounds(view: View): readonly RoundView[] {
  const current = currentRound(view);
  if (current === undefined) return [];
  return view.rounds.filter(({ round, enteredAt }) => enteredAt > 0 && round < current.round);
}

/** False for a round that was skipped for a silent leader (P44). */
export const isFailure = ({ skipped }: RoundView): boolean => skipped === undefined;

/** The number of rounds of a height that this tab has seen skipped. */
export const skippedAt = (view: View, height: number): number =>
  (height === view.height ? view.rounds : view.failed.filter((it) => it.height === height)).filter(
    (it) => !isFailure(it),
  ).length;

/** A failed round of this height or of an earlier one; undefined if this tab did not see it fail. */
export const failedRound = (view: View, height: number, number: number): RoundView | undefined =>
  height === view.height
    ? failedRounds(view).find(({ round }) => round === number)
    : view.failed.find((it) => it.height === height && it.round === number);

/** The last failed round, of this height or of an earlier one. */
export function lastFailed(view: View): { readonly height: number; readonly round: RoundView } | null {
  const here = failedRounds(view).findLast(isFailure);
  if (here !== undefined) return { height: view.height, round: here };
  const before = view.failed.findLast(isFailure);
  return before === undefined ? null : { height: before.height, round: before };
}

/** Milliseconds until the phase or its wording may change by time alone; null while only messages can change it. */
export function nextChangeMs(view: View, nowMs: number): number | null {
  const round = currentRound(view);
  if (view.table === null || round === undefined) return null;
  // After the idle time an empty block is due: the table leaves idle mode, or the proposer is late.
  const ends = [round.clearingMs, ...(round.proposal === null ? [round.idleMs] : []), round.deadlineMs];
  const ahead = ends.map((ms) => round.enteredAt + ms - nowMs).filter((ms) => ms > 0);
  return ahead.length === 0 ? null : Math.min(...ahead);
}

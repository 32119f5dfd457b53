/** Wording and tallies of rounds: why one failed, how its votes stand, and when its phase may change. */

import { countOf } from "@/lib/base/words";
import { REASON } from "@/lib/protocol/chain/votes";
import { currentRound, type Phase } from "@/lib/trace/phase";
import type { RoundView, Silence, View, VoteView } from "@/lib/trace/view";
import { calledIn } from "./names";
import { asOf } from "./pastSeats";

export const PHASE_WORDS: Readonly<Record<Phase, string>> = {
  lobby: "lobby",
  clearing: "clearing",
  commit: "commit",
  rest: "idle",
  propose: "propose",
  attest: "attest",
  finalize: "finalize",
  givenUp: "skipping",
  overdue: "timed out",
};

export const seatName = ({ table }: View, seat: number): string => calledIn(table?.validators, seat);

/** "Ada", "Ada and Ben", "Ada, Ben and Cai"; with "or" in its place. */
export function listWords(words: readonly string[], link: "and" | "or" = "and"): string {
  if (words.length < 2) return words[0] ?? "nobody";
  return `${words.slice(0, -1).join(", ")} ${link} ${words.at(-1)}`;
}

export interface Tally {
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
  return { count: voted.size, need: q, of: n, isReached: q > 0 && voted.size >= q, missing };
}

/** Names the signers, or the awaited voters. A vote that this tab has not seen may have reached the others. */
export function missingVoteWords(view: View, round: RoundView, kind: "attest" | "finality", isOver: boolean): string {
  const votes = kind === "attest" ? round.attested : round.finality;
  const { missing, isReached } = tallyOf(view, votes);
  if (missing.length === 0) return "all have signed";
  if (isReached)
    return `signed by ${someNames(
      view,
      [...new Set(votes.map(({ seat }) => seat))].sort((a, b) => a - b),
    )}`;
  // Only an attested block gets finality votes.
  if (round.certificates[kind] || tallyOf(view, round.finality).isReached)
    return "a quorum signed; this tab saw fewer votes";
  const isDue = kind === "attest" ? round.proposal !== null : round.certificates.attest;
  if (isDue) return `${isOver ? "none seen from" : "waiting for"} ${someNames(view, missing)}`;
  const event = kind === "attest" ? "a block is proposed" : "a quorum has attested";
  return isOver ? "none expected" : `expected once ${event}`;
}

/** More names do not fit a caption. */
const NAMES_MAX = 4;

function someNames(view: View, seats: readonly number[]): string {
  const names = seats.map((seat) => seatName(view, seat));
  return listWords(names.length <= NAMES_MAX ? names : [...names.slice(0, 2), `${names.length - 2} others`]);
}

/** P10's reasons, the most informative first, without that of following others. */
export const REASONS = Object.values(REASON).filter((reason) => reason !== REASON.followed);

export interface Failure {
  readonly reason: number;
  /** "no commitment from Ada". */
  readonly words: string;
  /** The seat that failed to act; null if it was no single one. */
  readonly seat: number | null;
}

/** The reason that most seats signed, except for "followed the others". */
export function failureOf(now: View, round: RoundView & { readonly height?: number }): Failure {
  const view = round.height === undefined ? now : asOf(now, round.height);
  if (round.skipped !== undefined)
    return {
      reason: round.drawn === null ? REASON.noCommitment : REASON.noProposal,
      words: skipWords(view, round.skipped),
      seat: round.skipped.seat,
    };
  const counts = REASONS.map((reason) => round.nullified.filter((vote) => vote.reason === reason).length);
  const reason = REASONS[counts.indexOf(Math.max(...counts))] ?? REASON.noQuorum;
  const proposer = round.drawn?.proposer ?? null;
  const by = (seat: number | null) => (seat === null ? "the drawn seat" : seatName(view, seat));
  // P11: an attested round ends without being nullified, and the next one carries its block on.
  if (round.certificates.attest && !round.certificates.nullify)
    return {
      reason: REASON.noQuorum,
      words: tooFew(round.finality, view.table?.q ?? 0, "finality vote"),
      seat: null,
    };
  if (Math.max(...counts) === 0) return { reason: REASON.followed, words: "the others had skipped it", seat: null };
  switch (reason) {
    case REASON.noCommitment:
      return { reason, words: `no commitment from ${by(round.committer)}`, seat: round.committer };
    case REASON.noProposal:
      return { reason, words: `no proposal from ${by(proposer)}`, seat: proposer };
    case REASON.invalidProposal:
      return { reason, words: `an invalid proposal from ${by(proposer)}`, seat: proposer };
    case REASON.bodyMissing:
      return { reason, words: "the block's transactions were missing", seat: proposer };
    default:
      return { reason, words: tooFew(round.attested, view.table?.q ?? 0, "signature"), seat: null };
  }
}

/** P44. */
export const skipWords = (view: View, { seat, height, round }: Silence): string =>
  `Skipped: ${seatName(view, seat)} has not voted since round ${height}/${round}`;

/** Votes are counted after the round too, so a quorum may have arrived after its deadline. */
const tooFew = ({ length }: readonly VoteView[], q: number, what: string): string =>
  length >= q ? `the ${what}s came too late` : `only ${length} of ${countOf(q, what)}`;

/** Rounds of this height that this tab entered and that are over. The result of skipped ones is unknown here. */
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

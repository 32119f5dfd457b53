/** Explains a failed round to a first visitor, in the terms of the whitepaper's three edge cases. */

import { countOf } from "@/lib/base/words";
import { REASON } from "@/lib/protocol/chain/votes";
import { currentRound, hasTimedOut } from "@/lib/trace/phase";
import type { RoundView, View } from "@/lib/trace/view";
import { atStart } from "./names";
import { asOf } from "./pastSeats";
import { failureOf, lastFailed, listWords, seatName, skippedAt, tallyOf } from "./rounds";

export interface FailureStory {
  readonly height: number;
  readonly round: number;
  /** "no commitment from Ada.", or whole sentences if the round is stuck. */
  readonly text: string;
  /** True if it is the current round, which cannot end without a quorum. */
  readonly isStuck: boolean;
}

/**
 * The last failed round; null if this tab has seen none.
 * @param paused the seats that this page knows to be paused
 * @param isStalled true without a quorum. A round that has timed out then counts, because it cannot end.
 */
export function failureStory(now: View, paused: readonly number[] = [], isStalled = false): FailureStory | null {
  const stalled = isStalled ? timedOutRound(now) : null;
  const last = stalled ?? lastFailed(now);
  if (last === null) return null;
  const { height, round } = last;
  const view = asOf(now, height);
  const { words, seat } = failureOf(now, round);
  const note = seat !== null && paused.includes(seat) ? ` ${atStart(seatName(view, seat))} is paused.` : "";
  const needed = countOf(now.table?.q ?? 0, "validator votes", "validators vote");
  const text =
    stalled === null
      ? `${words}.${note}`
      : `${atStart(causeOf(view, round))}${note} The round cannot end until ${needed}.`;
  return { height, round: round.round, text, isStuck: stalled !== null };
}

/** For a tab that has seen no round fail, as after a reload: the last failure that its blocks prove, if any. */
export function unseenFailureWords(view: View): string | null {
  const block = view.blocks.findLast(({ height, finalRound }) => (finalRound ?? 0) > skippedAt(view, height));
  return block === undefined ? null : `A round of #${block.height} failed, but this tab has no recording of it.`;
}

function timedOutRound(view: View): ReturnType<typeof lastFailed> {
  const round = currentRound(view);
  return round?.nullified.length && hasTimedOut(view, round) ? { height: view.height, round } : null;
}

/** The reason is the one that most validators signed (P10), so this tab may have seen more of the round, or less. */
export function causeOf(view: View, round: RoundView): string {
  if (round.skipped !== undefined)
    return `Nobody waited for ${seatName(view, round.skipped.seat)}, which had not voted since #${round.skipped.height}.`;
  const committer = seatName(view, round.committer);
  const proposer = round.drawn && seatName(view, round.drawn.proposer);
  const drew = `The VRF commitment of ${committer} drew ${proposer === null ? "a proposer" : `${proposer} to propose`}`;
  switch (failureOf(view, round).reason) {
    case REASON.noCommitment:
      return proposer === null
        ? `${committer} was the committer, but its VRF commitment did not arrive, so no proposer was drawn.`
        : `${committer} was the committer, but its VRF commitment did not arrive in time.`;
    case REASON.noProposal:
      return `${drew}, but no block arrived${round.proposal === null ? "" : " in time"}.`;
    case REASON.invalidProposal:
      return `${drew}, but its block was invalid.`;
    case REASON.bodyMissing:
      return `${drew}, but the block's transactions did not arrive.`;
    case REASON.noQuorum:
      return `${proposer ?? "A validator"} proposed a block, but ${signatureWords(view, round)}`;
    default:
      return "This tab has only seen that the other validators gave the round up.";
  }
}

function signatureWords(view: View, { attested, finality, certificates }: RoundView): string {
  const { count, need, missing } = tallyOf(view, certificates.attest ? finality : attested);
  const needed = `${countOf(need, "signature")}${certificates.attest ? " for finality" : ""}`;
  if (count >= need) return `its ${needed} came too late.`;
  return `it got only ${count} of the ${needed} that it needed. ${atStart(someNames(view, missing))} did not sign.`;
}

const NAMES_MAX = 4;

/** The names of a few seats, or the number of many. */
export const someNames = (view: View, seats: readonly number[]): string =>
  seats.length > NAMES_MAX
    ? countOf(seats.length, "validator")
    : listWords(seats.toSorted((a, b) => a - b).map((seat) => seatName(view, seat)));

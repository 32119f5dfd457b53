/** Explains a failed round to a first visitor, in the terms of the whitepaper's three edge cases. */
import { countOf } from "@/lib/base/words";
import { currentRound, hasTimedOut } from "@/lib/trace/phase";
import type { RoundView, View } from "@/lib/trace/view";
import { atStart } from "./names";
import { asOf } from "./pastSeats";
import { failureOf, lastFailed, listWords, seatName, tallyOf } from "./rounds";

export interface FailureStory {
  readonly height: number;
  readonly round: number;
  /** "no commitment from Ada" */
  readonly words: string;
  readonly cause: string;
  readonly outcome: string;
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
  const { words, reason, seat } = failureOf(now, round);
  const isPaused = seat !== null && paused.includes(seat);
  const cause = `${atStart(causeOf(view, round, reason))}${isPaused ? ` ${atStart(seatName(view, seat))} is paused.` : ""}`;
  const outcome =
    stalled === null
      ? outcomeOf(now, height, round)
      : `The round cannot end until ${countOf(now.table?.q ?? 0, "validator votes", "validators vote")}.`;
  return { height, round: round.round, words, cause, outcome };
}

function timedOutRound(view: View): ReturnType<typeof lastFailed> {
  const round = currentRound(view);
  return round?.nullified.length && hasTimedOut(view, round) ? { height: view.height, round } : null;
}

function outcomeOf({ blocks }: View, height: number, { certificates }: RoundView): string {
  const ended =
    certificates.attest && !certificates.nullify
      ? "The validators went on to the next round"
      : "The validators voted to skip the round";
  const finalRound = blocks.find((it) => it.height === height)?.finalRound ?? null;
  return finalRound === null ? `${ended}.` : `${ended}, and round ${finalRound} finalized block #${height}.`;
}

/**
 * The reason is the one that most validators signed, so this tab may have seen more of the round, or less.
 * @param reason P10
 */
function causeOf(view: View, round: RoundView, reason: number): string {
  const committer = seatName(view, round.committer);
  const proposer = round.drawn && seatName(view, round.drawn.proposer);
  const drew = `The VRF commitment of ${committer} drew ${proposer === null ? "a proposer" : `${proposer} to propose`}`;
  switch (reason) {
    case 1:
      return proposer === null
        ? `${committer} was the committer, but its VRF commitment did not arrive, so no proposer was drawn.`
        : `${committer} was the committer, but its VRF commitment did not arrive in time.`;
    case 2:
      return `${drew}, but no block arrived${round.proposal === null ? "" : " in time"}.`;
    case 3:
      return `${drew}, but its block was invalid.`;
    case 4:
      return `${drew}, but the block's transactions did not arrive.`;
    case 5:
      return `${proposer ?? "A validator"} proposed a block, but ${signatureWords(view, round)}`;
    default:
      return "This tab has only seen that the other validators gave the round up.";
  }
}

function signatureWords(view: View, { attested, finality, certificates }: RoundView): string {
  const { count, need, missing } = tallyOf(view, certificates.attest ? finality : attested);
  const needed = `${countOf(need, "signature")}${certificates.attest ? " for finality" : ""}`;
  if (count >= need) return `its ${needed} came too late.`;
  const names =
    missing.length > NAMES_MAX
      ? countOf(missing.length, "validator")
      : listWords(missing.map((seat) => seatName(view, seat)));
  return `it got only ${count} of the ${needed} that it needed. ${atStart(names)} did not sign.`;
}

const NAMES_MAX = 4;

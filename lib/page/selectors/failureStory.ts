/** Explains a failed round to a first visitor, in the terms of the whitepaper's three edge cases. */
import { countOf } from "@/lib/base/words";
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

/** The last failed round; null if this tab has seen none. @param paused the seats that this page knows to be paused */
export function failureStory(now: View, paused: readonly number[] = []): FailureStory | null {
  const last = lastFailed(now);
  if (last === null) return null;
  const { height, round } = last;
  const view = asOf(now, height);
  const { words, reason, seat } = failureOf(now, round);
  const isPaused = seat !== null && paused.includes(seat);
  const cause = `${atStart(causeOf(view, round, reason))}${isPaused ? ` ${atStart(seatName(view, seat))} is paused.` : ""}`;
  const block = now.blocks.find((it) => it.height === height);
  const ended = round.certificates.attest
    ? "The next round proposed the same block"
    : "The validators voted to skip the round";
  const outcome =
    block?.finalRound == null ? `${ended}.` : `${ended}, and round ${block.finalRound} finalized block #${height}.`;
  return { height, round: round.round, words, cause, outcome };
}

/** @param reason P10 */
function causeOf(view: View, round: RoundView, reason: number): string {
  const committer = seatName(view, round.committer);
  const proposer = round.drawn === null ? "the proposer" : seatName(view, round.drawn.proposer);
  const drew = `The VRF commitment of ${committer} drew ${proposer} to propose`;
  switch (reason) {
    case 1:
      return `${committer} was the committer, but its VRF commitment did not arrive, so no proposer was drawn.`;
    case 2:
      return `${drew}, but no block arrived.`;
    case 3:
      return `${drew}, but its block was invalid.`;
    case 4:
      return `${drew}, but the block's transactions did not arrive.`;
    case 5:
      return `${proposer} proposed a block, but ${signatureWords(view, round)}`;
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

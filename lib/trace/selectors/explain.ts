/**
 * The sentence that explains the current state of the round. It consists of parts, so that seats' names can be
 * highlighted and a countdown can run without the sentence being announced again. It says only what this tab knows.
 */

import { present } from "@/lib/base/assert";
import { countOf } from "@/lib/base/format";
import { REASON } from "@/lib/protocol/chain/votes";
import { currentRound, hasTimedOut, mayMiss, phaseOf, presentUnknown, skippedNow } from "@/lib/trace/phase";
import type { Mode } from "@/lib/trace/trace";
import type { RoundView, View } from "@/lib/trace/view";
import { describeUnknown } from "./catchUp";
import { shownDraw } from "./drawText";
import { failureOf, refusalOf } from "./failure";
import { atStart } from "./names";
import { asOf } from "./pastSeats";
import { failedRounds, isFailure, seatName, skippedAt, someNames, tallyOf } from "./rounds";
import { isSilent } from "./seatSummary";
import type { ShownRound } from "./shownRound";

export type Part =
  | string
  | { readonly seat: number; readonly name: string }
  /** A countdown to this time, milliseconds since the Unix epoch. */
  | { readonly untilMs: number };

export function explain(view: View, nowMs: number): readonly Part[] {
  const unknown = describeUnknown(view);
  if (unknown !== null) return [unknown];
  const round = currentRound(view);
  if (view.table === null || round === undefined) return ["The table has not started yet."];
  const words = NOT_RECEIVING[view.mode.type];
  if (words !== undefined)
    return [`This validator ${words}. This was the state in round ${round.round} of #${view.height}.`];
  const silence = skippedNow(view);
  if (silence !== undefined)
    return [begun(view, silence.seat), ` is not voting, so this round does not wait. ${giveUpTally(view, round)}.`];
  switch (phaseOf(view, nowMs)) {
    case "lobby":
      return ["The table has not started yet."];
    case "clearing":
      return clearing(round);
    case "commit":
      if (mayMiss(view, round.committer)) return unlinked(view, round.committer, "the draw");
      return [
        begun(view, round.committer),
        isAway(view, round.committer) ? " is not voting" : " is the committer",
        ". Without its commitment the round times out in ",
        deadlineOf(round),
        ".",
      ];
    case "rest":
      return idling(view, round);
    case "propose":
      return proposing(view, round, nowMs);
    case "attest":
      return attesting(view, round);
    case "finalize":
      return finalizing(view, round);
    case "givenUp":
      return givenUp(view, round);
    case "overdue":
      return overdue(view, round);
  }
}

/** Names the committer, and then its draw. The text stays the same from the draw until the next round is shown. Empty if the view is out of date. */
export function headline(round: ShownRound | undefined, view: View): readonly Part[] {
  if (round === undefined || NOT_RECEIVING[view.mode.type] !== undefined) return [];
  const { height, committer, drawn } = round;
  const then = asOf(view, height);
  const head = [`Block ${height}: `, named(then, committer)];
  const isOver = round.outcome !== null || hasTimedOut(view, round);
  if (drawn === null && round.outcome === "final") return [`Block ${height}: this tab did not see the draw.`];
  if (drawn === null && mayMiss(view, committer)) return [...head, ` ${isOver ? "was" : "is"} the committer.`];
  if (drawn === null) return [...head, ` ${isOver ? "was" : "is"} due to draw the proposer.`];
  const { value, modulus, seat } = present(shownDraw(round, view), "the draw of a started table");
  return [`Block ${height}: VRF commitment ${value} mod ${modulus} = ${seat}, so `, named(then, seat), " is proposer."];
}

/** How a finished round has ended. */
export function explainOutcome(round: ShownRound, view: View): readonly Part[] {
  if (round.outcome === "failed") return [`Round ${round.round} failed${why(view, round)}. ${sequel(view, round)}.`];
  const txCount = view.blocks.at(-1)?.txCount ?? 0;
  return [
    `A quorum signed, so the ${txCount === 0 ? "empty block" : `block of ${countOf(txCount, "transaction")}`} is final.`,
  ];
}

/** P44: skipped rounds are over too soon to be shown, so the failed round before them names them. */
function sequel(view: View, failed: RoundView): string {
  const later = failedRounds(view).filter(({ round }) => round > failed.round);
  const seats = new Set(later.flatMap(({ skipped }) => skipped?.seat ?? []));
  const [first, last] = [later[0]?.round, later.at(-1)?.round];
  if (seats.size === 0) return "The next round is starting";
  const rounds =
    first === last ? `Round ${first} was` : `Rounds ${first} ${later.length === 2 ? "and" : "to"} ${last} were`;
  return `${rounds} skipped without waiting for ${someNames(view, [...seats])}`;
}

/** Modes in which the validator receives nothing, so a countdown or a tally would be out of date. */
const NOT_RECEIVING: Readonly<Partial<Record<Mode["type"], string>>> = {
  paused: "is paused",
  halted: "has halted",
  stopped: "has stopped",
};

const isAway = (view: View, seat: number): boolean => view.seats[seat]?.silence !== undefined || isSilent(view, seat);

const deadlineOf = ({ enteredAt, deadlineMs }: RoundView): Part => ({ untilMs: enteredAt + deadlineMs });

const unlinked = (view: View, leader: number, what: string): readonly Part[] => [
  "This tab watches without a link to ",
  named(view, leader),
  `, so it may not see ${what}.`,
];

/** A countdown of less than a second is not displayed. */
const clearing = ({ enteredAt, clearingMs }: RoundView): readonly Part[] =>
  clearingMs < 1_000
    ? ["The round begins with a short wait, so that slower validators can catch up."]
    : [
        "The round begins with a wait of ",
        { untilMs: enteredAt + clearingMs },
        ", so that slower validators can catch up.",
      ];

/** Idle mode has no countdown, so that the page need not draw. */
function idling(view: View, { drawn }: RoundView): readonly Part[] {
  if (drawn === null) return [];
  const who = named(view, drawn.proposer);
  if (isAway(view, drawn.proposer))
    return ["There is nothing to order, and the table is idle. It is the turn of ", who, ", who is not voting."];
  return [
    "There is nothing to order, and the table is idle: ",
    who,
    " will propose the next transaction, or an empty block after a minute.",
  ];
}

function proposing(view: View, round: RoundView, nowMs: number): readonly Part[] {
  const { drawn, enteredAt, idleMs } = round;
  if (drawn === null) return [];
  const head: Part[] = [begun(view, drawn.proposer), " "];
  if (isAway(view, drawn.proposer))
    return [...head, "is not voting. Without a block the round times out in ", deadlineOf(round), "."];
  // P7: with an empty pool the proposer waits. This tab's pool stands for the proposer's.
  const emptyAt = enteredAt + idleMs;
  if (view.pool.waiting === 0 && nowMs < emptyAt)
    return [...head, "waits for a transaction. Without one, an empty block is due in ", { untilMs: emptyAt }, "."];
  if (mayMiss(view, drawn.proposer)) return unlinked(view, drawn.proposer, "the proposal");
  return [...head, "must propose a block. Without one the round times out in ", deadlineOf(round), "."];
}

function attesting(view: View, round: RoundView): readonly Part[] {
  const { proposal } = round;
  if (proposal === null) return [];
  const who = begun(view, proposal.proposer);
  const refusal = refusalOf(round);
  if (refusal !== null) return [who, ` proposed a block that this tab refused: ${refusal}.`];
  const { count, need } = tallyOf(view, round.attested);
  const what =
    proposal.carriedFrom === null
      ? `proposed ${describeBlock(proposal.txCount)}`
      : `carries over the block of round ${proposal.carriedFrom}`;
  const here = countOf(count, "attestation", "attestations");
  return [
    who,
    ` ${what}. ${here} received, ${countOf(need, "is", "are")} needed before the round times out in `,
    deadlineOf(round),
    ".",
  ];
}

function finalizing(view: View, round: RoundView): readonly Part[] {
  const { count, need } = tallyOf(view, round.finality);
  const here = countOf(count, "finality vote", "finality votes");
  return [`A quorum has attested the block. ${here} received, ${countOf(need, "is", "are")} needed.`];
}

function givenUp(view: View, round: RoundView): readonly Part[] {
  return [`${givingUp(view, round)} before it timed out here${why(view, round)}.`];
}

function overdue(view: View, round: RoundView): readonly Part[] {
  return [`The round timed out${why(view, round)}. ${giveUpTally(view, round)}.`];
}

const giveUpTally = (view: View, round: RoundView): string =>
  `${givingUp(view, round)}, ${countOf(tallyOf(view, round.nullified).need, "is", "are")} needed`;

function givingUp(view: View, round: RoundView): string {
  const { count, of } = tallyOf(view, round.nullified);
  return `${count} of ${countOf(of, "seat")} ${count === 1 ? "has" : "have"} voted to give up round ${round.round}`;
}

function why(view: View, round: RoundView): string {
  const { reason, words } = failureOf(view, round);
  return reason === REASON.followed ? "" : `: ${words}`;
}

const named = (view: View, seat: number): Part => ({ seat, name: seatName(view, seat) });

const begun = (view: View, seat: number): Part => ({ seat, name: atStart(seatName(view, seat)) });

const describeBlock = (txCount: number): string =>
  txCount === 0 ? "an empty block" : `a block of ${countOf(txCount, "transaction")}`;

/** As text: for screen readers, and for tests. */
export const plain = (parts: readonly Part[], nowMs: number): string =>
  parts
    .map((part) => (typeof part === "string" ? part : "name" in part ? part.name : countdown(part.untilMs, nowMs)))
    .join("");

/**
 * "3.4 s", "47 s": the time left, in whole seconds while it is long. It is rounded down, so that no round seems longer
 * than it is. After the deadline it stays at 0.1 s until the page displays the result.
 *
 * @param nowMs as untilMs, milliseconds since the Unix epoch
 */
export function countdown(untilMs: number, nowMs: number): string {
  const leftMs = untilMs - nowMs;
  if (leftMs >= LONG_MS) return `${Math.floor(leftMs / 1_000)} s`;
  return `${(Math.max(1, Math.floor(leftMs / 100)) / 10).toFixed(1)} s`;
}

/** Above this, tenths of a second are not displayed. */
const LONG_MS = 5_000;

/**
 * What a screen reader announces: at most one sentence a round; null if nothing ended. Empty blocks are not announced,
 * because a table may make one every second.
 */
export function announcement(before: View, view: View): string | null {
  if (presentUnknown(before) !== null || presentUnknown(view) !== null) return null;
  const announced = view.blocks.findLast(
    ({ height, txCount, finalRound }) =>
      height > before.tip.height && (txCount > 0 || (finalRound ?? 0) > skippedAt(view, height)),
  );
  if (announced !== undefined)
    return `Block ${announced.height} is final, ${countOf(announced.txCount, "transaction")}.`;
  const now = currentRound(view);
  const ended = before.rounds.find(({ round }) => now !== undefined && round === now.round - 1);
  if (view.height !== before.height || ended === undefined || currentRound(before)?.round !== ended.round) return null;
  const failed = view.rounds.find(({ round }) => round === ended.round) ?? ended;
  if (!isFailure(failed)) return null;
  return `Round ${ended.round} of block ${view.height} failed: ${failureOf(view, failed).words}.`;
}

/** The numbered explanation of one round. Each step names the moment of the trace that shows it, and the reason for its rule. */
import { countOf, withSeat } from "@/lib/base/words";
import type { ActiveFault } from "@/lib/trace/fault";
import { currentRound, hasTimedOut } from "@/lib/trace/phase";
import type { TraceEvent } from "@/lib/trace/trace";
import type { RoundView, View, VoteView } from "@/lib/trace/view";
import { failureOf } from "./failure";
import { atStart } from "./names";
import { asOf } from "./pastSeats";
import type { Topic } from "./reasons";
import { eventsOf, type RoundEvents } from "./roundEvents";
import { isFailure, letterOf, seatName, sidesOf, someNames, tallyOf } from "./rounds";

export interface RoundStep {
  readonly round: number;
  readonly text: string;
  readonly topic: Topic;
  /** The step shows the view after this event, at the time `atMs`. */
  readonly seq: number;
  readonly atMs: number;
}

export interface RecordedRound {
  /** The view in which the round began, or the first one that the history has. */
  readonly first: View;
  /** From then to the round's last event. */
  readonly events: readonly TraceEvent[];
  /** The view after them. */
  readonly view: View;
  /** True if another round of the same height followed. */
  readonly hasFailed: boolean;
}

export interface RoundSteps {
  /** "no commitment from Ada"; null if the round has neither failed nor timed out. */
  readonly failure: string | null;
  readonly steps: readonly RoundStep[];
}

export interface Told {
  readonly text: string;
  readonly topic: Topic;
  /** The event that shows it; absent if something did not happen. */
  readonly event?: TraceEvent | undefined;
  /** The moment to display, if that is not the event's. */
  readonly moment?: { readonly seq: number; readonly at?: number };
}

/** @param newest the view at the end of the height's last round so far */
export function roundSteps(recorded: RecordedRound, newest: View): RoundSteps {
  const { first, events } = recorded;
  // P28: the block of this height may have seated other validators.
  const [view, last] = [asOf(recorded.view, recorded.view.height), asOf(newest, newest.height)];
  const atEnd = currentRound(view);
  if (atEnd === undefined) return { failure: null, steps: [] };
  // Votes and evidence are counted after the round too, and the grid shows them.
  const round = last.rounds.find((it) => it.round === atEnd.round) ?? atEnd;
  // A round that this tab has left may still decide its height.
  const hasFailed = recorded.hasFailed && !round.certificates.finality;
  const seen = eventsOf(events, view.height, round.round);
  const isUndecided = view.tip.height < view.height && !round.certificates.attest;
  const isStalled = isUndecided && round.nullified.length > 0 && hasTimedOut(view, round);
  const faults = [...first.faults, ...events.filter((event) => event.type === "fault")];
  const told = [
    ...beginning(view, round, seen),
    ...(hasFailed || isStalled ? failing(view, round, seen, hasFailed, faults) : succeeding(last, round, seen)),
  ];
  // Nothing is due before the clearing phase ends, but a round may be skipped earlier (P44).
  let [seq, atMs] = [first.seq, isFailure(round) ? clearedAt(round) : round.enteredAt];
  const steps = told.map(({ text, topic, event, moment = event }) => {
    seq = Math.max(seq, moment?.seq ?? seq);
    atMs = Math.max(atMs, moment?.at ?? atMs);
    return { round: round.round, text: atStart(text), topic, seq, atMs };
  });
  const failure = hasFailed || isStalled ? failureOf(view, round).words : null;
  return { failure, steps: hasFailed ? [...steps, ...recovery(last)] : steps };
}

const clearedAt = ({ enteredAt, clearingMs }: RoundView): number => enteredAt + clearingMs;

export function beginning(view: View, { committer, drawn }: RoundView, seen: RoundEvents): Told[] {
  const name = (seat: number) => withSeat(seatName(view, seat), seat);
  const text = `The round began; it was the turn of ${name(committer)} to commit.`;
  const told: Told[] = [{ text, topic: "turn", event: seen.entered }];
  if (drawn !== null)
    told.push({
      text: `The commitment arrived and drew ${name(drawn.proposer)} to propose.`,
      topic: "draw",
      event: seen.drawn,
    });
  return told;
}

/**
 * The cause, and how the round ended or why it cannot.
 * @param faults those that this page had injected during the round
 */
export function failing(
  view: View,
  round: RoundView,
  { nullified, attested, votedFinal, fault }: RoundEvents,
  hasEnded: boolean,
  faults: readonly ActiveFault[],
): Told[] {
  const { cause, topic } = failureOf(view, round);
  const text = [cause, ...injected(view, faults)].join(" ");
  const end = { seq: view.seq, at: view.at };
  if (round.certificates.attest && !round.certificates.nullify)
    return [
      { text, topic, event: votedFinal.at(-1), moment: end },
      {
        text: "A quorum had attested the block, so the next proposer must propose it again.",
        topic: "carried",
        event: attested.at(-1),
        moment: end,
      },
    ];
  // The moment before the first vote to give up, unless the text counts signatures that came later.
  const [firstVote] = nullified;
  const seq = Math.max(firstVote === undefined ? view.seq : firstVote.seq - 1, attested.at(-1)?.seq ?? 0);
  const { count, of, need } = tallyOf(view, round.nullified);
  // The step shows the round's end, and further votes to give up may have come after it.
  const givenUpBy = view.rounds.find((it) => it.round === round.round)?.nullified ?? [];
  // A tab that is cut off cannot tell whether the others have moved on.
  const ending = !hasEnded
    ? `As far as this tab knows, only ${count} of ${of} ${count === 1 ? "has" : "have"} voted to give up the round. It cannot end until a quorum of ${need} has voted, so this tab waits.`
    : count >= need || round.certificates.nullify
      ? `${voters(view, givenUpBy)} voted to give up the round, so the next seat has its turn.`
      : "The table went on to a later round. This tab did not see how this one ended.";
  return [
    { text, topic, event: fault ?? attested.at(-1), moment: { seq, at: (firstVote ?? view).at } },
    { text: ending, topic: hasEnded ? "giveUp" : "wait", event: nullified.at(-1), moment: end },
  ];
}

/** No message shows these faults: a partition looks like a silent leader. */
function injected(view: View, faults: readonly ActiveFault[]): string[] {
  const told = (words: string, ...types: readonly string[]): string[] => {
    const seats = new Set(faults.flatMap(({ seat, fault }) => (types.includes(fault.type) ? [seat] : [])));
    return seats.size === 0 ? [] : [`This page had ${words} ${someNames(view, [...seats])}.`];
  };
  return [
    ...told("paused", "pause"),
    ...told("cut links of", "cut"),
    ...told("delayed or dropped messages of", "delay", "loss"),
  ];
}

function succeeding(view: View, round: RoundView, seen: RoundEvents): Told[] {
  const { proposal, certificates, finality } = round;
  const told: Told[] = [];
  if (proposal !== null) {
    const block = proposal.txCount === 0 ? "an empty block" : `a block of ${countOf(proposal.txCount, "transaction")}`;
    const again = proposal.carriedFrom === null ? "" : `, which a quorum had attested in round ${proposal.carriedFrom}`;
    const text = `${seatName(view, proposal.proposer)} proposed ${block}${again}.`;
    told.push({ text, topic: again === "" ? "propose" : "carried", event: seen.proposed });
  }
  if (certificates.attest)
    told.push({ text: attestedWords(view, round), topic: "quorum", event: seen.attested.at(-1) });
  const moment = { seq: view.seq, at: view.at };
  if (certificates.finality) {
    const text = `${voters(view, finality)} voted for finality. Block #${view.height} is final.`;
    told.push({ text, topic: "finality", moment });
  } else told.push(...fetched(view).map((text): Told => ({ text, topic: "fetched", moment })));
  return told;
}

function attestedWords(view: View, { attested, signedTwice = [] }: RoundView): string {
  const needs = `which needs ${countOf(view.table?.q ?? 0, "signature")}`;
  const sides = sidesOf(attested);
  const shares = sides.map(({ seats }, at) => `${someNames(view, seats)} attested block ${letterOf(at)}`);
  const proof =
    signedTwice.length === 0 ? "" : ` This tab has proof that ${someNames(view, signedTwice)} signed twice.`;
  return sides.length < 2
    ? `${voters(view, attested)} attested the block, ${needs}.${proof}`
    : `${shares.join("; ")}. Only one block got a quorum, ${needs}.${proof}`;
}

function recovery(view: View): RoundStep[] {
  const round = currentRound(view);
  if (round === undefined) return [];
  if (!round.certificates.finality)
    return fetched(view).map((text) => ({ round: round.round, text, topic: "fetched", seq: view.seq, atMs: view.at }));
  const proposed = round.proposal === null ? "" : `, ${seatName(view, round.proposal.proposer)} proposed`;
  const text = `Then round ${round.round} finalized block #${view.height}: ${seatName(view, round.committer)} committed${proposed}, and ${voters(view, round.finality)} voted for finality.`;
  return [{ round: round.round, text, topic: "again", seq: view.seq, atMs: Math.max(view.at, clearedAt(round)) }];
}

/** A slow tab can get the final block without following the round that decided it. */
function fetched({ height, tip, blocks, rounds }: View): string[] {
  if (tip.height < height) return [];
  const round = blocks.find((block) => block.height === height)?.finalRound ?? null;
  const unseen = rounds.some((it) => it.certificates.finality) ? "" : " This tab did not see the votes arrive.";
  return [`Then ${round === null ? "the table" : `round ${round}`} finalized block #${height}.${unseen}`];
}

/** A tab may learn of a quorum without seeing each of its votes. */
const voters = (view: View, votes: readonly VoteView[]): string =>
  votes.length < (view.table?.q ?? 0)
    ? "a quorum"
    : someNames(
        view,
        votes.map(({ seat }) => seat),
      );

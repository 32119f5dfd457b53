/** The numbered explanation of one round. Each step names the moment of the trace that shows it, and the reason for its rule. */
import { countOf, withSeat } from "@/lib/base/format";
import type { ActiveFault } from "@/lib/trace/fault";
import { currentRound, hasTimedOut } from "@/lib/trace/phase";
import { failureOf } from "@/lib/trace/selectors/failure";
import { atStart } from "@/lib/trace/selectors/names";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import type { Topic } from "@/lib/trace/selectors/reasons";
import { isFailure, letterOf, seatName, sidesOf, someNames, tallyOf } from "@/lib/trace/selectors/rounds";
import type { TraceEvent } from "@/lib/trace/trace";
import type { RoundView, View, VoteView } from "@/lib/trace/view";
import { eventsOf, type RoundEvents } from "./roundEvents";
import { describeFate, type NamedTx, paymentName } from "./roundPayment";

/** How far a round has come. Steps of two traces that have the same number show the same stage. */
export const STAGES = { begin: 0, draw: 1, proposal: 2, attestations: 3, failure: 3, end: 4, final: 5 } as const;
export type Stage = keyof typeof STAGES;

export interface RoundStep {
  readonly round: number;
  readonly stage: Stage;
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
  /** The proposer, if a fault let the attestations reach only that seat, and the round failed. */
  readonly lone?: number;
}

/** The transaction that the steps follow, and the newest view, because a later block may contain it. */
export type Followed = NamedTx & { readonly newest: View };

export interface Told {
  readonly stage: Stage;
  readonly text: string;
  readonly topic: Topic;
  /** The event that shows it; absent if something did not happen. */
  readonly event?: TraceEvent | undefined;
  /** The moment to display, if that is not the event's. */
  readonly moment?: { readonly seq: number; readonly at?: number };
}

/** @param newest the view at the end of the height's last round so far */
export function roundSteps(recorded: RecordedRound, newest: View, followed: Followed | null = null): RoundSteps {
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
  const lone = hasFailed && !round.certificates.attest ? funnelledIn(round, faults) : undefined;
  // That lesson is about the payment that only the proposer has.
  const payment = lone !== undefined && view.pool.shown.some(({ id }) => id === followed?.id) ? null : followed;
  const told = [
    ...beginning(view, round, seen, lone === undefined ? faults : []).map((it, at) =>
      at === 0 && payment ? naming(it, payment, recorded, seen) : it,
    ),
    ...(hasFailed || isStalled ? failing(view, round, seen, hasFailed, faults) : succeeding(last, round, seen)),
  ].map((it) => (lone !== undefined && it.stage === "failure" ? stranding(it, view, lone) : it));
  // Nothing is due before the clearing phase ends, but a round may be skipped earlier (P44).
  let [seq, atMs] = [first.seq, isFailure(round) ? clearedAt(round) : round.enteredAt];
  const steps = told.map(({ stage, text, topic, event, moment = event }) => {
    seq = Math.max(seq, moment?.seq ?? seq);
    atMs = Math.max(atMs, moment?.at ?? atMs);
    return { round: round.round, stage, text: atStart(text), topic, seq, atMs };
  });
  const failure = hasFailed || isStalled ? failureOf(view, round).words : null;
  const all = hasFailed ? [...steps, ...recovery(last)] : steps;
  const withFates = payment === null ? all : all.map((step) => withFate(step, payment, view));
  return { failure, steps: withFates, ...(lone !== undefined && { lone }) };
}

const funnelledIn = ({ proposal }: RoundView, faults: readonly ActiveFault[]): number | undefined =>
  proposal?.txCount && faults.some(({ fault }) => fault.type === "funnel" && fault.to === proposal.proposer)
    ? proposal.proposer
    : undefined;

const stranding = (told: Told, view: View, lone: number): Told => ({
  ...told,
  text: `${seatName(view, lone)} proposed a block. This page let the attestations reach only ${seatName(view, lone)}, so the others never saw a quorum.`,
  topic: "oneRound",
});

/** The first step shows the payment in the mempool, unless it arrived after the proposal or the deadline. */
function naming(told: Told, payment: NamedTx, { events }: RecordedRound, seen: RoundEvents): Told {
  const pooled = events.find((event) => event.type === "pooled" && event.ids.includes(payment.id));
  const next = [seen.proposed, seen.attested[0], seen.nullified[0]].flatMap((event) => event?.seq ?? []);
  if (pooled !== undefined && pooled.seq > Math.min(...next))
    return { ...told, text: `${told.text} ${paymentName(payment)} arrived later in this round.` };
  const text = `${paymentName(payment)} was waiting for a block. ${told.text}`;
  // The mempool's size is recorded after its transactions.
  const moment = pooled && events.find(({ type, seq }) => type === "pool" && seq > pooled.seq);
  return { ...told, text, ...(moment && { moment }) };
}

/** @param view at the end of the explained round */
function withFate(step: RoundStep, payment: Followed, view: View): RoundStep {
  const fate =
    STAGES[step.stage] < STAGES.end ? null : describeFate(payment, step.stage === "end" ? view : payment.newest);
  return fate === null ? step : { ...step, text: `${step.text.replace(/ Block #\d+ is final\.$/, "")} ${fate}` };
}

/** " of 5". Empty while it is unknown whether the round will fail. An open round that has failed has one more step to come. */
export const stepCount = ({ steps, failure, isOpen }: RoundSteps & { readonly isOpen: boolean }): string =>
  isOpen && failure === null ? "" : ` of ${steps.length + Number(isOpen)}`;

/** The first step comes before the draw, also if the commitment had arrived early (P5). */
export const beforeDraw = (view: View, height: number): View =>
  view.height === height
    ? {
        ...view,
        rounds: view.rounds.map((it) => (it === currentRound(view) && !it.proposal ? { ...it, drawn: null } : it)),
      }
    : view;

const clearedAt = ({ enteredAt, clearingMs }: RoundView): number => enteredAt + clearingMs;

export function beginning(
  view: View,
  { committer, drawn }: RoundView,
  seen: RoundEvents,
  faults: readonly ActiveFault[] = [],
): Told[] {
  const cuts = faults.filter(({ fault }) => fault.type === "cut");
  const isBeforeCut = drawn !== null && cuts.length > 0 && cuts.every(({ sinceMs }) => sinceMs > drawn.at);
  const name = (seat: number) => withSeat(seatName(view, seat), seat);
  const text = `The round began; it was the turn of ${name(committer)} to commit a random value.`;
  const told: Told[] = [{ stage: "begin", text, topic: "turn", event: seen.entered }];
  if (drawn !== null)
    told.push({
      stage: "draw",
      text: `The commitment arrived${isBeforeCut ? " before the links were cut," : ""} and drew ${name(drawn.proposer)} to propose.`,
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
      { stage: "failure", text, topic, event: votedFinal.at(-1), moment: end },
      {
        stage: "end",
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
    { stage: "failure", text, topic, event: fault ?? attested.at(-1), moment: { seq, at: (firstVote ?? view).at } },
    { stage: "end", text: ending, topic: hasEnded ? "giveUp" : "wait", event: nullified.at(-1), moment: end },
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
    ...(describeSplit(view, faults) ?? told("cut links of", "cut")),
    ...told("delayed or dropped messages of", "delay", "loss"),
  ];
}

/** Null unless the cuts divide the whole table in two. */
function describeSplit(view: View, faults: readonly ActiveFault[]): string[] | null {
  const cuts = faults.flatMap(({ seat, fault }) => (fault.type === "cut" ? [{ seat, seats: fault.seats }] : []));
  const other = cuts[0]?.seats ?? [];
  const side = new Set(cuts.flatMap(({ seat, seats }) => (String(seats) === String(other) ? [seat] : [])));
  if (side.size + other.length !== view.table?.n) return null;
  return [`The table was split: ${someNames(view, [...side])} could not reach ${someNames(view, other)}.`];
}

function succeeding(view: View, round: RoundView, seen: RoundEvents): Told[] {
  const { proposal, certificates, finality } = round;
  const told: Told[] = [];
  if (proposal !== null) {
    const block = proposal.txCount === 0 ? "an empty block" : `a block of ${countOf(proposal.txCount, "transaction")}`;
    const again = proposal.carriedFrom === null ? "" : `, which a quorum had attested in round ${proposal.carriedFrom}`;
    const text = `${seatName(view, proposal.proposer)} proposed ${block}${again}.`;
    told.push({ stage: "proposal", text, topic: again === "" ? "propose" : "carried", event: seen.proposed });
  }
  if (certificates.attest) told.push(attesting(view, round, seen));
  const moment = { seq: view.seq, at: view.at };
  if (certificates.finality) {
    const text = `${voters(view, finality)} voted for finality. Block #${view.height} is final.`;
    told.push({ stage: "final", text, topic: "finality", moment });
  } else told.push(...fetched(view).map((text): Told => ({ stage: "final", text, topic: "fetched", moment })));
  return told;
}

/** The step ends before the first finality vote if it can, and leaves out attestations that came later. */
function attesting(view: View, round: RoundView, { all, attested, votedFinal }: RoundEvents): Told {
  const certified = all.find((event) => event.type === "certified" && event.certificate.type === "attest");
  const untilSeq = Math.max(certified?.seq ?? 0, votedFinal[0]?.seq ?? Number.POSITIVE_INFINITY);
  const late = sidesOf(round.attested).length > 1 ? [] : attested.filter(({ seq }) => seq > untilSeq);
  const shown = round.attested.filter(({ seat }) => !late.some((vote) => vote.seat === seat));
  const event = attested.findLast((vote) => !late.includes(vote));
  const moment = certified !== undefined && certified.seq > (event?.seq ?? 0) ? certified : event;
  const text = describeAttested(view, { ...round, attested: shown });
  return { stage: "attestations", text, topic: "quorum", event, ...(moment && { moment }) };
}

function describeAttested(view: View, { attested, signedTwice = [] }: RoundView): string {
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
  const common = { round: round.round, stage: "final", seq: view.seq } as const;
  if (!round.certificates.finality)
    return fetched(view).map((text) => ({ ...common, text, topic: "fetched", atMs: view.at }));
  const proposed = round.proposal === null ? "" : `, ${seatName(view, round.proposal.proposer)} proposed`;
  const text = `Then round ${round.round} finalized block #${view.height}: ${seatName(view, round.committer)} committed${proposed}, and a quorum signed.`;
  return [{ ...common, text, topic: "again", atMs: Math.max(view.at, clearedAt(round)) }];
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

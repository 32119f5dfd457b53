/**
 * Explains why a round failed: from the votes that nullified it back to the message that was missing or refused, and
 * the seat that owed it. It uses the trace of one tab, so it says what this tab knows.
 */

import { countOf, withSeat } from "@/lib/base/words";
import { committerOf } from "@/lib/protocol/chain/delegation";
import { REASON } from "@/lib/protocol/chain/votes";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { REASON_WORDS } from "./eventWords";
import { atStart, calledIn } from "./names";
import { listWords, REASONS } from "./rounds";
import { createSeatFaults } from "./seatFaults";

export interface Why {
  /** P10's reason that most seats signed, except for having followed others. */
  readonly reason: number;
  /** The seat whose message was missing or refused; null if it was no single one. */
  readonly seat: number | null;
  /** "no commitment (seat 2)" */
  readonly short: string;
  /** From the start of the round to its end. */
  readonly steps: readonly WhyStep[];
}

export interface WhyStep {
  readonly text: string;
  /** The event that shows it; null if something did not happen. */
  readonly seq: number | null;
}

type Of<T extends TraceEvent["type"]> = Extract<TraceEvent, { type: T }>;

interface RoundEvents {
  readonly entered: Of<"entered"> | undefined;
  readonly drawn: Of<"drawn"> | undefined;
  readonly proposed: Of<"proposed"> | undefined;
  readonly refused: Of<"refused"> | undefined;
  readonly skipped: Of<"skipped"> | undefined;
  readonly attested: readonly Of<"counted">[];
  readonly votedFinal: readonly Of<"counted">[];
  readonly nullified: readonly Of<"counted">[];
  readonly certified: Of<"certified"> | undefined;
}

/** Null if this trace does not show that the round failed. @param events of one session, oldest first */
export function whyFailed(
  events: readonly TraceEvent[],
  height: number,
  round: number,
  table: View["table"],
): Why | null {
  const seen = eventsOf(events, height, round);
  if (seen.certified === undefined && isCarriedOn(events, height, round)) return notFinal(seen, table);
  if (seen.nullified.length === 0 || (seen.certified === undefined && !isLeft(events, height, round))) return null;
  const reason = reasonOf(seen.nullified);
  const turn = table === null ? null : committerOf(table, height, round);
  const seat = seatOf(reason, seen, turn);
  const name = (of: number): string => calledIn(table?.validators, of);
  const steps = [
    ...beginning(seen, name),
    ...cause(reason, seat, seen, name, table),
    ...absence(events, seat, seen, name),
    ...ending(seen, name),
  ];
  const words = REASON_WORDS[reason] ?? "no reason";
  return { reason, seat, short: seat === null ? words : `${words} (seat ${seat})`, steps };
}

export function eventsOf(events: readonly TraceEvent[], height: number, round: number): RoundEvents {
  const here = events.filter((event) => "round" in event && event.height === height && event.round === round);
  const find = <T extends TraceEvent["type"]>(type: T) => here.find((event): event is Of<T> => event.type === type);
  const counted = here.filter((event): event is Of<"counted"> => event.type === "counted");
  return {
    // A round that was entered again has a new clock (P14).
    entered: here.findLast((event): event is Of<"entered"> => event.type === "entered"),
    drawn: find("drawn"),
    proposed: find("proposed"),
    refused: find("refused"),
    skipped: find("skipped"),
    attested: counted.filter(({ kind }) => kind === "attest"),
    votedFinal: counted.filter(({ kind }) => kind === "finality"),
    nullified: counted.filter(({ kind }) => kind === "nullify"),
    certified: events.find(
      (event): event is Of<"certified"> =>
        event.type === "certified" &&
        event.certificate.type === "nullify" &&
        event.certificate.height === height &&
        event.certificate.round === round,
    ),
  };
}

/** Whether a later round of the same height was entered. */
const isLeft = (events: readonly TraceEvent[], height: number, round: number): boolean =>
  events.some((event) => event.type === "entered" && event.height === height && event.round > round);

/** P11: whether the next round began because the block was attested and not final in time. */
const isCarriedOn = (events: readonly TraceEvent[], height: number, round: number): boolean =>
  events.some(
    (event) =>
      event.type === "entered" && event.cause === "grace" && event.height === height && event.round === round + 1,
  );

function notFinal(seen: RoundEvents, table: View["table"]): Why {
  const name: Name = (seat) => calledIn(table?.validators, seat);
  const { votedFinal, proposed } = seen;
  return {
    reason: REASON.noQuorum,
    seat: null,
    short: "attested, not final in time",
    steps: [
      ...beginning(seen, name),
      { text: "A quorum attested the block.", seq: seen.attested[(table?.q ?? 0) - 1]?.seq ?? proposed?.seq ?? null },
      shortOf("finality vote", votedFinal, name, table),
      { text: "The next round began. Its proposer must propose the same block again, so nothing is lost.", seq: null },
    ],
  };
}

/** The reason that most seats signed; `followed` only if all of them followed others. */
function reasonOf(votes: readonly Of<"counted">[]): number {
  const counts = REASONS.map((reason) => votes.filter((vote) => vote.reason === reason).length);
  const most = Math.max(...counts);
  return (most > 0 && REASONS[counts.indexOf(most)]) || REASON.followed;
}

/** P5, P7: the committer if its commitment was missing, the drawn seat for everything after the draw. */
function seatOf(reason: number, { drawn, proposed }: RoundEvents, committer: number | null): number | null {
  if (reason === REASON.noCommitment) return committer;
  return reason === REASON.noQuorum || reason === REASON.followed
    ? null
    : (drawn?.proposer ?? proposed?.proposer ?? null);
}

type Name = (seat: number) => string;

export function beginning({ entered, drawn }: RoundEvents, name: Name): WhyStep[] {
  const steps: WhyStep[] = [];
  if (entered !== undefined)
    steps.push({
      text: `The round began; it was the turn of ${withSeat(name(entered.committer), entered.committer)} to commit.`,
      seq: entered.seq,
    });
  if (drawn !== undefined)
    steps.push({
      text: `The commitment arrived and drew ${withSeat(name(drawn.proposer), drawn.proposer)} to propose.`,
      seq: drawn.seq,
    });
  return steps;
}

function cause(reason: number, seat: number | null, seen: RoundEvents, name: Name, table: View["table"]): WhyStep[] {
  const within = seen.entered === undefined ? "in time" : `within ${(seen.entered.deadlineMs / 1_000).toFixed(1)} s`;
  const who = seat === null ? "the drawn seat" : withSeat(name(seat), seat);
  const missing = (text: string): WhyStep => ({ text, seq: null });
  if (seen.skipped !== undefined) {
    const silent = withSeat(name(seen.skipped.seat), seen.skipped.seat);
    const text = `Nobody waited for ${silent}, which had let an earlier round time out and had not voted since.`;
    return [{ text, seq: seen.skipped.seq }];
  }
  switch (reason) {
    case REASON.noCommitment:
      return [missing(`No commitment from ${who} arrived ${within}.`)];
    case REASON.noProposal:
      return [missing(`No proposal from ${who} arrived ${within}.`)];
    case REASON.invalidProposal:
      return [
        seen.refused === undefined
          ? missing(`Others refused the proposal of ${who}.`)
          : { text: `The proposal of ${who} was refused: ${seen.refused.detail}.`, seq: seen.refused.seq },
      ];
    case REASON.bodyMissing:
      return [missing(`Transactions of the block that ${who} proposed did not arrive ${within}.`)];
    case REASON.noQuorum:
      return [shortOf("attestation", seen.attested, name, table, seen.proposed)];
    default:
      return [missing("This tab only learned that other validators had skipped the round.")];
  }
}

/** Names the seats whose vote was missing. @param before what happened last if none came */
function shortOf(
  what: string,
  votes: readonly Of<"counted">[],
  name: Name,
  table: View["table"],
  before?: TraceEvent,
): WhyStep {
  const { n = 0, q = 0 } = table ?? {};
  const here = votes.map(({ seat }) => seat);
  const missing = Array.from({ length: n }, (_, seat) => seat).filter((seat) => !here.some((it) => it === seat));
  const by = here.length === 0 ? "" : `: ${listWords(here.map(name))}`;
  // Votes are counted after the round too, so a quorum may have arrived after its deadline.
  if (here.length >= q) return { text: `The ${what}s of a quorum came too late${by}.`, seq: votes[q - 1]?.seq ?? null };
  const gone =
    missing.length === 0 ? "" : `; none from ${listWords(missing.map((seat) => withSeat(name(seat), seat)))}`;
  return {
    text: `Only ${here.length} of ${countOf(q, what)} arrived${by}${gone}.`,
    seq: votes.at(-1)?.seq ?? before?.seq ?? null,
  };
}

/** What this tab knows about the seat's silence: injected faults, or no link to it. */
function absence(events: readonly TraceEvent[], seat: number | null, { entered }: RoundEvents, name: Name): WhyStep[] {
  if (seat === null || entered === undefined) return [];
  const seatFaults = createSeatFaults();
  for (const event of events) if (event.seq <= entered.seq) seatFaults.take(event);
  const faults = seatFaults.faults(seat);
  const lost = seatFaults.lost(seat);
  const steps: WhyStep[] = [];
  if (faults.length > 0) {
    const kinds = listWords([...new Set(faults.map(({ fault }) => fault.type))]);
    steps.push({ text: `${atStart(name(seat))} had injected faults: ${kinds}.`, seq: faults.at(-1)?.seq ?? null });
  }
  if (lost !== undefined) steps.push({ text: `The link to ${name(seat)} was down.`, seq: lost.seq });
  return steps;
}

function ending({ nullified, certified }: RoundEvents, name: Name): WhyStep[] {
  const who = listWords(nullified.map(({ seat }) => name(seat)));
  const seq = certified?.seq ?? nullified.at(-1)?.seq ?? null;
  return [{ text: `${atStart(who)} voted to skip the round, and the next one began.`, seq }];
}

/** The numbered explanation of one round. Each step names the moment of the trace that shows it. */
import { countOf } from "@/lib/base/words";
import { currentRound } from "@/lib/trace/phase";
import type { TraceEvent } from "@/lib/trace/trace";
import type { RoundView, View, VoteView } from "@/lib/trace/view";
import { causeOf, someNames } from "./failureStory";
import { atStart } from "./names";
import { failureOf, seatName } from "./rounds";
import { beginning, eventsOf } from "./whyFailed";

export interface RoundStep {
  readonly round: number;
  readonly text: string;
  /** The step shows the view after this event, at the time `atMs`. */
  readonly seq: number;
  readonly atMs: number;
}

export interface RecordedRound {
  /** From the round's first event to its last. */
  readonly events: readonly TraceEvent[];
  /** The view after them. */
  readonly view: View;
  /** True if another round of the same height followed. */
  readonly hasFailed: boolean;
}

export interface RoundSteps {
  /** "no commitment from Ada"; null if the round has not failed. */
  readonly failure: string | null;
  readonly steps: readonly RoundStep[];
}

interface Told {
  readonly text: string;
  readonly seq: number | null | undefined;
  readonly atMs?: number;
}

/** @param last the view at the end of the height's last round so far */
export function roundSteps({ events, view, hasFailed }: RecordedRound, last: View): RoundSteps {
  const round = currentRound(view);
  if (round === undefined) return { failure: null, steps: [] };
  const seen = eventsOf(events, view.height, round.round);
  const told: readonly Told[] = [
    ...beginning(seen, (seat) => seatName(view, seat)),
    ...(hasFailed ? failing(view, round, seen) : succeeding(view, round, seen)),
  ];
  // Nothing is due before the clearing phase ends.
  let [seq, atMs] = [events[0]?.seq ?? view.seq, clearedAt(round)];
  const steps = told.map((step) => {
    seq = Math.max(seq, step.seq ?? seq);
    atMs = Math.max(atMs, step.atMs ?? events.find((event) => event.seq === seq)?.at ?? atMs);
    return { round: round.round, text: atStart(step.text), seq, atMs };
  });
  return hasFailed
    ? { failure: failureOf(view, round).words, steps: [...steps, ...recovery(last)] }
    : { failure: null, steps };
}

type Seen = ReturnType<typeof eventsOf>;

const clearedAt = ({ enteredAt, clearingMs }: RoundView): number => enteredAt + clearingMs;

function failing(view: View, round: RoundView, { nullified: [firstVote], attested }: Seen): Told[] {
  const { certificates, nullified } = round;
  const text = causeOf(view, round);
  if (certificates.attest && !certificates.nullify)
    return [
      { text, seq: view.seq },
      { text: "A quorum had attested the block, so the next proposer must propose it again.", seq: view.seq },
    ];
  // The moment before the first vote to skip, unless the text counts signatures that came later.
  const seq = Math.max(firstVote === undefined ? view.seq : firstVote.seq - 1, attested.at(-1)?.seq ?? 0);
  return [
    { text, seq, atMs: (firstVote ?? view).at },
    { text: `${voters(view, nullified)} voted to skip the round, so the next seat has its turn.`, seq: view.seq },
  ];
}

function succeeding(view: View, { certificates, attested, finality }: RoundView, seen: Seen): Told[] {
  const { proposed } = seen;
  const told: Told[] = [];
  if (proposed !== undefined) {
    const block = proposed.txCount === 0 ? "an empty block" : `a block of ${countOf(proposed.txCount, "transaction")}`;
    told.push({ text: `${seatName(view, proposed.proposer)} proposed ${block}.`, seq: proposed.seq });
  }
  if (certificates.attest)
    told.push({
      text: `${voters(view, attested)} attested the block, which needs ${countOf(view.table?.q ?? 0, "signature")}.`,
      seq: seen.attested.at(-1)?.seq,
    });
  if (certificates.finality)
    told.push({ text: `${voters(view, finality)} voted for finality. Block #${view.height} is final.`, seq: view.seq });
  else told.push(...fetched(view).map((text) => ({ text, seq: view.seq })));
  return told;
}

function recovery(view: View): RoundStep[] {
  const round = currentRound(view);
  if (round === undefined) return [];
  if (!round.certificates.finality)
    return fetched(view).map((text) => ({ round: round.round, text, seq: view.seq, atMs: view.at }));
  const proposed = round.proposal === null ? "" : `, ${seatName(view, round.proposal.proposer)} proposed`;
  const text = `Then round ${round.round} finalized block #${view.height}: ${seatName(view, round.committer)} committed${proposed}, and ${voters(view, round.finality)} voted for finality.`;
  return [{ round: round.round, text, seq: view.seq, atMs: Math.max(view.at, clearedAt(round)) }];
}

/** A slow tab can get the final block without following the round that decided it. */
function fetched({ height, tip, blocks }: View): string[] {
  if (tip.height < height) return [];
  const round = blocks.find((block) => block.height === height)?.finalRound ?? null;
  return [
    `Then ${round === null ? "the table" : `round ${round}`} finalized block #${height}. This tab did not see the votes arrive.`,
  ];
}

/** A tab may learn of a quorum without seeing each of its votes. */
const voters = (view: View, votes: readonly VoteView[]): string =>
  votes.length < (view.table?.q ?? 0)
    ? "a quorum"
    : someNames(
        view,
        votes.map(({ seat }) => seat),
      );

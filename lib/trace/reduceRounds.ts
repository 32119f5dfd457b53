/** The rounds of the current height, computed from round events. */
import { committerOf } from "@/lib/protocol/chain/delegation";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import type { NullifyReason } from "@/lib/protocol/chain/votes";
import { currentRound } from "./phase";
import type { RoundFact, TraceEvent } from "./trace";
import {
  DECIDED_ROUNDS_MAX,
  type DraftView,
  FAILED_ROUNDS_MAX,
  type RoundView,
  type View,
  type VoteView,
} from "./view";

type EventOf<T> = Extract<TraceEvent, { type: T }>;
type RoundEvent = EventOf<RoundFact["type"]>;

/** Rounds kept of one height, so that a table without a quorum does not fill the page's memory. */
const ROUNDS_SHOWN_MAX = 64;

type Known = Pick<View, "table" | "rounds"> & Partial<Pick<View, "seats">>;

export function reduceRounds(known: Known, event: RoundEvent): readonly RoundView[] {
  switch (event.type) {
    case "entered": {
      // Votes may be counted before their round is entered.
      const { round, committer, clearingMs, idleMs, deadlineMs, at } = event;
      const early = known.rounds.find((it) => it.round === round) ?? emptyRound(round, committer);
      const entered = { ...early, committer, clearingMs, idleMs, deadlineMs, enteredAt: at };
      return withRound(known.rounds, entered).slice(-ROUNDS_SHOWN_MAX);
    }
    case "drawn": {
      const { proposer, beta, at, committer } = event;
      return patch(known, event, () => ({ committer, drawn: { proposer, beta, at } }));
    }
    case "proposed": {
      const { proposer, blockId, carriedFrom, txCount, at } = event;
      return patch(known, event, () => ({ proposal: { proposer, blockId, carriedFrom, txCount, at } }));
    }
    case "refused":
      return withRefusal(known, event);
    case "counted":
      return patch(known, event, (round) => withVote(round, event));
    case "skipped": {
      const { seat, height, round } = event;
      // P44: a node may skip along with the others, before it has a mark of its own.
      const silence = known.seats?.[seat]?.silence ?? { seat, height, round: Math.max(0, round - 1) };
      return patch(known, event, () => ({ skipped: silence }));
    }
    case "certified": {
      const { type } = event.certificate;
      return patch(known, event.certificate, ({ certificates }) => ({
        certificates: { ...certificates, [type]: true },
      }));
    }
  }
}

/** A liar must not get its refusal noted against another round's proposer, nor hide one. */
function withRefusal(known: Known, event: EventOf<"refused">): readonly RoundView[] {
  const { code, detail, blockId } = event;
  if (code === "wrong-proposer")
    return patch(known, event, ({ refused }) => ({ refused: refused ?? { code, detail } }));
  // The verdict on a block names the round in its header, which the proposer of a carried block can choose.
  const own = known.rounds.filter(({ proposal }) => proposal?.blockId === blockId);
  const round = own.find((it) => it.round === event.round) ?? own.at(-1);
  return round === undefined ? known.rounds : withRound(known.rounds, { ...round, refused: { code, detail } });
}

/** Only a message that came from the leader itself says something about that leader. */
export function noteUnverified(view: DraftView, { kind, height, round, from }: EventOf<"message">): void {
  if (height !== view.height || round === null || (kind !== "commitment" && kind !== "proposal")) return;
  // A peer may name any round, and must not add rounds to the view that way.
  const known = view.rounds.find((it) => it.round === round) ?? nextRound(view, round);
  const leader = kind === "commitment" ? known?.committer : known?.drawn?.proposer;
  if (!known || from !== leader || known.unverified?.includes(kind)) return;
  view.rounds = withRound(view.rounds, { ...known, unverified: [...(known.unverified ?? []), kind] });
}

/** P5: a commitment may arrive just before its round is entered. */
const nextRound = (view: View, round: Round): RoundView | null =>
  round === (currentRound(view)?.round ?? -1) + 1 ? notEntered(view.table, view.height, round) : null;

/** Evidence may arrive after its height is decided. */
export function noteSignedTwice(view: DraftView, { height, round, seat }: EventOf<"accused">): void {
  const noted = <R extends RoundView & { readonly height?: Height }>(it: R): R =>
    (it.height ?? view.height) === height && it.round === round && !it.signedTwice?.includes(seat)
      ? { ...it, signedTwice: [...(it.signedTwice ?? []), seat] }
      : it;
  // The event names the present seat, which is the seat at that height only under the present set.
  if (height < view.seatedFrom) return;
  view.rounds = view.rounds.map(noted);
  view.failed = view.failed.map(noted);
  view.decided = view.decided.map(noted);
}

/** The height is decided: its rounds are kept, so that the page can explain them. */
export function closeHeight(view: View): Pick<View, "failed" | "decided"> {
  const { rounds, failed, decided, height, blocks } = view;
  const decidedIn = blocks.findLast((block) => block.height === height)?.finalRound;
  const until = decidedIn ?? currentRound(view)?.round ?? 0;
  const over = rounds.filter(({ round, enteredAt }) => enteredAt > 0 && round < until);
  const all = [...failed, ...over.map((round) => ({ ...round, height }))];
  const kept = all.slice(-FAILED_ROUNDS_MAX);
  // Skipped rounds must not displace the failure that explains them.
  const cause = all.findLast(({ skipped }) => skipped === undefined);
  const deciding = rounds.find(({ round }) => round === decidedIn);
  return {
    failed: cause === undefined || kept.includes(cause) ? kept : [cause, ...kept.slice(1)],
    decided: deciding === undefined ? decided : [...decided, { height, ...deciding }].slice(-DECIDED_ROUNDS_MAX),
  };
}

function withVote(
  round: RoundView,
  { kind, seat, reason, blockId, at }: Extract<RoundEvent, { type: "counted" }>,
): Partial<RoundView> {
  const vote: VoteView = blockId === null ? { seat, at } : { seat, at, blockId };
  if (kind === "attest") return { attested: [...round.attested, vote] };
  if (kind === "finality") return { finality: [...round.finality, vote] };
  return { nullified: [...round.nullified, { ...vote, reason: reason as NullifyReason }] };
}

/** Creates the round if it was not entered yet; it is displayed once it is entered. */
function patch(
  { table, rounds }: Known,
  { height, round: at }: { readonly height: Height; readonly round: Round },
  change: (round: RoundView) => Partial<RoundView>,
): readonly RoundView[] {
  const known = rounds.find(({ round }) => round === at) ?? notEntered(table, height, at);
  return known === null ? rounds : withRound(rounds, { ...known, ...change(known) });
}

function withRound(rounds: readonly RoundView[], changed: RoundView): readonly RoundView[] {
  const place = rounds.findIndex(({ round }) => round === changed.round);
  return place < 0 ? [...rounds, changed].sort((a, b) => a.round - b.round) : rounds.with(place, changed);
}

/** P4: the committer follows from the table. In the lobby there are no rounds, and height 0 is virtual. */
const notEntered = (table: View["table"], height: Height, round: Round): RoundView | null =>
  table === null || height < 1 ? null : emptyRound(round, committerOf(table, height, round));

export const emptyRound = (round: Round, committer: Seat): RoundView => ({
  round,
  enteredAt: 0,
  clearingMs: 0,
  idleMs: 0,
  deadlineMs: 0,
  committer,
  drawn: null,
  proposal: null,
  refused: null,
  attested: [],
  finality: [],
  nullified: [],
  certificates: { attest: false, nullify: false, finality: false },
});

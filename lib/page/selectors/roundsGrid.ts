/** The Rounds grid: what this tab saw each validator do in each recent round. An empty cell means only that it saw nothing. */
import { REASON } from "@/lib/protocol/chain/votes";
import { presentRound } from "@/lib/trace/phase";
import { failureOf, refusalOf } from "@/lib/trace/selectors/failure";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { failedRounds, letterOf, type Side, sidesOf } from "@/lib/trace/selectors/rounds";
import type { BlockSummary } from "@/lib/trace/trace";
import type { RoundView, View, VoteView } from "@/lib/trace/view";
import { COLUMNS_MAX } from "./gridPlan";

export type Mark =
  | ("commit" | "propose" | "attest" | "finality" | "skip")
  /** An attestation in a round with several blocks, and the block's letter. */
  | `attest ${string}`
  | ("noCommit" | "noProposal" | "badCommit" | "badProposal" | "twice")
  /** Added by gridGaps.ts. */
  | ("spareAttest" | "spareFinality" | "spareSkip" | "paused" | "stopped");

export interface Place {
  readonly height: number;
  /** Null for a block that is final by descent (P22). */
  readonly round: number | null;
}

export interface Column extends Place {
  /** `skipped`: it ended early, because its leader had stopped voting (P44). */
  readonly outcome: "final" | "failed" | "skipped" | "open";
  readonly why: string | null;
  /** False if this tab has only the block, as after a reload. Such a round cannot be held. */
  readonly isRecorded: boolean;
  /** The quorum at this height. */
  readonly need: number;
  readonly seen: RoundView | undefined;
  /** By present seat. Null where that validator had no seat at this height. */
  readonly cells: readonly (readonly Mark[] | null)[];
}

/** The newest `count` rounds, oldest first, or earlier ones if `held` would be out of sight. */
export function gridColumns(view: View, count: number, held: Place | null = null): readonly Column[] {
  const all = sourcesOf(view);
  const newest = Math.max(0, all.length - count);
  const at = all.findIndex((it) => isSamePlace(it, held));
  const from = at < 0 ? newest : Math.min(at, newest);
  return all.slice(from, from + count).map((source) => columnOf(view, source));
}

export const isSamePlace = (a: Place, b: Place | null): boolean => a.height === b?.height && a.round === b.round;

/**
 * The view that the grid draws while a round is held. It stands still once it shows how that height ended, so stepping
 * moves no column.
 */
export function steadyView(held: Place, drawn: View, live: View, displayed: View): View {
  const shows = (view: View) => sourcesOf(view).some((it) => isSamePlace(it, held));
  if (drawn.tip.height >= held.height && shows(drawn)) return drawn;
  return [live, drawn].find(shows) ?? displayed;
}

/** The drawn columns in their places, with what has happened in their rounds since, and newer ones where there is room. */
export function fixedColumns(drawn: readonly Column[], view: View, count: number): readonly Column[] {
  const [first = null, last] = [drawn[0], drawn.at(-1)];
  const fresh = gridColumns(view, count, first);
  // The view forgets the votes of old rounds.
  const kept = drawn.map(
    (old) => fresh.find((it) => isSamePlace(it, old) && (it.isRecorded || !old.isRecorded)) ?? old,
  );
  const newer = fresh.filter((it) => last === undefined || compare(it, last) > 0);
  return [...kept, ...newer].slice(0, count);
}

/** Whether a grid that stands still would call a round open whose height has been decided since. */
export const isOutdated = ({ height, outcome }: Column, held: Place | null, live: View): boolean =>
  held !== null && outcome === "open" && height > held.height && height <= live.tip.height;

/** The highest height at which this tab has a vote of the seat's validator. */
export function lastVoteOf(view: View, seat: number): number | null {
  const signed = view.blocks.findLast(({ height, signers }) => signers?.includes(seatAt(view, seat, height)));
  return Math.max(view.seats[seat]?.votedAt ?? 0, signed?.height ?? 0) || null;
}

/** The height at which a validator stopped. Certificates alone cannot tell, because they hold only the first quorum. */
export function stoppedSince(view: View, signingKey: string): number | null {
  const seat = seatOf(view, signingKey);
  if (view.seats[seat]?.votedAt == null || view.behindBy > 0) return null;
  return Math.min((lastVoteOf(view, seat) ?? 0) + 1, view.height);
}

/**
 * The same for a validator whose pause this page did not see begin. Votes after a quorum are not counted, so a slow validator may
 * have voted long after its last known vote. Only a height that has waited for it shows that it had stopped.
 */
export function missedSince(view: View, signingKey: string): number | null {
  const unseen = stoppedSince(view, signingKey);
  if (unseen === null || unseen === view.height) return unseen;
  const seat = seatOf(view, signingKey);
  const failed = [...view.failed, ...failedRounds(view).map((it) => ({ ...it, height: view.height }))];
  const missed = failed.find((it) => it.height >= unseen && failureOf(view, it).seat === seatAt(view, seat, it.height));
  return missed?.skipped?.height ?? missed?.height ?? null;
}

/** Of the seats that are paused in `live`, those that have not voted from the height of `held` on, as seats of `held`. */
export const pausedAt = (held: View, live: View, paused: readonly number[]): readonly number[] =>
  paused
    .filter((seat) => (lastVoteOf(live, seat) ?? 0) < held.height)
    .map((seat) => seatOf(held, live.table?.validators[seat]?.signingKey))
    .filter((seat) => seat >= 0);

interface Source extends Place {
  readonly outcome: Column["outcome"];
  readonly seen: RoundView | undefined;
  readonly block?: BlockSummary;
}

function sourcesOf(view: View): readonly Source[] {
  const { height, blocks, tip } = view;
  const final = blocks.map((block): Source => {
    const seen =
      block.height === height
        ? view.rounds.find(({ round }) => round === block.finalRound)
        : view.decided.find((it) => it.height === block.height);
    return { height: block.height, round: block.finalRound, outcome: "final", seen, block };
  });
  // A round that this tab has left may still decide its height.
  const decidedIn = blocks.findLast((it) => it.height === height)?.finalRound ?? Number.POSITIVE_INFINITY;
  const failedHere = failedRounds(view).flatMap((it) => (it.round < decidedIn ? [{ ...it, height }] : []));
  const failed = [...view.failed, ...failedHere]
    .filter((it) => it.height >= (blocks[0]?.height ?? 0))
    .map(
      (seen): Source => ({
        height: seen.height,
        round: seen.round,
        outcome: seen.skipped ? "skipped" : "failed",
        seen,
      }),
    );
  const seen = tip.height < height ? presentRound(view) : undefined;
  const open: Source[] = seen === undefined ? [] : [{ height, round: seen.round, outcome: "open", seen }];
  const unseen = [...final, ...open]
    .flatMap(roundsBefore)
    .filter((it) => !failed.some((known) => isSamePlace(it, known)));
  return [...failed, ...unseen, ...final, ...open].sort(compare);
}

const compare = (a: Place, b: Place): number =>
  a.height - b.height || (a.round ?? Number.MAX_SAFE_INTEGER) - (b.round ?? Number.MAX_SAFE_INTEGER);

/** A later round shows that the rounds before it failed, even to a tab that did not see them. */
function roundsBefore({ height, round: last }: Place): readonly Source[] {
  if (!last) return [];
  const rounds = Array.from({ length: Math.min(last, COLUMNS_MAX) }, (_, back) => last - 1 - back);
  return rounds.map((round) => ({ height, round, outcome: "failed", seen: undefined }));
}

function columnOf(view: View, source: Source): Column {
  const { height, round, outcome, seen } = source;
  const hasFailed = outcome === "failed" || outcome === "skipped";
  const failure = hasFailed && seen !== undefined ? failureOf(view, seen) : null;
  const sides = sidesOf(seen?.attested ?? []);
  const cells = view.seats.map((_, present) => {
    const seat = seatAt(view, present, height);
    return seat < 0 ? null : marksOf(source, seat, sides, failure?.seat === seat ? failure.reason : null);
  });
  const need = asOf(view, height).table?.q ?? 0;
  return {
    height,
    round,
    outcome,
    need,
    why: failure?.words ?? null,
    isRecorded: (seen?.enteredAt ?? 0) > 0,
    seen,
    cells,
  };
}

/** @param blamedFor P10's reason, if the votes to give up name this seat */
function marksOf(
  { seen, block, round }: Source,
  seat: number,
  sides: readonly Side[],
  blamedFor: number | null,
): readonly Mark[] {
  const isIn = (votes: readonly VoteView[] = []) => votes.some((vote) => vote.seat === seat);
  // P11: a carried block names the proposer of an earlier round.
  const isCarried = round !== null && block?.proposedRound !== round;
  const proposer = seen?.proposal?.proposer ?? (isCarried ? undefined : block?.proposer);
  const provesDraw = block?.proposedRound === round;
  const side = sides.findIndex(({ seats }) => seats.includes(seat));
  const marks: readonly (Mark | false)[] = [
    seen?.committer === seat && (provesDraw ? "commit" : commitMark(seen, blamedFor)),
    seen?.drawn?.proposer === seat && !seen.certificates.attest && block === undefined && refusalOf(seen) !== null
      ? "badProposal"
      : proposer === seat
        ? "propose"
        : blamedFor === REASON.noProposal && "noProposal",
    seen?.signedTwice?.includes(seat) === true && "twice",
    side >= 0 && (sides.length > 1 ? `attest ${letterOf(side)}` : "attest"),
    (isIn(seen?.finality) || block?.signers?.includes(seat) === true) && "finality",
    isIn(seen?.nullified) && "skip",
  ];
  return marks.filter((mark) => mark !== false);
}

function commitMark({ drawn, unverified }: RoundView, blamedFor: number | null): Mark | false {
  if (drawn !== null) return "commit";
  return unverified?.includes("commitment") ? "badCommit" : blamedFor === REASON.noCommitment && "noCommit";
}

/** P28: the seat that a present validator had at a height; -1 if it had none. */
export const seatAt = (view: View, seat: number, height: number): number =>
  height >= view.seatedFrom ? seat : seatOf(asOf(view, height), view.table?.validators[seat]?.signingKey);

const seatOf = ({ table }: View, signingKey: string | undefined): number =>
  table?.validators.findIndex((it) => it.signingKey === signingKey) ?? -1;

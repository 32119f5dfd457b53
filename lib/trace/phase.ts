/** What the current round is waiting for. `rest`: the table is in idle mode. */
import { SKIPPED_ROUNDS_MAX } from "@/lib/protocol/chain/status";
import type { RoundView, Silence, View, VoteView } from "./view";

export type Phase =
  | "lobby"
  | "clearing"
  | "commit"
  | "rest"
  | "propose"
  | "attest"
  | "finalize"
  | "givenUp"
  | "overdue";

/** The highest round that was entered. Votes of later rounds may have arrived already. */
export const currentRound = (view: View): RoundView | undefined =>
  view.rounds.findLast(({ enteredAt }) => enteredAt > 0);

/** The view of a tab that has left the table. No event says so, and therefore no trace stores the mark. */
export const afterLeaving = (view: View): View & { readonly hasLeft: true } => ({ ...view, peers: [], hasLeft: true });

export const hasLeft = (view: Pick<View, "mode">): boolean => "hasLeft" in view;

/** Whether the validator receives nothing, so that its view stays as it was. */
export const isAtStandstill = (view: Pick<View, "mode">): boolean =>
  hasLeft(view) || view.mode.type === "paused" || view.mode.type === "halted" || view.mode.type === "stopped";

/** A shorter lag is over before it could be read. */
export const BEHIND_MIN = 3;

/**
 * Whether the node is fetching blocks or reading old messages, so that its page says only "Catching up". The first view of a
 * trace of an earlier release has only `behindBy`.
 */
export const isCatchingUp = (view: Pick<View, "mode" | "catchUp" | "behindBy">): boolean =>
  !isAtStandstill(view) && (view.catchUp === undefined ? view.behindBy >= BEHIND_MIN : !view.catchUp.isStalled);

/** Whether all that the node has read of the other validators may be old, so that its page neither counts nor judges them. */
export const hasOnlyOldNews = (view: View): boolean => isAtStandstill(view) || isCatchingUp(view);

/**
 * Why the rounds of a tab say nothing about what the table does at present; null if they do. `connecting`: it has no link, and
 * either no seat or no news since its return. `behind`: it lacks blocks that no peer sends.
 */
export function presentUnknown(view: View): "catching up" | "connecting" | "behind" | null {
  const { table, seat, peers, catchUp } = view;
  if (table === null) return null;
  if (isCatchingUp(view)) return "catching up";
  const isStalled = catchUp !== undefined && !isAtStandstill(view);
  if (peers.length === 0 && (seat === null || isStalled)) return "connecting";
  return isStalled ? "behind" : null;
}

/** The current round, unless the table may have left it long ago. */
export const presentRound = (view: View): RoundView | undefined =>
  presentUnknown(view) === null ? currentRound(view) : undefined;

/** An observer has links to only a few validators, so it may miss the commitments and proposals of the others. */
export const mayMiss = ({ seat, peers }: View, leader: number): boolean =>
  seat === null && !peers.some((it) => it.seat === leader);

/** True if the phase `commit` may be long over at the table. */
export function mayMissDraw(view: View): boolean {
  const round = currentRound(view);
  return round !== undefined && mayMiss(view, round.committer);
}

/** @param nowMs wall clock of the tab that recorded the view */
export function phaseOf(view: View, nowMs: number): Phase {
  const round = currentRound(view);
  if (view.table === null || round === undefined) return "lobby";
  if (round.certificates.attest) return "finalize";
  if (hasTimedOut(view, round)) return "overdue";
  if (isGivenUp(view, round)) return "givenUp";
  if (nowMs < round.enteredAt + round.clearingMs) return "clearing";
  if (round.proposal !== null) return "attest";
  if (round.drawn === null) return "commit";
  return isIdle(view, round) && nowMs < round.enteredAt + round.idleMs ? "rest" : "propose";
}

/** P10: a validator's vote to nullify that is older than this at the deadline had another cause. */
const BEFORE_DEADLINE_MS = 100;
/** A validator that records an event this long after the deadline has timed out, even if it could not vote. */
const PAST_DEADLINE_MS = 1_000;

/** Judged by the validator's own events. The page's clock cannot tell, because a busy page has an old view. */
export function hasTimedOut({ seat, at, mode }: View, { nullified, enteredAt, deadlineMs }: RoundView): boolean {
  const dueMs = enteredAt + deadlineMs;
  const isAtDeadline = (vote: VoteView): boolean => vote.at >= dueMs - BEFORE_DEADLINE_MS;
  // An observer casts no vote, and goes by those that it hears.
  if (nullified.some((vote) => (seat === null || vote.seat === seat) && isAtDeadline(vote))) return true;
  return mode.type !== "paused" && at >= dueMs + PAST_DEADLINE_MS;
}

/** P14: in idle mode a round waits longer for transactions than the table's parameters say. */
export const isIdle = ({ table }: View, { idleMs }: RoundView): boolean =>
  table !== null && idleMs > table.params.idleMs;

/** P10: once f + 1 seats have voted to nullify a round, the others do so too, however much of its time is left. */
const isGivenUp = ({ table }: View, { nullified, certificates }: RoundView): boolean =>
  certificates.nullify || (table !== null && nullified.length > table.n - table.q);

/** P44: the number of seats that are marked as silent. */
export const silentSeats = ({ seats }: View): number => seats.filter(({ silence }) => silence !== undefined).length;

/** P44: the silence for which the current round is being skipped, if it is. A tab with a clearing phase waits out round 0. */
export function skippedNow(view: View): Silence | undefined {
  const round = currentRound(view);
  if (round === undefined || round.proposal !== null || round.certificates.attest) return undefined;
  if (round.round === 0 && view.table?.params.clearingMs !== 0) return undefined;
  if (isIdle(view, round) || round.round >= SKIPPED_ROUNDS_MAX || hasTimedOut(view, round)) return undefined;
  return view.seats[round.drawn?.proposer ?? round.committer]?.silence;
}

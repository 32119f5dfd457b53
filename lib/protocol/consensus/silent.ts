/**
 * P44: a leader that has let a round time out is marked as silent until it votes again. Its rounds are nullified at once,
 * so a validator that is down costs one deadline, and then one message delay for each of its turns. Marks are local, and
 * no draw or validity check depends on them.
 */
import { committerOf, proposerOf } from "@/lib/protocol/chain/delegation";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Seat } from "@/lib/protocol/chain/ids";
import { SKIPPED_ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { emptyRound, type SilentMark, type State } from "./state";
import { currentRound, draftState, note, type StepContext } from "./stepContext";

/** The committer of the current round, and then its proposer; null once the round has a block. */
export function awaitedLeader(table: ChainConfig, { current }: State): Seat | null {
  const { commitment, proposal, attested } = current.rounds.get(current.round) ?? emptyRound(table);
  if (proposal !== null || attested !== null) return null;
  return commitment === null ? committerOf(table, current.height, current.round) : proposerOf(table, commitment.beta);
}

/** The awaited leader's mark, unless the current round is one that always has its whole deadline. */
function awaitedMark(table: ChainConfig, state: State): SilentMark | undefined {
  const { silent, current } = state;
  if (silent.length === 0 || current.phase.resting || current.round >= SKIPPED_ROUNDS_MAX) return undefined;
  const leader = awaitedLeader(table, state);
  return silent.find(({ seat }) => seat === leader);
}

/** A table for teaching shows every failure in full, unless its host has asked for speed. */
const skips = ({ params }: ChainConfig, { alwaysSkips }: State): boolean => alwaysSkips || params.clearingMs === 0;

/** True if this validator does not wait for the leader of its current round. */
export const isSkipping = (table: ChainConfig, state: State): boolean =>
  skips(table, state) && awaitedMark(table, state) !== undefined;

/** Call when a nullification certificate moves this validator out of its current round. */
export function markSilent(context: StepContext): void {
  const { state, table, now } = context;
  const { nullified, nullifications, commitment } = currentRound(context);
  const seat = awaitedLeader(table, state);
  if (nullified === null || seat === null || seat === state.seat) return;
  if (nullifications[seat] !== null || state.silent.some((mark) => mark.seat === seat)) return;
  // An observer is not linked with every committer, and may only have missed the commitment.
  if (state.seat === null && commitment === null && nullified.reasons.includes(2)) return;
  const { height, round } = state.current;
  const mark = { seat, height, round, atMs: now.monotonicMs, isTraced: skips(table, state) };
  draftState(context).silent = [...state.silent, mark];
  if (mark.isTraced) note(context, { type: "silent", height, round, seat });
}

/**
 * Call for the nullification certificate of the current round. A silent leader's round that has lasted half its deadline
 * has failed, because too few validators skip. A host that does not skip traces a mark only once it has seen others skip.
 */
export function noteSkipped(context: StepContext, deadlineMs: number): void {
  const { table, state, now } = context;
  const { height, round, enteredAtMs } = state.current;
  const mark = awaitedMark(table, state);
  if (mark === undefined || now.monotonicMs - enteredAtMs >= deadlineMs / 2) return;
  const { seat } = mark;
  if (!mark.isTraced) {
    draftState(context).silent = state.silent.map((each) => (each === mark ? { ...mark, isTraced: true } : each));
    note(context, { type: "silent", height: mark.height, round: mark.round, seat });
  }
  note(context, { type: "skipped", height, round, seat });
}

/** Call for a vote or a commitment of this seat. */
export function clearSilent(context: StepContext, seat: Seat): void {
  const { silent } = context.state;
  const mark = silent.find((each) => each.seat === seat);
  if (mark === undefined) return;
  draftState(context).silent = silent.filter((each) => each !== mark);
  if (mark.isTraced) note(context, { type: "heardAgain", seat });
}

/**
 * A distant validator falls behind a near quorum that no longer waits for it, and its votes then always come too late to
 * count. Its Status therefore clears a mark of this age. A validator that is catching up costs a deadline this rarely.
 */
const STATUS_CLEARS_AFTER_ROUNDS = 30;

/** Call for a Status of this seat. */
export function clearOldMark(context: StepContext, seat: Seat): void {
  const { state, table, now } = context;
  const sinceMs = now.monotonicMs - STATUS_CLEARS_AFTER_ROUNDS * table.params.roundMs;
  if (state.silent.some((mark) => mark.seat === seat && mark.atMs <= sinceMs)) clearSilent(context, seat);
}

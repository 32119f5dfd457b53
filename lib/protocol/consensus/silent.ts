/**
 * P44: a leader that has let a round time out is marked as silent until it votes again. Its rounds are nullified at once,
 * so a validator that is down costs one deadline, and then one message delay for each of its turns. Marks are local, and
 * no draw or validity check depends on them.
 */
import { committerOf, proposerOf } from "@/lib/protocol/chain/delegation";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Seat } from "@/lib/protocol/chain/ids";
import { SKIPPED_ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { emptyRound, type State } from "./state";
import { currentRound, draftState, note, type StepContext } from "./stepContext";

/** The committer of the current round, and then its proposer; null once the round has a block. */
export function awaitedLeader(table: ChainConfig, { current }: State): Seat | null {
  const { commitment, proposal, attested } = current.rounds.get(current.round) ?? emptyRound(table);
  if (proposal !== null || attested !== null) return null;
  return commitment === null ? committerOf(table, current.height, current.round) : proposerOf(table, commitment.beta);
}

/** The awaited leader if the current round is to be skipped, otherwise null. */
export function skippedLeader(table: ChainConfig, state: State): Seat | null {
  const { silent, current } = state;
  if (silent.length === 0 || current.phase.resting || current.round >= SKIPPED_ROUNDS_MAX) return null;
  const leader = awaitedLeader(table, state);
  return leader !== null && silent.includes(leader) ? leader : null;
}

/** Call when a nullification certificate moves this validator out of its current round. */
export function markSilent(context: StepContext): void {
  const { state, table } = context;
  // A table for teaching shows every failure in full, unless its host has asked for speed.
  if (!state.alwaysSkips && table.params.clearingMs > 0) return;
  const { nullified, nullifications } = currentRound(context);
  const seat = awaitedLeader(table, state);
  if (nullified === null || seat === null || seat === state.seat) return;
  if (nullifications[seat] !== null || state.silent.includes(seat)) return;
  draftState(context).silent = [...state.silent, seat];
  note(context, { type: "silent", height: state.current.height, round: state.current.round, seat });
}

/** Call for a vote or a commitment. A Status is no sign of work, because a validator that is catching up sends it too. */
export function clearSilent(context: StepContext, seat: Seat): void {
  const { silent } = context.state;
  if (!silent.includes(seat)) return;
  draftState(context).silent = silent.filter((other) => other !== seat);
  note(context, { type: "heardAgain", seat });
}

/**
 * P5: the first commitment of a height is made ahead, while the block before is becoming final. So it travels beside the
 * finality votes, and not after them. It holds only if the next height begins with the seed that it was made for: else a
 * new one is made then.
 */

import { committerOf } from "@/lib/protocol/chain/delegation";
import { eraStart, roundInEra } from "@/lib/protocol/chain/era";
import type { Seed } from "@/lib/protocol/chain/ids";
import type { CheckedCommitment } from "@/lib/protocol/chain/messages";
import type { FinalityVote } from "@/lib/protocol/chain/votes";
import { recordCommitment } from "@/lib/protocol/consensus/proposal";
import { editState, emit, type StepContext } from "@/lib/protocol/consensus/stepContext";

/** This seat has voted for a block to be final, and hardly another one will be. */
export function commitEarlyForNextHeight(context: StepContext, { height, round, seat, blockId }: FinalityVote): void {
  const { table, state } = context;
  const header = state.current.blocks.get(blockId)?.header;
  // Other validators may decide the next height, with another committer (P28).
  if (!header || header.seatsAfter !== table.setHash || committerOf(table, height + 1, 0) !== seat) return;
  const { ahead } = state;
  const isProving = ahead?.height === height + 1 && ahead.commitment === null;
  if (isProving || ahead?.seed === header.seedAfter) return;
  editState(context).ahead = { height: height + 1, seed: header.seedAfter, commitment: null };
  emit(context, { type: "prove", height: height + 1, round: eraStart(round), seed: header.seedAfter });
}

/** The height has begun that a commitment was made for. */
export function takeAhead(context: StepContext): void {
  const { ahead, current } = context.state;
  if (ahead?.height !== current.height || ahead.commitment === null) return;
  editState(context).ahead = null;
  if (holds(context, ahead.seed, ahead.commitment)) recordCommitment(context, ahead.commitment);
}

/** P28: another block of the same round has the same seed, but may have changed the set, and so the committer or its number. */
const holds = ({ state, table }: StepContext, seed: Seed, { height, seat }: CheckedCommitment): boolean =>
  seed === state.tip.seed && seat === state.seat && seat === committerOf(table, height, 0);

/** Returns false if the commitment that was proved is not to be sent, because another block became final meanwhile. */
export function settleEarlyCommitment(context: StepContext, commitment: CheckedCommitment): boolean {
  const { ahead, current } = context.state;
  if (ahead?.height !== commitment.height || ahead.commitment !== null || roundInEra(commitment.round) !== 0)
    return true;
  const isAhead = ahead.height > current.height;
  editState(context).ahead = isAhead ? { ...ahead, commitment } : null;
  return isAhead || holds(context, ahead.seed, commitment);
}

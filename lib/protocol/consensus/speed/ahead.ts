/**
 * P5: the early commitment. The committer of a height's first round sends its commitment (the VRF proof that selects
 * the proposer) while the previous block is still becoming final. The commitment then travels at the same time as the
 * finality votes, and not after them. The commitment depends on the previous block's seed. If a block with a different
 * seed becomes final, the committer makes a new commitment when the height begins.
 */

import { committerOf } from "@/lib/protocol/chain/delegation";
import { eraStart, roundInEra } from "@/lib/protocol/chain/era";
import type { Seed } from "@/lib/protocol/chain/ids";
import type { CheckedCommitment } from "@/lib/protocol/chain/messages";
import type { FinalityVote } from "@/lib/protocol/chain/votes";
import { recordCommitment } from "@/lib/protocol/consensus/proposal";
import { editState, emit, type StepContext } from "@/lib/protocol/consensus/stepContext";

/**
 * If this validator is the committer of the next height's first round, asks the runtime for that round's commitment
 * before the height begins. Called after this validator has voted to finalize a block, because a different block is
 * then unlikely to become final.
 */
export function commitEarlyForNextHeight(context: StepContext, { height, round, seat, blockId }: FinalityVote): void {
  const { table, state } = context;
  const header = state.current.blocks.get(blockId)?.header;
  // If the block changes the validator set, the next height may have another committer (P28).
  if (!header || header.seatsAfter !== table.setHash || committerOf(table, height + 1, 0) !== seat) return;
  const { ahead } = state;
  const isProving = ahead?.height === height + 1 && ahead.commitment === null;
  if (isProving || ahead?.seed === header.seedAfter) return;
  editState(context).ahead = { height: height + 1, seed: header.seedAfter, commitment: null };
  emit(context, { type: "prove", height: height + 1, round: eraStart(round), seed: header.seedAfter });
}

/**
 * Called when a height begins. This validator may have computed the commitment (VRF proof) for the height's first round
 * in advance. If so, and if the commitment is still valid, this function records it as that round's commitment.
 */
export function takeAhead(context: StepContext): void {
  const { ahead, current } = context.state;
  if (ahead?.height !== current.height || ahead.commitment === null) return;
  editState(context).ahead = null;
  if (holds(context, ahead.seed, ahead.commitment)) recordCommitment(context, ahead.commitment);
}

/**
 * Checks a commitment (VRF proof) that this validator made before the previous block was final. The commitment is still
 * valid if the final block has the expected seed, and this validator still has the same seat and is still the
 * committer.
 *
 * Checking the seed is not enough, because two blocks of one round have the same seed. A different block of that round
 * may have become final, and may have changed the validator set (P28).
 */
const holds = ({ state, table }: StepContext, seed: Seed, { height, seat }: CheckedCommitment): boolean =>
  seed === state.tip.seed && seat === state.seat && seat === committerOf(table, height, 0);

/**
 * Returns true if a commitment (VRF proof) that the runtime has just computed may be sent. An ordinary commitment may
 * always be sent. For an early commitment, which was requested before its height began, there are two cases:
 * - The height has still not begun. The commitment is saved in `state.ahead`, and may be sent.
 * - The height has begun meanwhile. The commitment may be sent only if it fits the block that became final (`holds`).
 */
export function settleEarlyCommitment(context: StepContext, commitment: CheckedCommitment): boolean {
  const { ahead, current } = context.state;
  if (ahead?.height !== commitment.height || ahead.commitment !== null || roundInEra(commitment.round) !== 0)
    return true;
  const isAhead = ahead.height > current.height;
  editState(context).ahead = isAhead ? { ...ahead, commitment } : null;
  return isAhead || holds(context, ahead.seed, commitment);
}

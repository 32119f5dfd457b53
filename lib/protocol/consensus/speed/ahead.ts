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
 * Called when a height begins. If the early commitment for that height is proved and still valid, records it as the
 * commitment of the height's first round.
 */
export function takeAhead(context: StepContext): void {
  const { ahead, current } = context.state;
  if (ahead?.height !== current.height || ahead.commitment === null) return;
  editState(context).ahead = null;
  if (holds(context, ahead.seed, ahead.commitment)) recordCommitment(context, ahead.commitment);
}

/**
 * True if an early commitment is still valid now that the previous block is final. The seed must match, and this
 * validator must still have the same seat and be the committer.
 *
 * The seed alone is not enough, because two blocks of one round have the same seed. So an unexpected block may have
 * become final with the expected seed, and may have changed the validator set (P28).
 */
const holds = ({ state, table }: StepContext, seed: Seed, { height, seat }: CheckedCommitment): boolean =>
  seed === state.tip.seed && seat === state.seat && seat === committerOf(table, height, 0);

/**
 * Handles each commitment that the runtime has proved, and returns true if the commitment may be sent. An early
 * commitment needs more care:
 * - If its height has not begun yet, it is saved in `state.ahead`, and may be sent.
 * - If its height has begun, it may be sent only if it is still valid after the block that became final (`holds`).
 */
export function settleEarlyCommitment(context: StepContext, commitment: CheckedCommitment): boolean {
  const { ahead, current } = context.state;
  if (ahead?.height !== commitment.height || ahead.commitment !== null || roundInEra(commitment.round) !== 0)
    return true;
  const isAhead = ahead.height > current.height;
  editState(context).ahead = isAhead ? { ...ahead, commitment } : null;
  return isAhead || holds(context, ahead.seed, commitment);
}

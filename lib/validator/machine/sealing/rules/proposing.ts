/**
 * P7, P8, P38: the rules that sealed transactions add to proposing and attesting. The rules decide how many envelopes
 * (encrypted transactions) a proposer takes, when the proposer waits for answers, when it proposes a validator set
 * change, and when a validator withholds its attestation. An answer is a transaction in which a validator publishes its
 * shares of the keys of final envelopes.
 */

import { doubled } from "@/lib/base/doubled";
import { ANSWER_HEIGHTS_MAX, isAnswer, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { Height } from "@/lib/protocol/chain/ids";
import { pendingChange } from "@/lib/protocol/chain/seatChange";
import { answerIn } from "@/lib/protocol/envelope/answer";
import { type Assembled, assembled } from "@/lib/protocol/gossip/assembly";
import { answerQueues, type Pooled, pooledTx } from "@/lib/protocol/mempool/pool";
import { hasAnswered } from "@/lib/validator/machine/state/answeringState";
import { type Context, feed } from "@/lib/validator/machine/state/context";
import type { Build, NodeState } from "@/lib/validator/machine/state/state";

/**
 * A proposer stops putting envelopes (encrypted transactions) into its blocks if it is more than this many heights
 * behind with its answers (key shares). The lag is measured from the oldest block for which the proposer's own answers
 * are not final. The pause gives those answers time to catch up.
 */
const LATE_HEIGHTS = 32;
/**
 * A validator stops attesting (prevoting for) new blocks if it is more than this many heights behind with signing its
 * answers (key shares for encrypted transactions). Every quorum includes f + 1 honest validators. The chain therefore
 * pauses until f + 1 honest validators have signed their answers, which is enough for decryption.
 *
 * The value is half of `ANSWER_HEIGHTS_MAX`, the deadline in heights by which an answer must be final. The other half
 * is left for the signed answers to become final.
 */
const OVERDUE_HEIGHTS = ANSWER_HEIGHTS_MAX / 2;
/** The longest time that a proposer waits for answers, as a fraction of `roundMs`. */
const WAIT_SHARE = 1 / 8;
/**
 * How many heights a proposer waits after a failed attempt to change the validator set. The pause starts at `first`,
 * and doubles with each attempt up to `max`.
 */
const PAUSE_HEIGHTS = { first: 4, max: 64 } as const;

/**
 * Returns how many envelopes the proposer may put into its block. The proposer takes none while a validator set change
 * is pending, and fewer while it is behind with its own answers. A flood of envelopes then waits in the mempool.
 * Waiting there is harmless, because the deadline for answering an envelope starts only when the envelope is in a
 * block.
 */
export function envelopesInBlock(node: NodeState, height: Height): number {
  const { sealedMax = 0 } = node.table.params;
  const { owed, signed } = node.answering;
  if (sealedMax === 0 || isChangePending(node, height)) return 0;
  const oldest = Math.min(...owed.keys(), ...Array.from(signed.values(), (answer) => answer.height));
  if (height - oldest > LATE_HEIGHTS) return 0;
  const backlog = [...owed.values()].reduce((sum, { txIds }) => sum + txIds.length, 0);
  return Math.max(0, Math.min(sealedMax, 2 * sealedMax - backlog));
}

export const isChangePending = ({ table, pool, blocks }: NodeState, height: Height): boolean =>
  [...blocks.changes].some(
    ([id, verdict]) => verdict === "valid" && pendingChange(table, height, pooledTx(pool, id)) !== null,
  );

/**
 * Returns true, and sets the `gather` timer, if the proposer should wait briefly for the answers that decrypt the
 * previous block's envelopes. If the block includes those answers, clients can read the envelopes one height earlier.
 * The proposer never waits if its block has a transaction that is neither an envelope nor an answer, and never waits
 * longer than it would with an empty mempool.
 */
export function awaitsAnswers({ node, now, out }: Context, build: Build, taken: readonly Pooled[]): boolean {
  const { table, answering, core } = node;
  const { params } = table;
  if (roundInEra(build.round) > 0 || (answering.owed.size === 0 && answering.signed.size === 0)) return false;
  const waitMs = params.clearingMs + Math.min(params.idleMs, WAIT_SHARE * params.roundMs);
  const leftMs = Math.ceil(core.current.enteredAtMs + waitMs - now.monotonicMs);
  // If the block would hold a transaction that is neither an envelope nor an answer, propose at once, so as not to
  // delay that transaction. Ignore validator set changes here, because the proposer cannot propose a change anyway
  // until its own answers are final.
  const others = withoutChanges(node, taken, build.height);
  if (leftMs <= 0 || !others.every(({ tx }) => isEnvelope(params, tx) || isAnswer(params, tx))) return false;
  // Delay the proposal in either of these cases:
  // - Too few validators have answered the previous block.
  // - The block would be empty, and the proposer is still signing its own answers. An answer must become final within a
  //   limited number of heights, and a quick series of empty blocks would use up those heights.
  if (!lacksAnswers(node) && !(others.length === 0 && answering.isWorking)) return false;
  node.blocks.gathering = build;
  answering.isAwaited = true;
  out.push({ type: "schedule", timer: { type: "gather" }, delayMs: leftMs });
  return true;
}

/**
 * True if the newest final block lacks answers. Both of these conditions must hold:
 * - This validator's own answers to the block are not signed yet, or not final yet.
 * - The mempool holds answers to the block from fewer than the f + 1 validators that decryption needs.
 */
function lacksAnswers({ answering: { owed, signed }, core: { tip }, pool, table }: NodeState): boolean {
  if (!owed.has(tip.height) && ![...signed.values()].some(({ height }) => height === tip.height)) return false;
  const answered = answerQueues(pool).filter((queue) => {
    const newest = [...queue.values()].at(-1);
    return newest !== undefined && answerIn(newest.tx)?.height === tip.height;
  });
  return answered.length <= table.f;
}

/**
 * True if the proposer must leave a pending validator set change out of its block.
 *
 * A validator attests a block with a change only if all of that validator's answers (key shares for envelopes) are
 * final or in the block. The proposer cannot know when the other validators meet this condition, so it proposes the
 * change once its own answers are final. If that is too early, the round fails, and later rounds of the same height
 * leave the change out. The proposer tries again some heights later, and doubles this interval with each attempt.
 */
export function defersChange(node: NodeState, height: Height): boolean {
  const { table, answering, core } = node;
  if (!table.params.sealedMax) return false;
  if (!isChangePending(node, height)) {
    answering.retry = null;
    return false;
  }
  const hasFailed = [...core.current.blocks.values()].some(
    ({ header }) => header !== null && header.seatsAfter !== table.setHash,
  );
  if (hasFailed || !hasAnswered(answering) || height < (answering.retry?.from ?? 0)) return true;
  const pause = answering.retry?.pause ?? PAUSE_HEIGHTS.first;
  answering.retry = { from: height + pause, pause: doubled(pause, PAUSE_HEIGHTS.max) };
  return false;
}

/**
 * Returns `taken` without the validator set changes that could still take effect. Changes that are known to be invalid
 * stay in the result. To postpone a change, the proposer must leave it out of the block altogether. A change takes
 * effect only as a block's first transaction, so in a later position it would become final without effect.
 */
export const withoutChanges = ({ table, blocks }: NodeState, taken: readonly Pooled[], height: Height): Pooled[] =>
  taken.filter(({ id, tx }) => blocks.changes.get(id) === "invalid" || pendingChange(table, height, tx) === null);

/**
 * Runs after every input. Tells the consensus core which valid blocks this validator may now attest. A block may have
 * to wait until this validator's decryption shares for earlier blocks are final or are included in the block
 * ({@link mayAttest}).
 */
export function clearBlocks(context: Context): void {
  const { node } = context;
  if (!node.table.params.sealedMax) return;
  for (const [blockId, { verdict, isAnswered }] of node.core.current.blocks) {
    const block = verdict === "valid" && !isAnswered ? assembled(node.blocks.assembly, blockId) : null;
    if (block !== null && mayAttest(node, block)) feed(context, { type: "answered", blockId });
  }
}

/**
 * True if the rules for sealed transactions allow this validator to attest (prevote for) the block. Each validator
 * checks these rules itself, because a faulty proposer can ignore {@link envelopesInBlock}. The result is false in
 * these cases:
 * - The block changes the validator set, and one of this validator's answers (transactions with its key shares) is
 *   neither final nor in the block.
 * - This validator is more than `OVERDUE_HEIGHTS` heights behind with signing its answers.
 * - The block is from round 0, and adds encrypted transactions while a validator set change is pending. Answering those
 *   transactions would delay the change.
 */
function mayAttest(node: NodeState, { header, txIds, body }: Assembled): boolean {
  const { table, answering } = node;
  if (header.seatsAfter !== table.setHash) return hasAnswered(answering, txIds);
  if (header.height - Math.min(...answering.owed.keys()) > OVERDUE_HEIGHTS) return false;
  // While a validator set change is pending, refuse a block with envelopes, but only if the block is from round 0. An
  // honest proposer might be unaware of the change, so refusing such blocks in later rounds could fail every round.
  return (
    roundInEra(header.round) > 0 ||
    !isChangePending(node, header.height) ||
    !body.some((tx) => isEnvelope(table.params, tx))
  );
}

/**
 * P7, P8, P38: the rules that sealed transactions add to proposing and attesting.
 *
 * An envelope is an encrypted transaction. Once an envelope is final, each validator publishes its share of the
 * envelope's key. The transaction that carries a validator's shares is called an answer.
 *
 * The rules decide:
 * - how many envelopes a proposer takes
 * - when a proposer waits for answers
 * - when a proposer proposes a validator set change
 * - when a validator withholds its attestation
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
 * A proposer takes no envelopes while it is more than this many heights behind with its answers, so that it can catch
 * up. The lag counts from the oldest block for which the proposer's answers are not final.
 */
const LATE_HEIGHTS = 32;
/**
 * A validator stops attesting new blocks while it is more than this many heights behind with signing its answers.
 * Decryption needs answers from f + 1 validators, and every quorum includes f + 1 honest validators. The chain
 * therefore pauses until enough answers are signed.
 *
 * An answer must be final within `ANSWER_HEIGHTS_MAX` heights. Half of those heights are for signing the answer, and
 * half are for finalizing it.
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
 * True if the proposer should wait briefly for answers to the previous block. In that case, also sets the `gather`
 * timer. If the new block includes those answers, clients can decrypt the envelopes one height earlier. The proposer
 * never waits longer than it would with an empty mempool.
 */
export function awaitsAnswers({ node, now, out }: Context, build: Build, taken: readonly Pooled[]): boolean {
  const { table, answering, core } = node;
  const { params } = table;
  if (roundInEra(build.round) > 0 || (answering.owed.size === 0 && answering.signed.size === 0)) return false;
  const waitMs = params.clearingMs + Math.min(params.idleMs, WAIT_SHARE * params.roundMs);
  const leftMs = Math.ceil(core.current.enteredAtMs + waitMs - now.monotonicMs);
  // Propose at once if the block has a transaction other than envelopes and answers. Validator set changes do not
  // count, because a change must wait until the proposer's own answers are final.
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
 * The proposer proposes a change once its own answers are final. That may be too early for other validators, because
 * each one attests the change only if its own answers are final or in the block. The round can then fail, and later
 * rounds of that height leave the change out. The proposer retries after a pause (`PAUSE_HEIGHTS`).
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
 * stay in the result.
 *
 * A proposer postpones a change by leaving it out of the block. Moving the change further back in the block would waste
 * it, because only a block's first transaction can change the validator set.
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
 * True if the rules for sealed transactions allow this validator to attest the block. Each validator checks these rules
 * itself, because a faulty proposer can ignore {@link envelopesInBlock}.
 *
 * If the block changes the validator set, each of this validator's answers must be final or in the block. Any other
 * block must meet two conditions:
 * - This validator is at most `OVERDUE_HEIGHTS` heights behind with signing its answers.
 * - While a validator set change is pending, a block from round 0 has no envelopes. New envelopes would need answers,
 *   which would delay the change.
 */
function mayAttest(node: NodeState, { header, txIds, body }: Assembled): boolean {
  const { table, answering } = node;
  if (header.seatsAfter !== table.setHash) return hasAnswered(answering, txIds);
  if (header.height - Math.min(...answering.owed.keys()) > OVERDUE_HEIGHTS) return false;
  // The rule against envelopes applies only to round 0. An honest proposer might not know of the pending change, so
  // applying the rule to later rounds could make every round fail.
  return (
    roundInEra(header.round) > 0 ||
    !isChangePending(node, header.height) ||
    !body.some((tx) => isEnvelope(table.params, tx))
  );
}

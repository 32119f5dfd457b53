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
 * If one of a proposer's own answers is more than this many heights late, the proposer takes no envelopes, so that its
 * answers can catch up.
 */
const LATE_HEIGHTS = 32;
/**
 * A validator attests no new block while it still has to sign an answer that is more than this many heights late. Every
 * quorum includes f + 1 honest validators, so the chain cannot advance further until those validators have signed their
 * answers. The answers then have the rest of the `ANSWER_HEIGHTS_MAX` heights to become final.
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
  // A pending validator set change does not end the wait, because the change must wait for this validator's answers
  // anyway.
  const others = withoutChanges(node, taken, build.height);
  if (leftMs <= 0 || !others.every(({ tx }) => isEnvelope(params, tx) || isAnswer(params, tx))) return false;
  // The proposer also waits if its block would be empty while it is signing answers. Empty blocks in quick succession
  // would use up the heights in which those answers still count.
  if (!lacksAnswers(node) && !(others.length === 0 && answering.isWorking)) return false;
  node.blocks.gathering = build;
  answering.isAwaited = true;
  out.push({ type: "schedule", timer: { type: "gather" }, delayMs: leftMs });
  return true;
}

/** True if the newest final block needs answers, and the mempool holds answers to it from at most f validators. */
function lacksAnswers({ answering: { owed, signed }, core: { tip }, pool, table }: NodeState): boolean {
  if (!owed.has(tip.height) && ![...signed.values()].some(({ height }) => height === tip.height)) return false;
  const answered = answerQueues(pool).filter((queue) => {
    const newest = [...queue.values()].at(-1);
    return newest !== undefined && answerIn(newest.tx)?.height === tip.height;
  });
  return answered.length <= table.f;
}

/**
 * True if the proposer must postpone a pending validator set change to a later block. The proposer includes the change
 * once its own answers are final, because the other validators' answers have then probably arrived too. If those
 * answers are still missing, the round fails. Later rounds of that height then leave the change out, and this proposer
 * doubles its pause before the next attempt.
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
 * Returns `taken` without the validator set changes that may be valid. Such a change would take effect as the block's
 * first transaction, and would be lost in any other position.
 */
export const withoutChanges = ({ table, blocks }: NodeState, taken: readonly Pooled[], height: Height): Pooled[] =>
  taken.filter(({ id, tx }) => blocks.changes.get(id) === "invalid" || pendingChange(table, height, tx) === null);

/**
 * Runs after every input. Tells the consensus core which valid blocks this validator may now attest. A block may have to
 * wait until this validator's decryption shares for earlier blocks are in it or are final ({@link mayAttest}).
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
 * True if the rules for sealed transactions allow this validator to attest the block. A faulty proposer can ignore
 * {@link envelopesInBlock}, so the attesting validators also check that the block neither outruns their answers nor
 * delays a validator set change.
 */
function mayAttest(node: NodeState, { header, txIds, body }: Assembled): boolean {
  const { table, answering } = node;
  if (header.seatsAfter !== table.setHash) return hasAnswered(answering, txIds);
  if (header.height - Math.min(...answering.owed.keys()) > OVERDUE_HEIGHTS) return false;
  // While a validator set change is pending, the validator attests no block with envelopes in round 0. Later rounds are
  // exempt, because their honest proposers may not know about the change.
  return (
    roundInEra(header.round) > 0 ||
    !isChangePending(node, header.height) ||
    !body.some((tx) => isEnvelope(table.params, tx))
  );
}

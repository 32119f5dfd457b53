/**
 * P38: decides which envelopes this validator answers, and tracks each answer until the answer is final. An envelope is
 * an encrypted (sealed) transaction. An answer is a transaction in which a validator publishes its shares of the keys
 * of final envelopes. This file handles only final blocks. The runtime decrypts the shares and signs the answers
 * (runtime/answering.ts).
 *
 * The state of answering is not stored. After a restart, the validator rebuilds the state from its recent blocks, which
 * hold both the envelopes and the validator's final answers.
 */

import { present } from "@/lib/base/assert";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { Height, PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { removeFromPool } from "@/lib/protocol/mempool/pool";
import { sendBodies } from "@/lib/validator/machine/mempool/spreading";
import { poolChanged } from "@/lib/validator/machine/mempool/transactions";
import {
  firstAnswerable,
  noteAnswer,
  poolAnswer,
  recentBlock,
} from "@/lib/validator/machine/sealing/rules/answerLanes";
import type { AnsweringInput } from "@/lib/validator/machine/state/answeringState";
import { type Context, type StoredBlock, towardsSeats, trace } from "@/lib/validator/machine/state/context";
import { hasWindow } from "@/lib/validator/machine/state/joinState";
import { finalTableAt, seatAt } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { UNSTORED_MAX } from "@/lib/validator/machine/state/unstored";
import type { TxPlace } from "@/lib/validator/records/blocks";

/**
 * How many heights the validator waits after signing an answer before it resends the answer, if the answer is not
 * final. An answer is a transaction with this validator's key shares for one block.
 *
 * For example, an answer to block 100 that is signed at height 101 is first resent at 101 + 4 = 105. Each further
 * resend doubles the distance from block 100, so the next resends are at heights 110, 120 and 140.
 */
const RESEND_HEIGHTS = 4;

const mayAnswer = ({ table, signingKey }: NodeState): boolean => !!table.params.sealedMax && signingKey !== null;

const ownKey = ({ signingKey }: NodeState): PublicKey => present(signingKey, "the key that signed an answer");

/**
 * Starts a search of the store for envelopes that became final before this validator started, and that the validator
 * has not answered yet.
 */
export function restoreAnswering({ node, out }: Context): void {
  if (!mayAnswer(node)) return;
  const tip = node.core.tip.height;
  const seats = markUnseen(node, firstAnswerable(tip), tip + 1);
  if (seats.length > 0) out.push({ type: "findUnanswered", seats, tip });
}

/**
 * Sets `lostHeight` after the node has skipped ahead to a recent block, the anchor. The node can never download the
 * blocks below the anchor, so it cannot answer them. `lostHeight` becomes the newest of those heights at which the
 * validator may still owe answers.
 *
 * Apply the validator set changes up to the anchor before you call this function.
 */
export function oweBelowAnchor({ node }: Pick<Context, "node">, anchor: Height, tip: Height): void {
  if (!mayAnswer(node)) return;
  for (let height = firstAnswerable(tip); height < anchor; height++)
    if (finalTableAt(node, height).params.sealedMax && seatAt(node, node.signingKey, height) !== null)
      node.answering.lostHeight = height;
}

function markUnseen(node: NodeState, from: Height, until: Height) {
  const seats = [];
  for (let height = Math.max(from, node.kept.height); height < until; height++) {
    const seat = seatAt(node, node.signingKey, height);
    if (seat === null || !finalTableAt(node, height).params.sealedMax) continue;
    node.answering.unseen.add(height);
    seats.push({ height, seat });
  }
  return seats;
}

/**
 * Records which envelopes (encrypted transactions) this validator must answer with its key shares.
 * @param blocks consecutive blocks that this node has just finalized
 */
export function oweFinal({ node }: Context, blocks: readonly StoredBlock[]): void {
  const tip = present(blocks.at(-1), "a final block").header.height;
  const from = firstAnswerable(tip);
  dropAnswersBelow(node, from);
  if (!mayAnswer(node)) return;
  markUnseen(node, Math.max(from, node.core.tip.height + 1), tip + 1 - blocks.length);
  for (const block of blocks) if (block.header.height >= from) owe(node, block);
  // Release the envelopes of older blocks, and keep only their IDs, to limit memory (P23). Those envelopes can be read
  // from the store. The newest blocks may not be stored yet, so their envelopes stay in memory.
  for (const [height, owed] of node.answering.owed) if (height <= tip - UNSTORED_MAX) owed.envelopes = null;
}

/**
 * Forgets the answers to blocks below height `from`, whose deadline has passed. Also removes those answers from the
 * mempool. Call this function before the validator builds its next block, so that the block has no expired answer.
 */
function dropAnswersBelow({ answering: { recent, dropped }, pool }: NodeState, from: Height): void {
  for (const [id, height] of dropped) if (height < from) dropped.delete(id);
  for (const [height, { answers }] of recent) {
    if (height >= from) continue;
    recent.delete(height);
    for (const ids of answers.values()) removeFromPool(pool, ids);
  }
}

export function oweFetched(node: NodeState, blocks: readonly StoredBlock[]): void {
  for (const block of blocks) if (node.answering.unseen.delete(block.header.height)) owe(node, block);
}

function owe(node: NodeState, { blockId, header, txIds: all, body }: StoredBlock): void {
  if (body === null) return;
  const txIds: TxId[] = [];
  const envelopes: Transaction[] = [];
  const { params } = finalTableAt(node, header.height);
  body.forEach((tx, at) => {
    if (!isEnvelope(params, tx)) return;
    txIds.push(present(all[at], "the ID of an envelope"));
    envelopes.push(tx);
  });
  recentBlock(node, header.height).envelopes = txIds.length;
  const seat = seatAt(node, node.signingKey, header.height);
  if (seat !== null && txIds.length > 0) node.answering.owed.set(header.height, { blockId, seat, txIds, envelopes });
}

/**
 * Stops tracking the answers that have become final. This covers the validator's own answers (`signed`), and the
 * answers that were discarded with the mempool when the node skipped ahead to a recent block (`dropped`).
 * @param ids the IDs of final transactions
 */
export function settleAnswers(node: NodeState, ids: readonly TxId[]): void {
  const { signed, dropped } = node.answering;
  if (signed.size + dropped.size === 0) return;
  for (const id of ids) {
    dropped.delete(id);
    const answer = signed.get(id);
    if (answer !== undefined) noteAnswer(node, ownKey(node), id, answer.height);
    signed.delete(id);
  }
}

/**
 * Handles the result of an `answerEnvelopes` or `findUnanswered` effect.
 * @returns the heights whose stored blocks could not be read
 */
export function onAnswering(context: Context, input: AnsweringInput): readonly Height[] {
  const { node } = context;
  const { answering } = node;
  if (input.type === "unansweredFound") {
    for (const { height, blockId, envelopes, txIds } of input.blocks) {
      if (!answering.unseen.delete(height)) continue;
      recentBlock(node, height).envelopes = envelopes;
      const seat = seatAt(node, node.signingKey, height);
      if (txIds.length > 0 && seat !== null) answering.owed.set(height, { blockId, seat, txIds, envelopes: null });
    }
    return input.damaged;
  }
  const { height, answers } = input;
  answering.isWorking = false;
  // Discard the answers if the block is no longer in `owed`. The block may have become too old to answer while the
  // runtime was signing the answers.
  const owed = answering.owed.get(height);
  if (owed === undefined) return [];
  answering.owed.delete(height);
  if (answers === null) return markUnseen(node, height, height + 1).map((unread) => unread.height);
  // Record how many answers the whole block takes. Every honest validator needs the same number, so the number shows
  // whether another validator's answers are complete. Skip this if `owed` covers only part of the block, which can
  // happen after a restart.
  const block = recentBlock(node, height);
  if (owed.txIds.length === block.envelopes) block.answersEach = answers.length;
  const ids = answers.map((tx) => {
    const id = txIdOf(node.table.networkId, tx);
    answering.signed.set(id, { height, tx, resendAt: node.core.tip.height + RESEND_HEIGHTS });
    return id;
  });
  lookUp(context, ids);
  return [];
}

/**
 * Asks the store whether these answers are already final, because a block must not repeat a final transaction (P20).
 * Even a newly signed answer may be final, if this validator signed and sent the same answer before a crash.
 */
function lookUp({ node, out }: Context, ids: readonly TxId[]): void {
  if (ids.length > 0) out.push({ type: "lookUp", ids, purpose: { type: "answers", tip: node.core.tip.height } });
}

/**
 * Handles the store's response to {@link lookUp}. Adds the answers that are not final yet to the mempool, and sends
 * them to the other validators at once. The answers are sent in full, not announced by ID.
 */
export function onAnswersLookedUp(context: Context, ids: readonly TxId[], places: readonly (TxPlace | null)[]): void {
  const { node } = context;
  const { signed } = node.answering;
  if (!hasWindow(node)) return;
  const bodies = new Map<TxId, Transaction>();
  const added: TxId[] = [];
  for (const [at, id] of ids.entries()) {
    if (places[at] !== null) settleAnswers(node, [id]);
    const answer = signed.get(id);
    if (answer === undefined) continue;
    const outcome = poolAnswer(node, ownKey(node), id, answer.tx, answer.height);
    if (typeof outcome === "object") continue;
    if (outcome === "added") added.push(id);
    bodies.set(id, answer.tx);
  }
  sendBodies(context, towardsSeats(context), bodies);
  if (added.length > 0) trace(context, { type: "pooled", ids: added, own: false });
  poolChanged(context);
}

/**
 * Runs after every input. Stops tracking the blocks that are too old to answer, and resends the answers that are slow
 * to become final. Then starts to answer the oldest block that still needs this validator's answers.
 */
export function pumpAnswering(context: Context, hasAdvanced: boolean): void {
  const { node, out } = context;
  const { answering } = node;
  if (hasAdvanced) age(context);
  if (answering.isWorking || answering.owed.size === 0) return;
  // Pick the oldest block that can still be answered once this node has caught up to height `sync.goal`. A validator
  // that is catching up thus spends no time on answers that would miss their deadline.
  const from = firstAnswerable(node.sync.goal);
  const height = Math.min(...[...answering.owed.keys()].filter((each) => each >= from));
  const owed = answering.owed.get(height);
  if (owed === undefined) return;
  answering.isWorking = true;
  out.push({ type: "answerEnvelopes", height, ...owed });
}

function age(context: Context): void {
  const { node } = context;
  const { owed, unseen, signed } = node.answering;
  const tip = node.core.tip.height;
  const from = firstAnswerable(tip);
  for (const height of owed.keys()) if (height < from) owed.delete(height);
  for (const height of unseen) if (height < Math.max(from, node.kept.height)) unseen.delete(height);
  if ((node.answering.lostHeight ?? from) < from) node.answering.lostHeight = null;
  // Report the mempool's size again, because `oweFinal` may have removed answers from the mempool.
  poolChanged(context);
  const late: TxId[] = [];
  for (const [id, answer] of signed) {
    if (answer.height < from) signed.delete(id);
    else if (answer.resendAt <= tip) {
      answer.resendAt = tip + (tip - answer.height);
      late.push(id);
    }
  }
  lookUp(context, late);
}

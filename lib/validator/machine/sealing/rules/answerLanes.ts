/**
 * P38: decides which seat answers a block, which answers the mempool accepts, and how long pruning keeps a block for
 * validators that are behind. A validator answers a final block by publishing its shares of the keys of the block's
 * envelopes (encrypted transactions). Each answer is itself a transaction.
 */
import { ANSWER_HEIGHTS_MAX } from "@/lib/protocol/chain/envelopeTags";
import type { Height, PublicKey, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type Answer, entriesPerAnswer } from "@/lib/protocol/envelope/answer";
import { type Added, addToPool } from "@/lib/protocol/mempool/pool";
import type { RecentBlock } from "@/lib/validator/machine/state/answeringState";
import { finalTableAt, seatAt } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { UNSTORED_MAX } from "@/lib/validator/machine/state/unstored";

/**
 * How many copies of each answer the mempool accepts from one signer. Copies can have different IDs, because a
 * validator may sign its answers again after a restart, and some browsers randomize signatures.
 */
const COPIES_MAX = 2;

/**
 * Returns the lowest height that can still be answered. An answer to an older block does not count if it is included in
 * the block after `tip`.
 */
export const firstAnswerable = (tip: Height): Height => Math.max(1, tip + 1 - ANSWER_HEIGHTS_MAX);

/**
 * True if this validator may still owe answers when the table is at height `head`. That is the case if the validator
 * may have voted at a height after a block that can still be answered. Decrypting that block's envelopes relies on
 * f + 1 honest validators, and this validator may be one of them. It could not answer after skipping ahead to an
 * anchor, which would discard the block.
 */
export function mayOweAnswers(node: NodeState, head: Height): boolean {
  const tip = node.core.tip.height;
  const isRecent = tip + UNSTORED_MAX >= firstAnswerable(head);
  return !!node.table.params.sealedMax && isRecent && seatAt(node, node.signingKey, tip + 1) !== null;
}

export function recentBlock({ answering: { recent } }: NodeState, height: Height): RecentBlock {
  const block = recent.get(height) ?? { envelopes: null, answersEach: null, answers: new Map() };
  recent.set(height, block);
  return block;
}

/**
 * True if the answer is within its signer's limit, which allows every answer that an honest validator could have a
 * reason to send. A faulty or former validator can sign anything, so only this limit bounds how many of its answers
 * enter the log (P23).
 */
export function hasRoomFor(node: NodeState, signer: PublicKey, id: TxId, { height, entries }: Answer): boolean {
  const { params } = node.table;
  const tip = node.core.tip.height;
  if (height < firstAnswerable(tip)) return false;
  const block = node.answering.recent.get(height);
  const envelopes = block?.envelopes ?? params.sealedMax ?? 0;
  const taken = block?.answers.get(signer);
  if (entries.length > envelopes) return false;
  return (
    taken === undefined || taken.has(id) || taken.size < COPIES_MAX * Math.ceil(envelopes / entriesPerAnswer(params))
  );
}

/** Records an answer with a valid signature that is in the mempool or final. */
export function noteAnswer(node: NodeState, signer: PublicKey, id: TxId, height: Height): void {
  const { answers } = recentBlock(node, height);
  answers.set(signer, (answers.get(signer) ?? new Set<TxId>()).add(id));
}

/** Adds an answer with a valid signature to the lane of its signer. */
export function poolAnswer(node: NodeState, signer: PublicKey, id: TxId, tx: Transaction, height: Height): Added {
  const added = addToPool(node.pool, `answers ${signer}`, id, tx);
  if (typeof added !== "object") noteAnswer(node, signer, id, height);
  return added;
}

/**
 * Records the answers in the mempool as dropped, just before the node adopts an anchor and empties the mempool. These
 * answers must not count as final until a block contains them.
 */
export function noteDroppedAnswers({ answering, pool }: NodeState): void {
  for (const [height, { answers }] of answering.recent)
    for (const ids of answers.values())
      for (const id of ids) if (pool.laneOf.has(id)) answering.dropped.set(id, height);
}

/**
 * Returns the lowest height at which fewer than q validators have finalized all their answers (decryption shares), or
 * infinity. A validator that is behind may still have to answer that block, and needs its peers to have the block.
 */
export function firstUnresolved(node: NodeState): Height {
  const isFinal = (id: TxId): boolean => !node.pool.laneOf.has(id) && !node.answering.dropped.has(id);
  let first = Number.POSITIVE_INFINITY;
  for (const [height, { envelopes, answersEach, answers }] of node.answering.recent) {
    if (height < node.kept.height) continue;
    if (!envelopes || answersEach === 0 || height > first || seatAt(node, node.signingKey, height) === null) continue;
    const whole = [...answers.values()].filter(
      (ids) => answersEach !== null && [...ids].filter(isFinal).length >= answersEach,
    );
    if (whole.length < finalTableAt(node, height).q) first = height;
  }
  return first;
}

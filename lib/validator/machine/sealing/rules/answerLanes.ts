/**
 * P38: decides which blocks can still be answered, which answers the mempool accepts, and how long pruning keeps a
 * block for validators that are behind. A validator answers a final block by publishing its shares of the keys of the
 * block's envelopes (encrypted transactions). Each answer is itself a transaction.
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
 * How many copies of each answer (a transaction with key shares) the mempool accepts from one signer. An honest
 * validator may sign an answer again after a restart. The copy can have a different ID, because some browsers randomize
 * signatures.
 */
const COPIES_MAX = 2;

/**
 * Returns the lowest height whose envelopes can still be answered. An answer counts only if it becomes final within
 * `ANSWER_HEIGHTS_MAX` heights of the block that it answers, and a new answer is final at `tip + 1` at the earliest.
 */
export const firstAnswerable = (tip: Height): Height => Math.max(1, tip + 1 - ANSWER_HEIGHTS_MAX);

/**
 * True if this validator may have voted for a block that can still be answered. The validator should then not skip
 * ahead, because it cannot answer skipped blocks. It may have voted up to `UNSTORED_MAX` heights above its stored tip.
 *
 * The table may need the answers of every honest voter. Decryption takes the key shares of f + 1 validators, and a
 * quorum may include only f + 1 honest ones.
 * @param head the height that the table has reached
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
 * True if the mempool may accept this answer (a transaction with a validator's key shares for one block). For each
 * block, a signer may send `COPIES_MAX` times as many answers as the block needs, which is enough for an honest
 * validator. Without this limit, a faulty or former validator could fill the log with validly signed answers (P23).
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

/**
 * Records an answer, so that it counts towards its signer's limit ({@link hasRoomFor}). The answer must have a valid
 * signature, and be in the mempool or final.
 */
export function noteAnswer(node: NodeState, signer: PublicKey, id: TxId, height: Height): void {
  const { answers } = recentBlock(node, height);
  answers.set(signer, (answers.get(signer) ?? new Set<TxId>()).add(id));
}

/** Adds an answer with a valid signature to the mempool, which has one queue (lane) for each signer's answers. */
export function poolAnswer(node: NodeState, signer: PublicKey, id: TxId, tx: Transaction, height: Height): Added {
  const added = addToPool(node.pool, `answers ${signer}`, id, tx);
  if (typeof added !== "object") noteAnswer(node, signer, id, height);
  return added;
}

/**
 * Copies the IDs of all answers that are in the mempool to `answering.dropped`. Call just before the node skips ahead
 * to a recent block (an anchor) and empties the mempool. Otherwise `firstUnresolved` would mistake these answers for
 * final ones, because it assumes that an answer leaves the mempool only by becoming final.
 */
export function noteDroppedAnswers({ answering, pool }: NodeState): void {
  for (const [height, { answers }] of answering.recent)
    for (const ids of answers.values())
      for (const id of ids) if (pool.laneOf.has(id)) answering.dropped.set(id, height);
}

/**
 * Returns the lowest height that pruning should keep for other validators, or infinity if there is none. A validator
 * that is behind may have to download a block to answer its envelopes. Pruning therefore keeps such a block until the
 * complete answers of q validators are final.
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

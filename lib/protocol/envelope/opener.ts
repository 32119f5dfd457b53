/**
 * P39: opens the envelopes (sealed transactions) of final blocks. Each envelope either opens to a payload or is void,
 * which means that it yields no payload. All code that opens the log's envelopes uses this file.
 *
 * After an envelope's block is final, validators publish their decryption shares in transactions called answers. An
 * envelope's outcome depends only on its block and on the answers in the next 256 heights, so the caller can start at
 * any height. The caller must supply final, verified data.
 */
import { assert, present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { ANSWER_HEIGHTS_MAX, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type Answer, answerCheck, answerIn } from "./answer";
import { type CheckedEnvelope, checkEnvelopes, type EnvelopeError, fits, open } from "./envelope";
import type { Primitives, SealTable } from "./types";

/**
 * Why an envelope is void and yields no payload.
 * - `former-set`: the envelope was not sealed for the validator set that decided its block. The sender may seal again.
 * - `inconsistent`: f + 1 shares are valid, but they do not decrypt the payload, or sealing the payload again gives a
 *   different envelope.
 * - `too-few-shares`: a quorum of seats has answered, but at most f of their shares are valid.
 * - `unanswered`: the envelope still had no outcome 256 heights after its block.
 *
 * The envelope holds a hash of each seat's share. A share is valid if it matches that hash.
 */
export type VoidReason = EnvelopeError | "inconsistent" | "too-few-shares" | "unanswered";

export type Opening =
  | {
      readonly state: "opened";
      readonly payload: Bytes;
      /** The IDs of the transactions (answers) that carried the shares used to open the envelope, in log order. */
      readonly answers: readonly TxId[];
    }
  | { readonly state: "void"; readonly reason: VoidReason };

/** A final block. `txIds` and `body` may be limited to the transactions in which the caller is interested. */
export interface OpenerBlock {
  readonly header: Header;
  readonly blockId: BlockId;
  readonly txIds: readonly TxId[];
  readonly body: readonly Transaction[];
}

export interface OpenedBlock<Block = OpenerBlock> {
  readonly block: Block;
  /** The outcome of each transaction in `block.body`, in order. Null for a transaction that is not an envelope. */
  readonly openings: readonly (Opening | null)[];
}

export interface Progress {
  /** The number of valid decryption shares published so far. The envelope can be opened once there are `needed`. */
  readonly shares: number;
  readonly needed: number;
  /** The number of seats that have published an answer for the envelope, with or without a valid share. */
  readonly answered: number;
}

export interface Opener<Block extends OpenerBlock = OpenerBlock> {
  /**
   * Adds a final block. The caller must add blocks in ascending order. It must add the block at height h before it
   * calls `addAnswers` with a height above h.
   * @param table the validator set that decided the block. It may be null if the block has no sealed transaction.
   */
  addBlock(block: Block, table: SealTable | null): void;
  /**
   * Adds the answers that became final at one height. An answer is a transaction in which a validator publishes its
   * decryption shares. Pass all of this height's transactions in the namespace `ANSWERS_NAMESPACE`, in order.
   * Transactions that are not answers are ignored, and so is a height that was added before.
   *
   * While an envelope is waiting for answers, the caller must add every height after the envelope's block.
   */
  addAnswers(height: Height, txIds: readonly TxId[], body: readonly Transaction[]): void;
  /** The height with which to call `addAnswers` next. Null if no envelope is waiting for answers. */
  wanted(): Height | null;
  /**
   * Removes and returns the finished blocks with their envelopes' outcomes, oldest first. It stops at the first block
   * in which an envelope is still waiting for decryption shares.
   */
  take(): readonly OpenedBlock<Block>[];
  /**
   * How many decryption shares the envelope with this ID has so far. Null if the envelope is not waiting for shares.
   */
  progress(txId: TxId): Progress | null;
}

/** For an envelope whose outcome is still undecided: the seats that have responded so far, and their valid shares. */
interface Tally {
  /** The envelope's index in the block's body. */
  readonly index: number;
  readonly checked: CheckedEnvelope;
  readonly answered: Set<Seat>;
  readonly shares: Map<Seat, Bytes>;
  readonly answers: TxId[];
}

/** A block in which at least one envelope is still waiting for the validators' answers. */
interface Waiting {
  readonly blockId: BlockId;
  readonly table: SealTable;
  readonly openings: (Opening | null)[];
  readonly tallies: Map<TxId, Tally>;
}

export function createOpener<Block extends OpenerBlock = OpenerBlock>(
  p: Primitives,
  params: Pick<Params, "sealedMax">,
): Opener<Block> {
  const queue: OpenedBlock<Block>[] = [];
  /**
   * The blocks in which an envelope still waits for decryption shares, oldest first. The key is the block's height,
   * because the same envelope can appear in several blocks (P20).
   */
  const waiting = new Map<Height, Waiting>();
  let [lastBlock, lastAnswers] = [-1, -1];

  function wanted(): Height | null {
    const [oldest] = waiting.keys();
    return oldest === undefined ? null : Math.max(oldest, lastAnswers) + 1;
  }

  return {
    addBlock(block, table) {
      const { header, blockId, body } = block;
      assert(header.height > lastBlock, "blocks are added in ascending order");
      const openings: (Opening | null)[] = body.map(() => null);
      if (body.some((tx) => isEnvelope(params, tx))) {
        assert(header.height >= lastAnswers, "a block is added before the answers of greater heights");
        assert(table !== null && table.setHash === header.seatsAfter, "the table is the set that decided the block"); // P20
        const added: Waiting = { blockId, table, openings, tallies: new Map() };
        startTallies(p, params, block, added);
        if (added.tallies.size > 0) waiting.set(header.height, added);
      }
      lastBlock = header.height;
      queue.push({ block, openings });
    },
    addAnswers(height, txIds, body) {
      if (height <= lastAnswers) return;
      assert(height <= (wanted() ?? height), "no height is omitted while an envelope waits");
      assert(txIds.length === body.length, "each transaction has an ID");
      lastAnswers = height;
      if (waiting.size === 0) return;
      for (const [i, tx] of body.entries()) {
        const answer = answerIn(tx);
        const block = answer === null || answer.height >= height ? undefined : waiting.get(answer.height);
        if (answer !== null && block !== undefined) count(p, block, answer, txIds[i] as TxId);
      }
      for (const [at, { tallies, openings }] of waiting) {
        const isExpired = height >= at + ANSWER_HEIGHTS_MAX;
        if (isExpired) for (const { index } of tallies.values()) openings[index] = voided("unanswered");
        if (isExpired || tallies.size === 0) waiting.delete(at);
      }
    },
    wanted,
    take() {
      const first = queue.findIndex(({ block }) => waiting.has(block.header.height));
      return queue.splice(0, first === -1 ? queue.length : first);
    },
    progress(txId) {
      for (const { table, tallies } of waiting.values()) {
        const tally = tallies.get(txId);
        if (tally === undefined) continue;
        return { shares: tally.shares.size, needed: sharesNeeded(table), answered: tally.answered.size };
      }
      return null;
    },
  };
}

/**
 * Checks the block's envelopes, and starts collecting decryption shares for those that pass. An envelope that fails is
 * void at once, because validators never publish shares for it.
 */
function startTallies(p: Primitives, params: Pick<Params, "sealedMax">, block: OpenerBlock, into: Waiting): void {
  const found = [...block.body.entries()].filter(([, tx]) => isEnvelope(params, tx));
  const envelopes = found.map(([, tx]) => tx);
  const results = checkEnvelopes(p, into.table, envelopes);
  for (const [at, [index]] of found.entries()) {
    const txId = block.txIds[index];
    assert(txId !== undefined && !into.tallies.has(txId), "each transaction of a block has its own ID"); // P20
    const checked = present(results[at], "the result for an envelope");
    if (typeof checked === "string") into.openings[index] = voided(checked);
    else into.tallies.set(txId, { index, checked, answered: new Set(), shares: new Map(), answers: [] });
  }
}

function count(p: Primitives, { blockId, table, openings, tallies }: Waiting, answer: Answer, answerId: TxId): void {
  const { seat, entries } = answer;
  const validator = table.validators[seat];
  if (answer.blockId !== blockId || validator === undefined) return;
  // Skip the expensive signature check if the answer cannot add anything. An answer is useful only if it covers an
  // undecided envelope for which the answering validator has not yet supplied a valid share.
  if (!entries.some(({ txId }) => tallies.get(txId)?.shares.has(seat) === false)) return;
  if (!p.verify(answerCheck(table.networkId, validator.signingKey, answer))) return;
  for (const { txId, share } of entries) {
    const tally = tallies.get(txId);
    if (tally === undefined || tally.shares.has(seat)) continue;
    tally.answered.add(seat);
    if (share !== null && fits(tally.checked, seat, share)) {
      tally.shares.set(seat, share);
      tally.answers.push(answerId);
    }
    const opening = outcomeOf(p, tally);
    if (opening === null) continue;
    openings[tally.index] = opening;
    tallies.delete(txId);
  }
}

/**
 * Returns an envelope's outcome, or null if more validators must publish their decryption shares first.
 *
 * The order of the two tests matters. The validator that completes a quorum may also supply the last share needed. The
 * envelope must then be opened, and not declared void with `too-few-shares`.
 */
function outcomeOf(p: Primitives, { checked, answered, shares, answers }: Tally): Opening | null {
  if (shares.size === sharesNeeded(checked.table)) {
    const payload = open(p, checked, shares);
    return payload === null ? voided("inconsistent") : { state: "opened", payload, answers };
  }
  // Every quorum includes f + 1 honest validators, and a correctly sealed envelope gives each of them a valid share. So
  // if a quorum has answered and the valid shares are still too few, the envelope was sealed wrongly.
  return answered.size >= quorum(checked.table.validators.length) ? voided("too-few-shares") : null;
}

const sharesNeeded = (table: SealTable): number => faultyMax(table.validators.length) + 1;

const voided = (reason: VoidReason): Opening => ({ state: "void", reason });

/**
 * P38: the state, effects and inputs of sealing/answering.ts. An envelope is an encrypted transaction. Once an envelope
 * is final, each validator publishes its decrypted share of the envelope in a signed transaction, called an answer.
 * None of these types holds a secret, or a decrypted share of an envelope that is not final yet.
 */
import type { BlockId, Height, PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";

export interface Answering {
  /** The final blocks for which this validator has yet to sign answers (transactions with its key shares). */
  readonly owed: Map<Height, Owed>;
  /** The signed answers that are not final yet, by transaction ID. */
  readonly signed: Map<TxId, Signed>;
  /**
   * The heights of the final blocks that this validator has yet to check for encrypted transactions (envelopes). It has
   * not seen these blocks since it started, so it does not know whether it must publish key shares (answers) for them.
   */
  readonly unseen: Set<Height>;
  /**
   * The height of the newest lost block that this validator may have to answer; null if there is none. Blocks are lost
   * when the validator skips ahead and restarts its log at a later block, the anchor (P22). The validator can never
   * download the blocks below the anchor.
   */
  lostHeight: Height | null;
  /**
   * What this node knows about the envelopes and answers of each recent final block. A block stays in this map until
   * its deadline for answers has passed (`firstAnswerable` in sealing/rules/answerLanes.ts).
   */
  readonly recent: Map<Height, RecentBlock>;
  /**
   * The answers that the node discarded with its mempool when it skipped ahead to a recent block. Maps each answer's ID
   * to the height of the answered block. The node assumes that an answer is final once it has left the mempool, unless
   * the answer is in this map.
   */
  readonly dropped: Map<TxId, Height>;
  /** True while an `answerEnvelopes` effect runs. Only one runs at a time. */
  isWorking: boolean;
  /**
   * True if this validator is the proposer, and delays its block until more answers arrive
   * (sealing/rules/proposing.ts).
   */
  isAwaited: boolean;
  /**
   * The backoff between this validator's attempts to propose a validator set change; null before the first attempt.
   * - `from`: the first height at which the next attempt is allowed.
   * - `pause`: the number of heights to wait after the next attempt.
   *
   * An attempt can fail, because a validator attests the change only if all its own answers are final or in the
   * proposed block (sealing/rules/proposing.ts).
   */
  retry: { readonly from: Height; readonly pause: number } | null;
}

export interface RecentBlock {
  /** The number of envelopes in the block; null if this node has not seen the block since it started. */
  envelopes: number | null;
  /**
   * How many answers one validator needs to cover the whole block. The number is the same for every honest validator,
   * so this validator counts its own answers. Null until this validator has signed answers for the whole block.
   */
  answersEach: number | null;
  /**
   * The IDs of the block's answers that have a valid signature, by signer. Each of these answers is in the mempool, is
   * final, or is listed in `Answering.dropped`.
   */
  readonly answers: Map<PublicKey, Set<TxId>>;
}

export interface Owed {
  readonly blockId: BlockId;
  /** This validator's seat in the set that decided the block. */
  readonly seat: Seat;
  /** The IDs of the envelopes (encrypted transactions) that need this validator's key shares, in block order. */
  readonly txIds: readonly TxId[];
  /** The transactions of `txIds`; null if they must be read from the store. */
  envelopes: readonly Transaction[] | null;
}

interface Signed {
  /** The height of the answered block. */
  readonly height: Height;
  readonly tx: Transaction;
  /** The validator resends the answer if the answer is still not final when the tip reaches this height. */
  resendAt: Height;
}

export type AnsweringEffect =
  /** Decrypt this seat's shares of a final block's envelopes, and sign the answers. */
  | ({ readonly type: "answerEnvelopes"; readonly height: Height } & Readonly<Owed>)
  /**
   * Search the store for unanswered envelopes. For each `{ height, seat }` in `seats`, find the envelopes of block
   * `height` that `seat` has not answered. Look for the answers in the stored blocks up to `tip`. `seats` is sorted by
   * ascending height.
   */
  | { readonly type: "findUnanswered"; readonly seats: readonly SeatAt[]; readonly tip: Height };

export interface SeatAt {
  readonly height: Height;
  readonly seat: Seat;
}

export type AnsweringInput =
  /** The result of `answerEnvelopes`. `answers` is null if the block could not be read from the store. */
  | { readonly type: "envelopesAnswered"; readonly height: Height; readonly answers: readonly Transaction[] | null }
  | {
      readonly type: "unansweredFound";
      /**
       * The result of `findUnanswered`: one entry for each requested block that is in the store. `txIds` lists the
       * block's encrypted transactions (envelopes) that still lack this validator's key shares, and may be empty.
       */
      readonly blocks: readonly {
        readonly height: Height;
        readonly blockId: BlockId;
        /** The number of envelopes, answered or not. */
        readonly envelopes: number;
        readonly txIds: readonly TxId[];
      }[];
      readonly damaged: readonly Height[];
    };

export const createAnswering = (): Answering => ({
  owed: new Map(),
  signed: new Map(),
  unseen: new Set(),
  lostHeight: null,
  recent: new Map(),
  dropped: new Map(),
  isWorking: false,
  isAwaited: false,
  retry: null,
});

/**
 * True if this validator has published all the key shares (answers) that it owes. Both of these conditions must hold:
 * - No block still needs its answers, and there is no block about which it is unsure.
 * - Each answer that it has signed is final, or is in `proposed`.
 * @param proposed the transaction IDs of a proposed block
 */
export const hasAnswered = ({ owed, signed, unseen, lostHeight }: Answering, proposed: readonly TxId[] = []): boolean =>
  owed.size === 0 &&
  unseen.size === 0 &&
  lostHeight === null &&
  [...signed.keys()].every((id) => proposed.includes(id));

/**
 * Returns the lowest height whose block this validator may still have to read, or infinity if there is no such height.
 * A block is needed until this validator's answers to it are final. Until then the signed answers are only in memory,
 * so after a restart the validator must read the block and sign them again.
 */
export const firstNeeded = ({ owed, unseen, signed }: Answering): Height =>
  Math.min(...owed.keys(), ...unseen, ...[...signed.values()].map(({ height }) => height));

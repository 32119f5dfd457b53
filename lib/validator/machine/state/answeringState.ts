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
   * The heights for which this validator cannot tell whether it owes answers, because it has not seen their blocks
   * since it started.
   */
  readonly unseen: Set<Height>;
  /**
   * The highest skipped block for which this validator may owe answers; null if there is none. The validator skipped
   * the block by restarting its log at a later block (an anchor), and can never download the skipped block (P22).
   */
  lostHeight: Height | null;
  /**
   * What this node knows about the envelopes and answers of each recent final block. A block is recent until the
   * deadline for answering it has passed (`firstAnswerable` in sealing/rules/answerLanes.ts).
   */
  readonly recent: Map<Height, RecentBlock>;
  /**
   * The answers that the node discarded with its mempool when it skipped ahead to a recent block (an anchor). Maps each
   * answer's ID to the height of the answered block. Normally an answer in `recent` counts as final once it has left
   * the mempool. These answers are the exception: they have left the mempool, but might not be final.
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
   * The backoff for proposing a validator set change; null before the first attempt. An attempt can fail, because
   * validators whose own answers are not final yet may refuse the proposal (sealing/rules/proposing.ts). `from` is the
   * first height at which this validator may try again. `pause` is how many heights it waits after that next attempt.
   */
  retry: { readonly from: Height; readonly pause: number } | null;
}

export interface RecentBlock {
  /** The number of envelopes in the block; null if this node has not seen the block since it started. */
  envelopes: number | null;
  /**
   * How many answer transactions one validator needs to cover all envelopes of the block. Null until this validator has
   * signed its own answers, from which it takes the number.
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
   * Find the envelopes that are still unanswered. Each entry of `seats` names a block's height and a seat, and asks
   * which envelopes of that block the seat has not answered. Only answers in stored blocks up to `tip` count. `seats`
   * is sorted by ascending height.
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
       * The blocks that `findUnanswered` asked about and that the store has. `txIds` lists a block's unanswered
       * envelopes, and is empty if this validator has nothing left to answer in that block.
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
 * True if this validator is certain that it has no block left to answer, and each of its answers is final or is in
 * `proposed`.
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

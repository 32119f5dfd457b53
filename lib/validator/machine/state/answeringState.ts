/** P38: the state, effects and inputs of answering (sealing/answering.ts). None of them holds a secret or an early share. */
import type { BlockId, Height, PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";

export interface Answering {
  /** The final blocks for whose envelopes this validator has not signed its answers yet. */
  readonly owed: Map<Height, Owed>;
  /** The signed answers that are not final yet, by transaction ID. */
  readonly signed: Map<TxId, Signed>;
  /** The heights for which this validator may owe answers, because it has not seen their blocks since its start. */
  readonly unseen: Set<Height>;
  /** The newest height below its anchor for which this validator may owe answers. It can never get that block (P22). */
  lostHeight: Height | null;
  /** What this node knows about the blocks whose answers it takes (answerLanes.ts). */
  readonly recent: Map<Height, RecentBlock>;
  /** The answers in `recent` that an anchor has removed from the mempool and that are not final yet, with their heights. */
  readonly dropped: Map<TxId, Height>;
  /** True while an `answerEnvelopes` effect runs. Only one runs at a time. */
  isWorking: boolean;
  /** True if this validator's proposal waits for answers (sealing/rules/proposing.ts). */
  isAwaited: boolean;
  /** The first height at which this validator proposes a change of the set again, and the pause after that attempt. */
  retry: { readonly from: Height; readonly pause: number } | null;
}

export interface RecentBlock {
  /** The number of envelopes; null if this node has not seen the block since its start. */
  envelopes: number | null;
  /** How many answers each honest validator signs for the block; null until this validator has signed its own. */
  answersEach: number | null;
  /** The IDs of the answers with a valid signature, by signer. Each answer is in the mempool, dropped or final. */
  readonly answers: Map<PublicKey, Set<TxId>>;
}

export interface Owed {
  readonly blockId: BlockId;
  /** This validator's seat in the set that decided the block. */
  readonly seat: Seat;
  /** The envelopes to answer, in the order of the block. */
  readonly txIds: readonly TxId[];
  /** The transactions of `txIds`; null if they must be read from the store. */
  envelopes: readonly Transaction[] | null;
}

interface Signed {
  /** The height of the answered block. */
  readonly height: Height;
  readonly tx: Transaction;
  /** The answer is sent again if it is not final at this height. */
  resendAt: Height;
}

export type AnsweringEffect =
  /** Decrypt this seat's shares of a final block's envelopes, and sign the answers. */
  | ({ readonly type: "answerEnvelopes"; readonly height: Height } & Readonly<Owed>)
  /** Find the envelopes at these ascending heights that no stored block up to `tip` answers for the given seat. */
  | { readonly type: "findUnanswered"; readonly seats: readonly SeatAt[]; readonly tip: Height };

export interface SeatAt {
  readonly height: Height;
  readonly seat: Seat;
}

export type AnsweringInput =
  /** `answers` is null if the block could not be read from the store. */
  | { readonly type: "envelopesAnswered"; readonly height: Height; readonly answers: readonly Transaction[] | null }
  | {
      readonly type: "unansweredFound";
      /** The blocks that the store has. `txIds` is empty if nothing is owed. */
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

/** True if this validator knows that all its answers are final, or are among the transactions of a proposed block. */
export const hasAnswered = ({ owed, signed, unseen, lostHeight }: Answering, proposed: readonly TxId[] = []): boolean =>
  owed.size === 0 &&
  unseen.size === 0 &&
  lostHeight === null &&
  [...signed.keys()].every((id) => proposed.includes(id));

/**
 * The lowest height whose block this validator may still have to read; infinite if there is none. A signed answer is only in
 * memory, so after a restart the validator signs it again from the block.
 */
export const firstNeeded = ({ owed, unseen, signed }: Answering): Height =>
  Math.min(...owed.keys(), ...unseen, ...[...signed.values()].map(({ height }) => height));

/** The contents of one storage transaction, and its result. */

import type { Bytes } from "@/lib/base/bytes";
import type { Certificate, Fork } from "@/lib/protocol/chain/certificate";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import type { Height, NetworkId, TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Revival } from "@/lib/protocol/chain/standing";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import type { Candidate, FinalBlock } from "./blocks";
import type { StoredRequests } from "./requests";

/** A node tile of the log, as lib/protocol/merkle/tiles defines it. */
export interface TileWrite {
  readonly tier: number;
  readonly column: number;
  readonly bytes: Bytes;
}

/** An own submission that is not final yet. */
export interface PoolEntry {
  readonly id: TxId;
  readonly tx: Transaction;
}

/** The changes of one transaction. Absent parts change nothing. */
export interface WriteBatch {
  /** Filled by compare-and-set; not filled below the vote floor. */
  readonly slots?: readonly SlotMessage[];
  /** What votes of the undecided height rest on; dropped when the height is final. */
  readonly certificates?: readonly Certificate[];
  readonly candidates?: readonly Candidate[];
  /** Final blocks, consecutive from tip + 1, with the tiles their transactions completed or changed. */
  readonly final?: {
    /**
     * Version 3 only: the stored history restarts at the first of `blocks`, which may lie anywhere above the tip. The
     * store drops all older blocks except those that change the validator set, their IDs and tiles, and the whole pool.
     * `tiles` must include the tiles that are open where the new history begins, grown by the IDs of this write. With
     * `skipped`, the history begins with those IDs; their blocks count as pruned, not as missing.
     */
    readonly anchor?: true;
    /**
     * With `anchor`: the validator set changes between the tip and the anchor, oldest first. The store keeps them for
     * good, and `block` returns each without its IDs and body.
     */
    readonly steps?: readonly SeatStep[];
    /** With `anchor`: the height of the newest set change, if former validators may have forged that block (P34). */
    readonly unconfirmed?: Height;
    /** The log of the blocks between the tip and the first of `blocks`, which are missing from then on (P22). */
    readonly skipped?: LogPart;
    readonly blocks: readonly FinalBlock[];
    readonly tiles: readonly TileWrite[];
    /** The set that decides after the last of them, if they change it (P28). */
    readonly set?: ValidatorSet;
  };
  /** Raised, and lowered only by `revival`; slots below it are deleted in the same transaction. */
  readonly voteFloor?: Height;
  /**
   * Set while own votes may be missing, and cleared with the floor above them all: a restart must not forget it (P17).
   */
  readonly forgot?: boolean;
  /** P43: replaces the stored revival. One that is open also sets the vote floor to its height, and clears `forgot`. */
  readonly revival?: Revival;
  /** P41: replaces the operator's requests. */
  readonly requests?: StoredRequests;
  /** P24: kept for good, also by pruning. */
  readonly fork?: Fork;
  /** Own submissions: kept until final. */
  readonly pool?: readonly PoolEntry[];
  /** Own submissions that must not come back after a restart, although they are not final. Applied after `pool`. */
  readonly dropFromPool?: readonly TxId[];
  /** Replaces the list of own transactions that expired (P19). At most `EXPIRED_MAX` IDs. */
  readonly expired?: readonly TxId[];
  /**
   * Version 3 only: drops the blocks before the last stored block at or below this height, with their
   * IDs and tiles. Blocks that change the validator set stay. This is not part of the transaction: a durable store
   * prunes afterwards in small steps, so `kept` follows later, and after a crash only at the next request.
   */
  readonly pruneBefore?: Height;
  /** One proof for each seat and height. The state machine stores at most 16 for each seat (P18). */
  readonly evidence?: readonly Evidence[];
  /** Raised, never lowered: the highest attempt acknowledged; a genesis of a lower one is refused (P25). */
  readonly promisedAttempt?: number;
  /** The network acknowledged with that attempt; the first one is kept. */
  readonly promisedNetwork?: NetworkId;
  /** Fixes the network of this store; another genesis, or one below the promised attempt, is refused. */
  readonly signedGenesis?: SignedGenesis;
}

export interface WriteResult {
  /** slots[i] answers batch.slots[i]: what the slot holds now, or null if it lies below the vote floor. */
  readonly slots: readonly (SlotMessage | null)[];
}

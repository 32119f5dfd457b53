import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, TxId } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import type { Transaction } from "@/lib/protocol/chain/transaction";

/** A block with its transactions: final at `header.height`, or a candidate that a vote rests on. */
export interface Candidate {
  readonly blockId: BlockId;
  readonly header: Header;
  readonly txIds: readonly TxId[];
  readonly body: readonly Transaction[];
}

export interface FinalBlock extends Omit<Candidate, "body"> {
  /** Null for a synced block that is only proven by a later block's certificate (P22). */
  readonly certificate: FinalityCertificate | null;
  /** True if this validator has verified the certificate; only such a one is sent to others as proof. */
  readonly certified: boolean;
  /**
   * Null when the body was pruned; an empty one never is. In a write null says: keep the body of the candidate of this
   * id, if there is one.
   */
  readonly body: readonly Transaction[] | null;
}

/** Heights from `from` up to, not including, `until`. */
export interface Span {
  readonly from: Height;
  readonly until: Height;
}

/** The place of a transaction: its block's height, and its `index` in the log, from 0. */
export interface TxPlace {
  readonly height: Height;
  readonly index: number;
}

/**
 * P22: where the stored history begins. Every ID from `logIndex` to the tip can be found. The block at `height` is
 * stored, and later blocks are stored or missing. Of earlier blocks only those that change the validator set remain.
 */
export interface Kept {
  readonly height: Height;
  readonly logIndex: number;
}

/** The start of a store that has dropped nothing. */
export const ALL_KEPT: Kept = { height: 1, logIndex: 0 };

/** The block of a validator set change that an anchor skipped, as `Store.block` returns it. */
export const stepBlock = ({ header, certificate }: SeatStep): FinalBlock => ({
  blockId: certificate.blockId,
  header,
  certificate,
  certified: true,
  txIds: [],
  body: null,
});

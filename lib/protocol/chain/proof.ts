/** Blocks and transactions with everything that is needed to verify them (lib/protocol/lightClient). */
import type { Bytes } from "@/lib/base/bytes";
import type { FinalityCertificate } from "./certificate";
import type { Header } from "./header";
import type { BlockId, Height, NetworkId, TxId } from "./ids";
import type { Params } from "./params";
import type { SignedGenesis } from "./signedGenesis";
import type { Transaction } from "./transaction";
import type { Validator } from "./validatorSet";

/** Everything needed to check a block against its parent. */
export interface BlockDetail {
  readonly header: Header;
  readonly blockId: BlockId;
  readonly txIds: readonly TxId[];
  /** The block's transactions. Null if this node has pruned them. */
  readonly body: readonly Transaction[] | null;
  readonly certificate: FinalityCertificate | null;
  /** The parent's header. Null at height 1, whose parent is the genesis, and if the parent is pruned. */
  readonly parent: Header | null;
  /**
   * The roots of the complete Merkle subtrees that cover the log before this block: a compact range (merkle/range.ts).
   * Together with the block's transaction ids, they give the new log root (P21).
   */
  readonly rangeBefore: readonly Bytes[];
}

/** A final block as a validator has stored it. */
export interface StoredBlock extends Omit<BlockDetail, "parent" | "rangeBefore"> {
  /**
   * True if this node has verified the block's certificate. If false, the certificate may be invalid, because a syncing
   * node can store a block without verifying that block's own certificate.
   */
  readonly certified: boolean;
}

/** A self-contained proof that a transaction is final: it can be verified offline, given only the network id. */
export interface InclusionBundle {
  readonly sealed: SignedGenesis;
  readonly tx: Transaction;
  readonly txId: TxId;
  /** The transaction's index in the log, from 0. */
  readonly index: number;
  /** RFC 9162 §2.1.3 path to the log root of `header`. */
  readonly path: readonly Bytes[];
  readonly header: Header;
  readonly certificate: FinalityCertificate;
}

/**
 * P30: one change of the validator set. It holds the header of the final block that made the change, the previous set's
 * certificate for that block, and the new seats.
 */
export interface SeatStep {
  readonly header: Header;
  readonly certificate: FinalityCertificate;
  readonly seats: readonly Validator[];
  /** All parameters that apply after this step. Present only from the table's first amendment on (P40). */
  readonly params?: Params;
}

/** A proof of a transaction's exact position in the log. It can be verified offline, given only the network id. */
export interface Receipt extends Pick<InclusionBundle, "sealed" | "tx" | "txId" | "index" | "path"> {
  readonly networkId: NetworkId;
  readonly height: Height;
  /** The transaction's index in its block. `index` is its index in the whole log. */
  readonly position: number;
  /** The changes that lead from the genesis validator set to the set that signed `certificate`, oldest first. */
  readonly steps: readonly SeatStep[];
  /**
   * The headers from the certified block down to the transaction's block, newest first. Each header is followed by its
   * parent.
   */
  readonly headers: readonly Header[];
  readonly certificate: FinalityCertificate;
}

/**
 * The first block of a history whose older blocks were pruned or never downloaded, together with the data that a node
 * needs to continue from that block (P22).
 */
export interface KeptStart {
  readonly block: StoredBlock;
  /**
   * The tiles (stored chunks of the log's Merkle tree, see merkle/tiles.ts) that were only partly filled before
   * `block`. The node needs them to append further transactions. They may already contain entries from `block` or later
   * blocks.
   */
  readonly tiles: readonly { readonly tier: number; readonly column: number; readonly bytes: Bytes }[];
  /** All changes of the validator set at heights below `block`. They have been verified. */
  readonly steps: readonly SeatStep[];
}

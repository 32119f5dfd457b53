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
   * The log's Merkle tree before this block, in compact form: only the roots of its complete subtrees
   * (merkle/range.ts). A verifier appends the block's transaction IDs to this tree to compute the new log root (P21).
   */
  readonly rangeBefore: readonly Bytes[];
}

/** A final block as a validator has stored it. */
export interface StoredBlock extends Omit<BlockDetail, "parent" | "rangeBefore"> {
  /**
   * True if this node has verified `certificate`. If false, the block is still final, but `certificate` may be missing
   * or invalid. A syncing node verifies only the certificate of the last block in a batch, because that certificate
   * also proves the blocks before it.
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
   * The chain of headers, newest first, from the block that `certificate` finalizes back to the block that contains the
   * transaction. Each header is followed by its parent.
   */
  readonly headers: readonly Header[];
  readonly certificate: FinalityCertificate;
}

/**
 * The starting point of a node that does not have the whole chain, because it has pruned the older blocks or never
 * downloaded them (P22). Holds the node's oldest block, and the data needed to continue the chain from there.
 */
export interface KeptStart {
  readonly block: StoredBlock;
  /**
   * The right edge of the log's Merkle tree just before `block`, which the node needs to append further transactions.
   * The tree is stored in chunks called tiles (merkle/tiles.ts), and these are the tiles that were not full at that
   * point. They may also contain entries from `block` or later blocks.
   */
  readonly tiles: readonly { readonly tier: number; readonly column: number; readonly bytes: Bytes }[];
  /** All changes of the validator set at heights below `block`. They have been verified. */
  readonly steps: readonly SeatStep[];
}

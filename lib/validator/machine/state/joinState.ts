/**
 * P22: the state of joining by anchor (sync/join.ts) and of pruning (sync/prune.ts). An anchor is a recent block at
 * which a node starts its log, instead of downloading the chain from the genesis. Used in genesis version 3 only.
 */

import type { PeerId } from "@/lib/base/peer";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height } from "@/lib/protocol/chain/ids";
import { windowStart } from "@/lib/protocol/chain/params";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import type { State } from "@/lib/protocol/consensus/state";
import type { Assembled } from "@/lib/protocol/gossip/assembly";
import { type Anchoring, createAnchoring } from "@/lib/protocol/sync/anchoring";
import type { Kept } from "@/lib/validator/records/blocks";
import type { Grown } from "./log";

export interface Joining extends Anchoring {
  attempt: Attempt | null;
  /**
   * Until this time, a new node requests no blocks, because it expects to get an anchor. Null until the node first asks
   * for an anchor.
   */
  holdUntilMs: number | null;
  /**
   * The height of the block for which the node last emitted the trace event `pruned`. That event reports that the peers
   * have pruned the node's next block.
   */
  toldPruned: Height;
  /** The log size at which the node next looks for blocks to prune. */
  pruneAtSize: number;
  /** The tip timestamp at which the node next looks for blocks that are old enough to prune. */
  pruneAtMs: number;
  /**
   * The height at which the node retries pruning; null if no retry is planned. The node plans a retry if it had to keep
   * old blocks for an optional feature, such as sealed transactions.
   */
  pruneAtHeight: Height | null;
  /**
   * `prunedAtHeight` is the tip's height at the last scheduled pruning. That pruning kept the blocks that the Ethereum
   * executor still needed. `mayPruneMore` becomes true when the executor releases some of those blocks. The node then
   * prunes again at once.
   */
  prunedAtHeight: Height;
  mayPruneMore: boolean;
  /**
   * True if storage space has run short since the node started. The node then prunes as much as it can, and keeps doing
   * so until it restarts (see {@link KEEP_WINDOW}).
   */
  isShort: boolean;
}

/** Which history the node may drop. */
export interface Retention {
  /** How many of the newest log entries the node keeps at least; null if it never prunes. */
  readonly entries: number | null;
  /** The minimum age of a block that the node may prune. Age is measured against the tip's timestamp. */
  readonly ageMs: number;
  /**
   * True if the node may skip old blocks and start at an anchor, even when it could download those blocks from peers.
   */
  readonly maySkip: boolean;
}

/**
 * True if no node of this table may prune. That applies to an Ethereum chain without state certificates, where a new
 * node needs every block.
 */
export const needsAllBlocks = ({ params: { evm } }: Pick<ChainConfig, "params">): boolean =>
  evm !== undefined && !hasStateCertificates(evm);

export const KEEP_EVERYTHING: Retention = { entries: null, ageMs: 0, maySkip: false };
/**
 * The setting that keeps the least history. The node then keeps little more than the deduplication window, the recent
 * transactions that it needs to detect duplicates.
 */
export const KEEP_WINDOW: Retention = { entries: 0, ageMs: 0, maySkip: true };

/** An attempt to get an anchor from one peer. The node asks its peers in turn. */
export interface Attempt {
  readonly peer: PeerId;
  /**
   * The start height of the validator set that this node had when the attempt began. The peer proves its anchor block
   * with a chain of set changes that starts from this set. If the node moves to another set meanwhile, the attempt
   * ends.
   */
  readonly setFrom: Height;
  /**
   * The start height in the latest `wantAnchor` request. The peer sends the validator set changes from this height on.
   */
  from: Height;
  readonly timeoutMs: number;
  deadlineMs: number;
  /**
   * The validator set changes that the peer has sent, oldest first. While `stage` is `verifying`, the newest changes
   * may still be unverified. In the other stages, all of them have been verified.
   */
  readonly steps: SeatStep[];
  stage: Stage;
}

/**
 * The progress of an attempt to get an anchor. The peer first sends the validator set changes, in pages, and then the
 * anchor. In the stage `verifying`, the node verifies either a page of changes (`opened` is null) or the anchor
 * (`opened` holds it).
 */
type Stage =
  | { readonly type: "asked" }
  | { readonly type: "verifying"; readonly opened: OpenedAnchor | null }
  | { readonly type: "verified"; readonly opened: OpenedAnchor };

export interface OpenedAnchor {
  readonly block: Assembled;
  /** The log up to and including the anchor block, with the stored hashes (tiles) that are needed to append to it. */
  readonly grown: Grown;
  readonly certificate: SeatStep["certificate"];
  /**
   * The peer's newest block, proven final by a certificate. At least one deduplication window of transactions must lie
   * between the anchor and this block. The node needs those transactions to detect duplicates (see {@link hasWindow}).
   */
  readonly head: Checkpoint;
}

export const createJoining = (): Joining => ({
  ...createAnchoring(),
  attempt: null,
  holdUntilMs: null,
  toldPruned: 0,
  pruneAtSize: 0,
  pruneAtMs: 0,
  pruneAtHeight: null,
  prunedAtHeight: 0,
  mayPruneMore: false,
  isShort: false,
});

/**
 * P34: true while the node's tip is below its trusted checkpoint. The node's validator set may then be a former one,
 * whose signatures prove nothing.
 */
export const isBelowCheckpoint = ({ checkpoint, core }: { checkpoint: Checkpoint | null; core: State }): boolean =>
  checkpoint !== null && core.tip.height < checkpoint.height;

/**
 * P20: true if the node has the whole deduplication window, that is, all the recent transaction IDs that the next block
 * must not repeat. A node that lacks some cannot detect a repeated transaction, so it must not validate or build a
 * block, or add a transaction to its mempool.
 */
export const hasWindow = ({ kept, table, core }: { kept: Kept; table: ChainConfig; core: State }): boolean =>
  kept.logIndex <= windowStart(table.params, core.tip.logSize);

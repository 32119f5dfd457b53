/** P22: the state of joining by anchor (sync/join.ts) and of pruning (sync/prune.ts). Used in genesis version 3 only. */
import type { PeerId } from "@/lib/base/peer";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height } from "@/lib/protocol/chain/ids";
import { windowStart } from "@/lib/protocol/chain/params";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import type { State } from "@/lib/protocol/consensus/state";
import type { Assembled } from "@/lib/protocol/gossip/assembly";
import { type Anchoring, createAnchoring } from "@/lib/protocol/sync/anchoring";
import type { Kept } from "@/lib/validator/records/blocks";
import type { Grown } from "./log";

export interface Joining extends Anchoring {
  attempt: Attempt | null;
  /** Until this time, a newcomer that waits for its first anchor requests no blocks. Null before the first request. */
  holdUntilMs: number | null;
  /** The height for which the node last reported that every peer has pruned the block. */
  toldPruned: Height;
  /** The log size at which the node next looks for blocks to prune. */
  pruneAtSize: number;
}

/** The exchange with the peer whose turn it is. */
export interface Attempt {
  readonly peer: PeerId;
  /** The first height of the open request. */
  from: Height;
  readonly timeoutMs: number;
  deadlineMs: number;
  /** The validator set changes that the peer has sent, oldest first. They are verified unless `stage` is `verifying`. */
  readonly steps: SeatStep[];
  stage: Stage;
}

/** `opened` is null while the signatures of a page of validator set changes are verified. */
type Stage =
  | { readonly type: "asked" }
  | { readonly type: "verifying"; readonly opened: OpenedAnchor | null }
  | { readonly type: "verified"; readonly opened: OpenedAnchor };

export interface OpenedAnchor {
  readonly block: Assembled;
  /** The log after the block, with every tile of its right edge. */
  readonly grown: Grown;
  readonly certificate: SeatStep["certificate"];
}

export const createJoining = (): Joining => ({
  ...createAnchoring(),
  attempt: null,
  holdUntilMs: null,
  toldPruned: 0,
  pruneAtSize: 0,
});

/**
 * P20: true if the node has every ID of the deduplication window after its tip. A node that lacks some cannot detect a
 * repeated transaction, so it must not validate or build a block, or add a transaction to its mempool.
 */
export const hasWindow = ({
  kept,
  table,
  core,
}: {
  readonly kept: Kept;
  readonly table: ChainConfig;
  readonly core: State;
}): boolean => kept.logIndex <= windowStart(table.params, core.tip.logSize);

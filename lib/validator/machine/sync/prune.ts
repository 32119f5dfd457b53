/**
 * P22: decides when a pruning node prunes, and how far (genesis version 3). The first block that stays
 * must be able to serve as an anchor, so the node asks the store for such a block before it prunes.
 */

import type { Height } from "@/lib/protocol/chain/ids";
import { windowStart } from "@/lib/protocol/chain/params";
import { hasPruned } from "@/lib/protocol/sync/anchoring";
import { firstNeeded } from "@/lib/validator/machine/state/answeringState";
import { firstUnresolved } from "@/lib/validator/machine/state/answerLanes";
import { type Context, neighbours, seatedPeers, trace } from "@/lib/validator/machine/state/context";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import type { HistoryResult } from "@/lib/validator/machine/state/historyState";
import { KEEP_WINDOW, needsAllBlocks } from "@/lib/validator/machine/state/joinState";
import type { NodeState } from "@/lib/validator/machine/state/state";

/**
 * The part of the window that a node keeps in addition. A peer that has just adopted an anchor still needs the IDs after
 * that anchor, while the window moves on.
 */
const SLACK = 1 / 4;
/** The node prunes each time the log has grown by this part of the window, or this part of the minimum age has passed. */
const STEP = 1 / 16;

/** If envelopes keep a block for more heights than this, the node tries again after as many, even if the log has not grown. */
const HELD_HEIGHTS = 16;

/** Runs after every input. */
export function pumpPruning({ node, out }: Context): void {
  const { retention, kept, joining, execution } = node;
  const { logSize, height, timestampMs } = node.core.tip;
  const window = node.table.params.dedupWindow;
  if (retention.entries === null || window === undefined || needsAllBlocks(node.table)) return;
  const isDue = logSize >= joining.pruneAtSize || height >= (joining.pruneAtHeight ?? Number.POSITIVE_INFINITY);
  if (isDue || (retention.ageMs > 0 && timestampMs >= joining.pruneAtMs)) {
    joining.pruneAtSize = logSize + Math.ceil(STEP * window);
    joining.pruneAtMs = timestampMs + Math.ceil(STEP * retention.ageMs);
    if (execution !== undefined) execution.prunedAtHeight = height;
  } else if (!execution?.mayPruneMore) return;
  if (execution !== undefined) execution.mayPruneMore = false;
  const logSizeMax = logSize - Math.max(retention.entries, window + Math.ceil(SLACK * window));
  joining.pruneAtHeight = null;
  if (logSizeMax <= kept.logIndex || keepFromOf(node) <= kept.height) return;
  // P38: a block stays until this validator's answers are final and, unless storage is short, those of a quorum.
  const held = Math.min(firstNeeded(node.answering), joining.isShort ? height : firstUnresolved(node));
  if (held < height - HELD_HEIGHTS) joining.pruneAtHeight = height + HELD_HEIGHTS;
  const until = Math.min(height, held + 1, keepFromOf(node) + 1);
  const timestampMaxMs = timestampMs - retention.ageMs;
  out.push({ type: "historyIo", io: { type: "findAnchor", from: kept.height, until, logSizeMax, timestampMaxMs } });
}

/**
 * Runs after a backfill has failed. An anchor at a peer's `keepFrom` has no slack, so the peers may prune the blocks that
 * the node has just skipped. The node then gives up its anchor too, and its history begins after the gap.
 */
export function pruneLostBlocks(context: Context): void {
  const { node, out } = context;
  const { retention, kept, joining, table, core } = node;
  const { missing } = node.history.backfill;
  if (node.execution === undefined || !retention.maySkip || missing?.from !== kept.height + 1) return;
  const from = missing.until;
  if (
    seatedPeers(context).length <= table.f ||
    !neighbours(context).every((peer) => hasPruned(joining, peer, from - 1))
  )
    return;
  if (from > Math.min(firstNeeded(node.answering), firstUnresolved(node), keepFromOf(node))) return;
  const { ageMs } = retention;
  const limits = {
    logSizeMax: windowStart(table.params, core.tip.logSize),
    timestampMaxMs: core.tip.timestampMs - ageMs,
  };
  out.push({ type: "historyIo", io: { type: "findAnchor", from, until: from + 1, ...limits } });
}

/** E19: the blocks after the newest certified state stay, because a node that loads that state must execute them. */
const keepFromOf = ({ execution }: NodeState): Height => execution?.keepFrom ?? Number.POSITIVE_INFINITY;

/** Records a report of the executor. */
export function onExecuted({ execution }: NodeState, { keepFrom, isReady }: NodeInput & { type: "executed" }): void {
  if (execution === undefined) return;
  execution.mayPruneMore = execution.keepFrom < Math.min(keepFrom, execution.prunedAtHeight);
  execution.keepFrom = keepFrom;
  execution.isReady = isReady;
}

/** Storage is short, so the node keeps only the window until it restarts. */
export function keepOnlyWindow({ node }: Context): void {
  if (node.joining.isShort || needsAllBlocks(node.table)) return;
  node.joining.isShort = true;
  node.retention = KEEP_WINDOW;
  node.joining.pruneAtSize = 0;
}

/** Prunes everything before the block that the store has found. */
export function onAnchorFound(context: Context, { header }: HistoryResult & { type: "anchorFound" }): void {
  const { node, out } = context;
  if (header === null || header.logSize - header.txCount <= node.kept.logIndex) return;
  // An executor that has lost its state may have lowered `keepFrom` during the search.
  if (header.height > keepFromOf(node)) return;
  node.kept = { height: header.height, logIndex: header.logSize - header.txCount };
  trace(context, { type: "kept", height: header.height });
  out.push({ type: "write", batch: { pruneBefore: header.height }, vote: null, purpose: { type: "nothing" } });
}

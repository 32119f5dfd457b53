/**
 * P22: decides when a pruning node prunes, and how far (genesis version 3).
 *
 * A joining peer starts its chain from a block called an anchor (join.ts). The first kept block must be usable as an
 * anchor, so the node asks the store for a suitable block before it prunes.
 *
 * An optional feature, such as sealing, can place a hold. The node then keeps all blocks from the hold's height on.
 */

import { isPrunable } from "@/lib/protocol/chain/features";
import type { Height } from "@/lib/protocol/chain/ids";
import { windowStart } from "@/lib/protocol/chain/params";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import { type Context, type Hold, trace } from "@/lib/validator/machine/state/context";
import type { HistoryResult } from "@/lib/validator/machine/state/historyState";
import { KEEP_WINDOW, needsAllBlocks } from "@/lib/validator/machine/state/joinState";
import type { Span } from "@/lib/validator/records/blocks";
import { PROOF_BLOCKS_MAX } from "./proof";

/**
 * The safety margin that a pruning node keeps beyond the deduplication window, as a fraction of that window. A joining
 * peer starts from an anchor, a block that is one window older than this node's tip. The peer then downloads the
 * transaction IDs after the anchor. The chain grows meanwhile, so without the margin this node could prune those IDs
 * before the peer has them.
 */
const SLACK = 1 / 4;
/**
 * The size of one pruning step. The node prunes each time the log has grown by this fraction of the deduplication
 * window. If `retention.ageMs` is set, the node also prunes each time this fraction of `ageMs` has passed.
 */
const STEP = 1 / 16;

/**
 * The number of heights between two attempts to prune while a feature holds old blocks. The node must poll, because
 * some features do not report when they release a hold (`Hold.isReported`). It polls only if such a hold starts more
 * than `HELD_HEIGHTS` below the tip.
 */
const HELD_HEIGHTS = 16;

/** Runs after every input. If pruning is due, asks the store for the block that will become the first kept block. */
export function pumpPruning(context: Context): void {
  const { node } = context;
  const { retention, kept, joining } = node;
  const { logSize, height, timestampMs } = node.core.tip;
  const { params } = node.table;
  if (retention.entries === null || !isPrunable(params) || needsAllBlocks(node.table)) return;
  const window = params.dedupWindow;
  const isDue = logSize >= joining.pruneAtSize || height >= (joining.pruneAtHeight ?? Number.POSITIVE_INFINITY);
  if (isDue || (retention.ageMs > 0 && timestampMs >= joining.pruneAtMs)) {
    joining.pruneAtSize = logSize + Math.ceil(STEP * window);
    joining.pruneAtMs = timestampMs + Math.ceil(STEP * retention.ageMs);
    joining.prunedAtHeight = height;
  } else if (!joining.mayPruneMore) return;
  joining.mayPruneMore = false;
  const logSizeMax = logSize - keptEntries(retention.entries, window);
  joining.pruneAtHeight = null;
  const holds = holdsOf(context, joining.isShort);
  if (logSizeMax <= kept.logIndex || lowest(holds, true) <= kept.height) return;
  if (lowest(holds, false) < height - HELD_HEIGHTS) joining.pruneAtHeight = height + HELD_HEIGHTS;
  findAnchor(context, kept.height, Math.min(height, lowest(holds) + 1), logSizeMax);
}

function findAnchor({ node, out }: Context, from: Height, until: Height, logSizeMax: number): void {
  const { core, retention } = node;
  const timestampMaxMs = core.tip.timestampMs - retention.ageMs;
  out.push({ type: "historyIo", io: { type: "findAnchor", from, until, logSizeMax, timestampMaxMs } });
}

const keptEntries = (entries: number, window: number): number => Math.max(entries, window + Math.ceil(SLACK * window));

const holdsOf = ({ node, features }: Pick<Context, "node" | "features">, isShort: boolean): Hold[] =>
  features.flatMap(({ keepFrom }) => keepFrom?.(node, isShort) ?? []);

/**
 * Returns the lowest height at which one of the holds starts, or infinity if there is no hold. A hold is a feature's
 * demand to keep the blocks from some height on.
 * @param isReported if given, only the holds with this value of `Hold.isReported` count
 */
const lowest = (holds: readonly Hold[], isReported?: boolean): Height =>
  Math.min(...holds.filter((hold) => hold.isReported === (isReported ?? hold.isReported)).map(({ from }) => from));

/**
 * Returns the reasons why the node keeps more history than its retention setting asks for. Returns an empty list if the
 * excess is at most two pruning steps (`STEP`).
 *
 * A feature's hold counts as a reason only if the node has already pruned almost up to the start of that hold.
 */
export function whyNotPruning(context: Pick<Context, "node" | "features">): string[] {
  const { retention, kept, joining, table, core } = context.node;
  if (retention.entries === null || !isPrunable(table.params)) return [];
  const window = table.params.dedupWindow;
  if (core.tip.logSize - keptEntries(retention.entries, window) <= kept.logIndex + 2 * STEP * window) return [];
  if (needsAllBlocks(table)) return ["All blocks are kept, because the Ethereum chain has no state certificates."];
  return holdsOf(context, joining.isShort)
    .filter(({ from }) => from <= kept.height + PROOF_BLOCKS_MAX && from < core.tip.height - HELD_HEIGHTS)
    .map(({ from, reason }) => `Blocks from height ${Math.max(from, kept.height)} on are kept, because ${reason}.`);
}

/**
 * Gives up on backfilling blocks that no peer has any more. The lost blocks form a gap just after this node's anchor,
 * the block at which it joined. This function prunes the anchor, so that the history begins after the gap.
 *
 * A gap can arise if a peer sent an unusually old anchor, which it had kept only for a feature's hold. The blocks after
 * such an anchor are outside the `SLACK` margin, so the peers may prune them before this node has downloaded them.
 */
export function pruneLostBlocks(context: Context, { from, until }: Span): void {
  const { retention, kept, table, core } = context.node;
  if (!hasStateCertificates(table.params.evm) || !retention.maySkip || from !== kept.height + 1) return;
  if (until > lowest(holdsOf(context, false))) return;
  findAnchor(context, until, until + 1, windowStart(table.params, core.tip.logSize));
}

/**
 * Runs when storage space is low. Until the next restart, the node then keeps the least history that it can: the
 * deduplication window, the `SLACK` margin, and any blocks that a feature holds.
 */
export function keepOnlyWindow({ node }: Context): void {
  if (node.joining.isShort || needsAllBlocks(node.table)) return;
  node.joining.isShort = true;
  node.retention = KEEP_WINDOW;
  node.joining.pruneAtSize = 0;
}

/** Handles the store's response to `findAnchor`, which names the first block to keep. Prunes all earlier blocks. */
export function onAnchorFound(context: Context, { header }: HistoryResult & { type: "anchorFound" }): void {
  const { node, out } = context;
  if (header === null || header.logSize - header.txCount <= node.kept.logIndex) return;
  // Check the holds again, because they may have changed while the store searched for the anchor. For example, the
  // Ethereum executor may have lost its state, and now need older blocks to rebuild it.
  if (header.height > lowest(holdsOf(context, node.joining.isShort), true)) return;
  node.kept = { height: header.height, logIndex: header.logSize - header.txCount };
  trace(context, { type: "kept", height: header.height });
  out.push({ type: "write", batch: { pruneBefore: header.height }, vote: null, purpose: { type: "nothing" } });
}

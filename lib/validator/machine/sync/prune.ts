/**
 * P22: decides when a pruning node prunes, and how far (genesis version 3). The first block that stays
 * must be able to serve as an anchor, so the node asks the store for such a block before it prunes.
 */
import { firstNeeded } from "@/lib/validator/machine/state/answeringState";
import { type Context, trace } from "@/lib/validator/machine/state/context";
import type { HistoryResult } from "@/lib/validator/machine/state/historyState";
import { KEEP_WINDOW } from "@/lib/validator/machine/state/joinState";

/**
 * The part of the window that a node keeps in addition. A peer that has just adopted an anchor still needs the IDs after
 * that anchor, while the window moves on.
 */
const SLACK = 1 / 4;
/** The node prunes each time the log has grown by this part of the window, or this part of the minimum age has passed. */
const STEP = 1 / 16;

/** Runs after every input. */
export function pumpPruning({ node, out }: Context): void {
  const { retention, kept, joining } = node;
  const { logSize, height, timestampMs } = node.core.tip;
  const window = node.table.params.dedupWindow;
  if (retention.entries === null || window === undefined) return;
  if (logSize < joining.pruneAtSize && (retention.ageMs === 0 || timestampMs < joining.pruneAtMs)) return;
  joining.pruneAtSize = logSize + Math.ceil(STEP * window);
  joining.pruneAtMs = timestampMs + Math.ceil(STEP * retention.ageMs);
  const logSizeMax = logSize - Math.max(retention.entries, window + Math.ceil(SLACK * window));
  // P38: a block stays until this validator's answers to its envelopes are final.
  const until = Math.min(height, firstNeeded(node.answering) + 1);
  if (logSizeMax <= kept.logIndex) return;
  const timestampMaxMs = timestampMs - retention.ageMs;
  out.push({ type: "historyIo", io: { type: "findAnchor", from: kept.height, until, logSizeMax, timestampMaxMs } });
}

/** Storage is short, so the node keeps only the window until it restarts. */
export function keepOnlyWindow({ node }: Context): void {
  if (node.retention.entries === 0 && node.retention.ageMs === 0) return;
  node.retention = KEEP_WINDOW;
  node.joining.pruneAtSize = 0;
}

/** Prunes everything before the block that the store has found. */
export function onAnchorFound(context: Context, { header }: HistoryResult & { type: "anchorFound" }): void {
  const { node, out } = context;
  if (header === null || header.logSize - header.txCount <= node.kept.logIndex) return;
  node.kept = { height: header.height, logIndex: header.logSize - header.txCount };
  trace(context, { type: "kept", height: header.height });
  out.push({ type: "write", batch: { pruneBefore: header.height }, vote: null, purpose: { type: "nothing" } });
}

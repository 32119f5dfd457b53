/**
 * P19: defers submissions while a node that has just started catches up. This applies only to a table with a
 * deduplication window.
 *
 * The node may be far behind, and may skip ahead to a recent final block, called an anchor. A skip makes the node's
 * pending transactions expire, because the node cannot tell whether the skipped blocks contain them. A client may have
 * submitted the same transaction to another node too.
 */
import { isSyncing } from "@/lib/protocol/sync/sync";
import { type Context, towardsSeats } from "@/lib/validator/machine/state/context";
import { hasWindow } from "@/lib/validator/machine/state/joinState";

/** A node counts as up to date with a peer that is at most this many blocks ahead. Such a lag is normal. */
const LEVEL_BLOCKS = 2;

/**
 * Runs after every input. Stops deferring submissions as soon as one of these conditions holds:
 * - The node is up to date with a peer.
 * - The node has finished syncing.
 * - The node is the only validator.
 * - The time `holdUntilMs` has come.
 *
 * After a skip to an anchor, the node must also have downloaded all IDs of the deduplication window.
 */
export function endHoldIfDue(context: Context, hasAdvanced: boolean): void {
  const { node, now } = context;
  const { table, core, peers, sync } = node;
  const { holdUntilMs } = node.mempool;
  if (holdUntilMs === null || !hasWindow(node)) return;
  const heights = towardsSeats(context).map((peer) => peers.get(peer)?.height ?? 0);
  const isLevel = heights.some((height) => height > 0 && height <= core.current.height + LEVEL_BLOCKS);
  const isOnlyValidator = table.n === 1 && core.seat !== null;
  if (!isLevel && !isOnlyValidator && !(hasAdvanced && !isSyncing(sync)) && now.monotonicMs < holdUntilMs) return;
  node.mempool.holdUntilMs = null;
}

/**
 * P19: on a table with a deduplication window, a node that has just started defers submissions without responding to
 * them. The node may be about to adopt an anchor: a recent block from which it continues, skipping the blocks in
 * between. That would expire every transaction that the node had accepted. The node could no longer tell whether such a
 * transaction is final, because a client may also have submitted it to another node, and it may be in a skipped block.
 */
import { isSyncing } from "@/lib/protocol/sync/sync";
import { type Context, towardsSeats } from "@/lib/validator/machine/state/context";
import { hasWindow } from "@/lib/validator/machine/state/joinState";

/** A node counts as level with a peer that is at most this many blocks ahead. Such a lag is normal. */
const LEVEL_BLOCKS = 2;

/**
 * Runs after every input. Stops deferring submissions once the node is level with a peer, has caught up, is the only
 * validator, or has waited long enough. A node that has adopted an anchor first needs the whole deduplication window.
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

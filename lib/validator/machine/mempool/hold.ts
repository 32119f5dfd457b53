/**
 * P19: on a table with a deduplication window, a node that has just started makes submissions wait, without a response.
 * The node may be far behind, and about to skip ahead to a recent final block (an anchor). After such a skip, the node
 * cannot tell whether a pending transaction is in a skipped block, because the client may also have submitted it to
 * another node. Every transaction that the node had accepted would therefore expire.
 */
import { isSyncing } from "@/lib/protocol/sync/sync";
import { type Context, towardsSeats } from "@/lib/validator/machine/state/context";
import { hasWindow } from "@/lib/validator/machine/state/joinState";

/** A node counts as up to date with a peer that is at most this many blocks ahead. Such a lag is normal. */
const LEVEL_BLOCKS = 2;

/**
 * Runs after every input. Stops deferring submissions as soon as the node is up to date with a peer, has finished
 * syncing, is the only validator, or has waited until `holdUntilMs`. However, a node that has skipped ahead to an
 * anchor keeps deferring until it has downloaded all IDs of the deduplication window.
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

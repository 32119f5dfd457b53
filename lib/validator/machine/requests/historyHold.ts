/**
 * P32: a validator that leaves may have the only copy of the blocks that other nodes have skipped (P22). A node that is
 * still backfilling therefore delays the change. It does not wait for a validator that is gone, or that has failed to
 * serve the blocks.
 */
import type { Seat } from "@/lib/protocol/chain/ids";
import type { Obstacle } from "@/lib/validator/machine/state/context";
import type { NodeState } from "@/lib/validator/machine/state/state";

export function historyObstacle({ history, peers }: NodeState, leaver: Seat | null): Obstacle | undefined {
  const { missing, isStale, lackedBy } = history.backfill;
  if (leaver === null || (missing === null && !isStale)) return undefined;
  if (![...peers.values()].some(({ seat, key }) => seat === leaver && key !== null && !lackedBy.includes(key)))
    return undefined;
  return {
    reason: "this node is still downloading old blocks, and the validator that leaves may have the only copy",
    stopsApproval: true,
  };
}

/**
 * P32: delays a validator's departure while this node is still backfilling old blocks (P22). The leaving validator may
 * have the only copy of those blocks. The delay applies only if both of these conditions hold:
 * - The leaving validator is connected, and has not failed to serve the blocks.
 * - The leaving validator has approved the change itself. Otherwise a faulty validator could use its blocks to delay
 *   its own removal.
 */
import type { Seat } from "@/lib/protocol/chain/ids";
import type { Obstacle } from "@/lib/validator/machine/state/context";
import type { SeatRequest } from "@/lib/validator/machine/state/seatingState";
import type { NodeState } from "@/lib/validator/machine/state/state";

export function awaitsHistory({ history, peers }: NodeState, { change, approvals }: SeatRequest): boolean {
  const { missing, isStale, lackedBy } = history.backfill;
  if (change.type === "add" || !approvals.has(change.seat) || (missing === null && !isStale)) return false;
  return [...peers.values()].some(({ seat, key }) => seat === change.seat && key !== null && !lackedBy.includes(key));
}

/** Returns the explanation for the operator if backfill delays the departure of `leaver`; otherwise undefined. */
export function historyObstacle(node: NodeState, leaver: Seat | null): Obstacle | undefined {
  if (![...node.bySeat.asks.values()].some((ask) => ask.change.seat === leaver && awaitsHistory(node, ask)))
    return undefined;
  return {
    reason: "this node is still downloading old blocks, and the validator that leaves may have the only copy",
    stopsApproval: false,
  };
}

/** E19: the feature that connects the state machine to the executor of an Ethereum chain with state certificates. */

import type { Height } from "@/lib/protocol/chain/ids";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import { FAR_BEHIND } from "@/lib/protocol/sync/gaps";
import type { Context, Feature, Handled } from "@/lib/validator/machine/state/context";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import { createExecution, SKIPPING_BLOCKS } from "@/lib/validator/machine/state/executionState";
import { hasWindow, isBelowCheckpoint } from "@/lib/validator/machine/state/joinState";
import { LAG_MAX } from "@/lib/validator/machine/state/seatingState";
import type { Neighbour, NodeState } from "@/lib/validator/machine/state/state";
import { handoverObstacle, lockoutObstacle } from "./bridgeHandover";

/**
 * How long the node waits before it counts as caught up, if too few validators have reported their height. The wait
 * gives further links time to open.
 */
const FEW_REPORTS_MS = 1_000;
/**
 * How long the node waits before it counts as caught up, if a peer claims a later height but delivers no blocks, or if
 * no peer has reported its height. The wait covers two sync timeouts.
 */
const DOUBT_MS = 15_000;
/**
 * P34: on a table with state certificates, sets `hasCaughtUp` when the node has caught up for the first time. Until
 * then the node's validator set may be outdated, so the executor must not trust that set's votes.
 *
 * No node can prove that it has the newest block, so the node counts as caught up after a period without proof that it
 * is behind. That period is longer if few peers confirm the node's height, or if a peer claims a later height.
 */
function noteCaughtUp({ node, now }: Context, { height: before }: Handled): void {
  const { execution, core, table } = node;
  if (execution === undefined || execution.hasCaughtUp) return;
  const waitMs = isProvenBehind(node) ? null : waitMsOf(node);
  // Restart the wait if this input has moved the tip by many blocks, or past a validator set change. Such a jump shows
  // that the node was behind. The node may have had no other proof, because it cannot verify certificates from a
  // validator set that it does not know yet (P33).
  const hasLeapt = core.tip.height > before + LAG_MAX || table.from > before + 1;
  if (waitMs === null || hasLeapt) execution.quietSinceMs = null;
  if (waitMs === null) return;
  execution.quietSinceMs ??= now.monotonicMs;
  if (now.monotonicMs < execution.quietSinceMs + waitMs) return;
  execution.hasCaughtUp = true;
  execution.quietSinceMs = null;
  // Restore the default of `farBehind`, because the executor now needs the block bodies. Sync skips the bodies when the
  // node lags by more than `farBehind` blocks. `skipIfLong` may have lowered that limit to speed up the first sync.
  if (node.sync.farBehind === SKIPPING_BLOCKS) node.sync.farBehind = FAR_BEHIND;
}

const isProvenBehind = (node: NodeState): boolean =>
  isBelowCheckpoint(node) ||
  !hasWindow(node) ||
  node.joining.trial !== null ||
  node.sync.goal > node.core.tip.height + LAG_MAX;

/**
 * Returns how long the node must go without proof that it is behind, before it counts as caught up. Returns null if the
 * node knows too little to count as caught up, however long it waits.
 */
function waitMsOf({ peers, core, table }: NodeState): number | null {
  const otherSeats = table.n - (core.seat === null ? 0 : 1);
  if (otherSeats === 0) return 0;
  const heard = [...peers.values()].filter((peer) => heightOf(peer) > 0);
  const hasBlocks = core.tip.height > 0;
  if (heard.length === 0) return hasBlocks && (core.seat !== null || core.peers.size > 0) ? DOUBT_MS : null;
  if (heard.some((peer) => heightOf(peer) > core.current.height + LAG_MAX)) return DOUBT_MS;
  const seats = new Set(heard.flatMap(({ seat }) => seat ?? [])).size;
  if (seats > table.f) return 0;
  return hasBlocks || core.seat !== null ? FEW_REPORTS_MS : DOUBT_MS;
}

const heightOf = ({ height, claimedHeight = 0 }: Neighbour): Height => Math.max(height, claimedHeight);

export const EXECUTION: Feature = {
  onSetChanged({ node, now }) {
    // P40: an amendment may have turned state certificates on.
    if (hasStateCertificates(node.table.params.evm)) node.execution ??= createExecution(node.core, now.monotonicMs);
  },
  onHandled: [noteCaughtUp],
  isWaiting: ({ execution }) => (execution?.quietSinceMs ?? null) !== null,
  keepFrom: ({ execution }) =>
    execution && {
      from: execution.keepFrom,
      reason: "the executor needs them, for itself or its peers",
      isReported: true,
    },
  obstacleTo(node, leaver) {
    const reason = handoverObstacle(node, leaver);
    return reason === undefined ? undefined : { reason, stopsApproval: true };
  },
  obstacleToAmendment: lockoutObstacle,
};

/**
 * Records a progress report from the executor. Returns true if `settledFrom` has changed, which means that the L1
 * bridge may have caught up with the current validator set. The caller must then review the seat requests, because this
 * validator approves no set change while the bridge is behind.
 */
export function onExecuted(
  { execution, joining, seating }: NodeState,
  report: NodeInput & { type: "executed" },
): boolean {
  if (execution === undefined) return false;
  const { keepFrom, isReady, settledFrom } = report;
  const hasMoved = execution.settledFrom !== settledFrom;
  joining.mayPruneMore = execution.keepFrom < Math.min(keepFrom, joining.prunedAtHeight);
  seating.requests.needsReview ||= hasMoved;
  Object.assign(execution, { keepFrom, isReady, settledFrom });
  return hasMoved;
}

/** E19: the executor of an Ethereum chain with state certificates, as a feature. */
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import type { Feature } from "@/lib/validator/machine/state/context";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import { createExecution } from "@/lib/validator/machine/state/executionState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { noteCaughtUp } from "./caughtUp";
import { handoverObstacle } from "./handover";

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
};

/** Records a report of the executor. Returns true if the bridge's committee has moved, after which changes may be approved. */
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

/**
 * P38: the hooks through which the state machine calls the code for sealed transactions (see {@link Feature}). The
 * rules that sealing adds for blocks and the mempool are in rules/.
 */
import { isReserved } from "@/lib/protocol/chain/reserved";
import { resolve } from "@/lib/protocol/mempool/early";
import { resumeBuild } from "@/lib/validator/machine/blocks/blocks";
import { expireReserved } from "@/lib/validator/machine/mempool/window";
import { firstUnresolved } from "@/lib/validator/machine/sealing/rules/answerLanes";
import { clearBlocks, isChangePending } from "@/lib/validator/machine/sealing/rules/proposing";
import { firstNeeded, hasAnswered } from "@/lib/validator/machine/state/answeringState";
import type { Context, Feature, Handled } from "@/lib/validator/machine/state/context";
import { oweBelowAnchor, oweFetched, oweFinal, pumpAnswering, settleAnswers } from "./answering";

export const SEALING: Feature = {
  onFinal(context, { skipped, steps, blocks }, { height }) {
    settleAnswers(context.node, skipped?.ids ?? []);
    for (const { txIds } of blocks) settleAnswers(context.node, txIds);
    oweFinal(context, blocks);
    if (steps !== undefined) oweBelowAnchor(context, height, height);
  },
  onFetched: oweFetched,
  onSetChanged(context, before) {
    const { answering, table, pool } = context.node;
    const { early } = context.node.mempool;
    answering.retry = null;
    if (before.params.sealedMax || !table.params.sealedMax) return;
    // P40: an amendment has turned sealing on, so the namespace for answers is now reserved for validators. Drop the
    // pending transactions that clients had submitted to that namespace.
    for (const { arrivals } of [...early.values()])
      for (const { id, tx } of [...arrivals.values()]) if (isReserved(table.params, tx)) resolve(early, id);
    expireReserved(context, [...pool.laneOf.keys()]);
  },
  onHandled: [respond, clearBlocks],
  keepFrom(node, isShort) {
    const own = firstNeeded(node.answering);
    const from = isShort ? own : Math.min(own, firstUnresolved(node));
    const reason = `the answers of ${from === own ? "this validator" : "a quorum"} to sealed transactions are not final yet`;
    return { from, reason, isReported: false };
  },
  obstacleTo: (node) =>
    hasAnswered(node.answering) || !isChangePending(node, node.core.current.height)
      ? undefined
      : { reason: "this validator's answers to sealed transactions must be final first", stopsApproval: false },
};

function respond(context: Context, { input: { type }, height }: Handled): void {
  const { node } = context;
  if (!node.table.params.sealedMax) return;
  pumpAnswering(context, node.core.tip.height > height);
  // If this validator is delaying its proposal until more answers arrive, check whether the wait is over. Only the
  // three input types below can bring new answers or add transactions to the mempool.
  const mayEndWait = type === "lookedUp" || type === "written" || type === "envelopesAnswered";
  if (node.answering.isAwaited && mayEndWait) resumeBuild(context);
}

/**
 * The validator as one synchronous state machine that covers consensus, the mempool, gossip, block assembly and sync.
 * `handle` takes an input and returns effects. The runtime or the simulator must perform the effects in that order.
 */

import { assert } from "@/lib/base/assert";
import type { Input, Instant } from "@/lib/protocol/consensus/input";
import { forkIn } from "@/lib/protocol/consensus/state";
import { due, FETCH_RETRY_MS } from "@/lib/protocol/gossip/fetcher";
import { isSyncing } from "@/lib/protocol/sync/sync";
import { IDS_PER_MESSAGE_MAX } from "@/lib/protocol/wire/limits";
import { admitWaiting } from "@/lib/validator/machine/mempool/admission";
import { endHoldIfDue } from "@/lib/validator/machine/mempool/hold";
import { offerToProposer } from "@/lib/validator/machine/mempool/offers";
import { FORWARD_DELAY_MS, scheduleFlush, scheduleRemind } from "@/lib/validator/machine/mempool/spreading";
import { type Context, neighbours, sendTo } from "@/lib/validator/machine/state/context";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { withheld } from "@/lib/validator/machine/state/readers";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { openAncestry } from "@/lib/validator/machine/sync/checkpoint";
import { pumpHistory } from "@/lib/validator/machine/sync/history";
import { pumpPruning } from "@/lib/validator/machine/sync/prune";
import { apply } from "./dispatch";
import { drive } from "./drive";
import { FEATURES } from "./features";
import { handleHalted, untilFork } from "./halt";

export function handle(node: NodeState, input: NodeInput, now: Instant): NodeEffect[] {
  const fork = forkIn(node.core);
  if (fork !== undefined) return handleHalted(fork, input);
  const out: NodeEffect[] = [];
  const queue: Input[] = [];
  const context: Context = { node, now, out, queue, features: FEATURES };
  const handled = { input, height: node.core.tip.height, table: node.table };
  // First, run every step that can advance the consensus core.
  apply(context, input);
  drive(context);
  for (let i = 0; i < STEPS.length; i++) {
    STEPS[i]?.(context, handled);
    if (queue.length > 0) drive(context);
  }
  // Next, run pruning and the download of old blocks. Both depend on the tip, and on which blocks the optional features
  // need (features.ts). Both must therefore follow the steps above.
  pumpPruning(context);
  pumpHistory(context);
  // A node that has just started defers submitted transactions while it catches up (mempool/hold.ts). Check whether
  // that wait is over before calling `admitWaiting`, so that the transactions can enter the mempool during this input.
  endHoldIfDue(context, node.core.tip.height > handled.height);
  admitWaiting(context);
  offerToProposer(context);
  // Finally, send the requests and set the timers for the work that is still pending.
  if (node.wantsChanged) askAgain(context);
  scheduleRetry(context);
  scheduleRemind(context);
  if (node.mempool.isExpiredChanged && node.finalized.writing === null) scheduleFlush(context, FORWARD_DELAY_MS);
  assert(queue.length === 0, "the consensus core has handled every queued input");
  return withheld(node, node.core.mode.type === "stopped" ? untilFork(out) : out);
}

const STEPS = FEATURES.flatMap(({ onHandled = [] }) => onHandled);
const WAITS = FEATURES.flatMap(({ isWaiting = [] }) => isWaiting);

/** Requests missing transactions and blocks from peers. Sends both new requests and retries that are due. */
function askAgain(context: Context): void {
  const { node, now } = context;
  node.wantsChanged = false;
  const anyone = neighbours(context);
  for (const [to, ids] of due(node.mempool.wants, now.monotonicMs, anyone))
    for (let at = 0; at < ids.length; at += IDS_PER_MESSAGE_MAX)
      sendTo(context, [to], { type: "want", ids: ids.slice(at, at + IDS_PER_MESSAGE_MAX) });
  for (const [to, ids] of due(node.blocks.wants, now.monotonicMs, anyone))
    for (const blockId of ids) sendTo(context, [to], { type: "wantBlock", blockId });
}

function scheduleRetry({ node, out }: Context): void {
  // The retry timer also runs while a node that has just started defers submissions (mempool/hold.ts), so that this
  // hold can end even if no other input arrives.
  const isHolding = node.mempool.holdUntilMs !== null && node.admission.turns.size > 0;
  const isFetching = isSyncing(node.sync) || (openAncestry(node)?.sources.size ?? 0) > 0;
  const waiting = node.mempool.wants.byId.size > 0 || node.blocks.wants.byId.size > 0 || isFetching || isHolding;
  if (node.retryScheduled || !(waiting || WAITS.some((isWaiting) => isWaiting(node)))) return;
  node.retryScheduled = true;
  out.push({ type: "schedule", timer: { type: "retry" }, delayMs: FETCH_RETRY_MS });
}

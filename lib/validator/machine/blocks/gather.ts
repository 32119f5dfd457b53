/**
 * P7: under CPU load, the proposer waits briefly for more transactions before it builds a block. state/pacing.ts
 * computes this batching delay.
 */
import { poolSize } from "@/lib/protocol/mempool/pool";
import { txsNow } from "@/lib/validator/machine/state/blockSize";
import type { Context } from "@/lib/validator/machine/state/context";
import { proposalDelayMs } from "@/lib/validator/machine/state/pacing";
import type { Build } from "@/lib/validator/machine/state/state";
import { buildBlock } from "./blocks";

/**
 * Builds the block after the batching delay, which is measured from the start of the round. Builds it immediately if
 * the mempool already holds enough transactions for a full block.
 */
export function gatherBlock(context: Context, build: Build): void {
  const { node, now, out } = context;
  node.answering.isAwaited = false;
  const wholeMs = proposalDelayMs(node);
  const leftMs = Math.ceil(Math.min(wholeMs, node.core.current.enteredAtMs + wholeMs - now.monotonicMs));
  const isFull = poolSize(node.pool) >= txsNow(node);
  if (leftMs <= 0 || isFull) return buildBlock(context, build);
  node.gathering = build;
  out.push({ type: "schedule", timer: { type: "gather" }, delayMs: leftMs });
}

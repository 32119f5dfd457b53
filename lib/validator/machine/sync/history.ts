/**
 * P22: the history fetcher downloads blocks at or below the tip. It has four kinds of task: fetching a skipped block
 * that a client wants to read, repairing a damaged block, downloading all skipped blocks in the background
 * (backfill.ts), and fetching missing certificates (review.ts). This file decides which task runs next, and
 * historyJob.ts runs the task. catchUp.ts downloads the blocks above the tip.
 *
 * All four kinds share one fetcher, so that peer selection and verification exist once, where the simulator tests them.
 * A client's read may therefore wait for another task.
 */

import { present } from "@/lib/base/assert";
import type { Height } from "@/lib/protocol/chain/ids";
import { isCatchingUp } from "@/lib/protocol/sync/sync";
import { RANGE_BLOCKS_MAX } from "@/lib/protocol/wire/limits";
import { type Context, trace } from "@/lib/validator/machine/state/context";
import type { History, HistoryInput, Task } from "@/lib/validator/machine/state/historyState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { BACKGROUND_DELAY_MS, nextBackfill, onMissingRead, readMissing, yieldsToExecutor } from "./backfill";
import { beginJob, expireRequest, hasJustFailed, onJobResult } from "./historyJob";
import { PROOF_BLOCKS_MAX, proofSpan } from "./proof";
import { onAnchorFound } from "./prune";
import { retryLacking } from "./review";

/** The maximum number of queued tasks (P23). If the queue is full, a client's read is answered with no blocks. */
const QUEUE_MAX = 1_024;
/**
 * The maximum number of pending repairs (P23). At this limit, a further report of a damaged block is dropped. That
 * block is repaired only if a later read finds the damage again.
 */
const REPAIRS_MAX = 16;

export function onHistory(context: Context, input: HistoryInput): void {
  switch (input.type) {
    case "start":
      return readMissing(context);
    case "missingRead":
      return onMissingRead(context, input);
    case "anchorFound":
      return onAnchorFound(context, input);
    case "read":
      // Request at least `PROOF_BLOCKS_MAX` blocks, even if the client wants fewer. A response must end with a block
      // that has a certificate, and peers are only expected to hold one certificate in every `PROOF_BLOCKS_MAX` blocks.
      return enqueue(context, { ...input, count: Math.min(Math.max(input.count, PROOF_BLOCKS_MAX), RANGE_BLOCKS_MAX) });
    case "certify":
      return enqueue(context, certifyTask(context.node, input.height, input.reader));
    case "damaged":
      return onDamaged(context, input.height);
    default:
      return onJobResult(context, input);
  }
}

function certifyTask<Reader extends number | null>(node: NodeState, from: Height, reader: Reader) {
  return { type: "certify", reader, from, count: proofSpan(node, from).until - from } as const;
}

function enqueue({ node, now, out }: Context, task: Task & { readonly reader: number }): void {
  const { queue } = node.history;
  if (queue.length < QUEUE_MAX) queue.push({ task, queuedMs: now.monotonicMs });
  else out.push({ type: "answerReader", reader: task.reader, blocks: [] });
}

/**
 * Queues the repair of a damaged block. The validator keeps running meanwhile, because voting does not need old blocks.
 */
function onDamaged(context: Context, height: Height): void {
  // Ignore reports of damaged blocks above the tip. Only catch-up sync may write downloaded blocks at those heights.
  if (height > context.node.core.tip.height) return;
  const { job, queue } = context.node.history;
  const repairs = [job, ...queue].flatMap((entry) => (entry?.task.type === "repair" ? [entry.task.from] : []));
  const task = { type: "repair", from: height, count: 1 } as const;
  if (repairs.includes(height) || repairs.length >= REPAIRS_MAX || hasJustFailed(context, task)) return;
  queue.push({ task, queuedMs: context.now.monotonicMs });
  trace(context, { type: "behind", by: 1 });
}

/**
 * Handles the history fetcher's timer. `timerMs` is the due time of the newest timer, and is cleared only when that
 * timer fires. Older timers are not cancelled, so they still fire, and are ignored.
 */
export function onHistoryTimer({ history }: NodeState, atMs: number): void {
  if (history.timerMs === atMs) history.timerMs = null;
}

/** Runs after every input: handles a timeout, starts the task that has waited longest, and sets the timer. */
export function pumpHistory(context: Context): void {
  const { history } = context.node;
  const nowMs = context.now.monotonicMs;
  expireRequest(context);
  retryLacking(context);
  while (history.job === null && nextStartMs(history) <= nowMs) {
    const task = takeTask(context);
    if (task !== null) beginJob(context, task);
  }
  const atMs = Math.min(nextDeadlineMs(history), history.review.retryAtMs ?? NEVER);
  if (atMs >= (history.timerMs ?? NEVER)) return;
  history.timerMs = atMs;
  context.out.push({ type: "schedule", timer: { type: "history", atMs }, delayMs: Math.ceil(atMs - nowMs) });
}

const NEVER = Number.POSITIVE_INFINITY;

const nextStartMs = ({ queue, backfill, review }: History): number =>
  Math.min(queue[0]?.queuedMs ?? NEVER, backfill.dueMs ?? NEVER, review.dueMs ?? NEVER);

function nextDeadlineMs(history: History): number {
  if (history.job === null) return nextStartMs(history);
  const { stage } = history.job;
  return stage.type === "peer" ? stage.untilMs : NEVER;
}

/**
 * Returns the task that has waited longest, or null if that task is background work that must be postponed. Backfill
 * and certificate checks are postponed while the node is catching up. Backfill is also postponed while the storage is
 * full, or while the Ethereum executor downloads a snapshot.
 */
function takeTask(context: Context): Task | null {
  const { node, now } = context;
  const { queue, backfill, review } = node.history;
  const startMs = nextStartMs(node.history);
  if (queue[0]?.queuedMs === startMs) return present(queue.shift(), "a queued task").task;
  const plan = backfill.dueMs === startMs ? backfill : review;
  if (
    isCatchingUp(node.sync, node.core.tip.height) ||
    (plan === backfill && (node.storageFull || yieldsToExecutor(context)))
  ) {
    plan.dueMs = now.monotonicMs + BACKGROUND_DELAY_MS;
    return null;
  }
  if (plan === backfill) return nextBackfill(context);
  return certifyTask(node, present(review.waiting[0], "a span to review").from, null);
}

/**
 * P22: runs one task of the history fetcher (history.ts). A job first looks in the store, then asks one peer after
 * another until a response passes the checks of historyCheck.ts, and finally writes the blocks. A peer whose response
 * is useless is not blamed, because an honest peer may have pruned or skipped the blocks. Later jobs ask such a peer
 * last.
 */

import { assert, present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import { hasPruned } from "@/lib/protocol/sync/anchoring";
import { bodyBytes } from "@/lib/protocol/sync/transfer";
import type { Outline, Range } from "@/lib/protocol/wire/message";
import { type Context, neighbours, sendTo, trace } from "@/lib/validator/machine/state/context";
import type { HistoryIo, HistoryResult, Inspected, Job, Stage, Task } from "@/lib/validator/machine/state/historyState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { isStoredWhole, onBackfilled, readMissing } from "./backfill";
import { compareWithStore, lastOf, linkedBlocks, withStored } from "./historyCheck";
import { certificateChecks, lastBefore, PROOF_BLOCKS_MAX } from "./proof";
import { onReviewed, reviewLater } from "./review";

/** How long a peer may take to respond before the next peer is asked. */
export const RESPONSE_TIMEOUT_MS = 10_000;
/**
 * The longest time that the fetcher waits for one peer's response. The timeout is normally twice the last response
 * time, and at least `RESPONSE_TIMEOUT_MS`. The fetcher waits for the longest time in two cases:
 * - There is only one peer to ask.
 * - Backfill may soon give up on the requested blocks, because the peers seem to lack them.
 */
const SLOW_TIMEOUT_MS = 30_000;
/**
 * The response time per block that the fetcher assumes for a peer that it has not measured yet. The fetcher ranks peers
 * by this time, and asks the fastest first. If a peer sends fewer blocks than requested, the same value is added to its
 * measured time as a penalty.
 */
const UNKNOWN_COST_MS = 100;
/**
 * If no peer could supply a damaged block or a missing certificate, the fetcher waits this long before asking again.
 */
const QUIET_MS = 2_000;
/** The number of failed requests that are remembered (P23). */
const FAILURES_MAX = 32;

type Checking = Extract<Stage, { type: "check" }>;

function request({ out }: Context, io: HistoryIo): void {
  out.push({ type: "historyIo", io });
}

export function beginJob(context: Context, wanted: Task): void {
  const { node, now } = context;
  const { from } = wanted;
  // Shorten the requested range so that it stops at the tip or at the next validator set change, whichever comes first.
  // Blocks above the tip cannot be checked here, and a range must not cross a validator set change (P30).
  const last = Math.min(from + wanted.count - 1, node.core.tip.height, lastBefore(node, from));
  const task = { ...wanted, count: Math.max(1, last - from + 1) };
  const candidates = neighbours(context);
  const job: Job = {
    task,
    beganMs: now.monotonicMs,
    candidates,
    asked: [],
    awaited: new Map(),
    blockBytes: 0,
    turn: null,
    held: null,
    stage: { type: "store" },
  };
  node.history.job = job;
  if (task.type === "repair") return askNextPeer(context, job);
  // Check the store first: the blocks may have been downloaded while this task was queued. For a client's read request,
  // only the block at `from` has to be in the store.
  const until = task.type === "newest" ? task.until : from + (task.type === "read" ? 1 : task.count);
  request(context, { type: task.type === "certify" ? "findProof" : "survey", from, until });
}

export function onJobResult(
  context: Context,
  result: Exclude<HistoryResult, { type: "missingRead" | "anchorFound" }>,
): void {
  const job = present(context.node.history.job, "the job that requested I/O");
  const { stage } = job;
  switch (result.type) {
    case "surveyed":
      return onSurveyed(context, job, result);
    case "proofFound":
      return onProofFound(context, job, result);
    case "inspected":
      assert(stage.type === "check", "only a response is inspected");
      return onInspected(context, job, stage, result);
    case "verified": {
      assert(stage.type === "check", "only a response is verified");
      if (!result.valid) return giveUpOn(context, job, stage.peer);
      const blocks = stage.blocks.with(-1, { ...lastOf(stage.blocks), certified: true });
      return accept(context, job, { ...stage, blocks });
    }
    case "stored":
      assert(stage.type === "write", "only a write is stored");
      return onStored(context, job, stage.blocks);
    case "failed":
      // The store failed to read or write. End the job, but keep the validator running, because voting does not need
      // old blocks. If the disk keeps failing, the validator stops when it next fails to store a vote or a block.
      return finish(context, job, null);
  }
}

function onSurveyed(context: Context, job: Job, survey: HistoryResult & { type: "surveyed" }): void {
  const { task } = job;
  if (task.type !== "newest")
    return survey.links.length > 0 ? finish(context, job, survey.links.length) : askNextPeer(context, job);
  if (!isStoredWhole(task, survey)) return askNextPeer(context, job);
  job.stage = { type: "write", blocks: [] };
  request(context, { type: "fill", blocks: [], whole: { from: task.from, until: task.until } });
}

function onProofFound(context: Context, job: Job, { proven, highest }: HistoryResult & { type: "proofFound" }): void {
  const { task } = job;
  if (proven !== null) return finish(context, job, proven - task.from + 1);
  // If none of the task's blocks is readable in the store, finish the job: certificates are useless without the blocks.
  if (highest === null) return finish(context, job, task.count);
  job.task = { ...task, count: highest - task.from + 1 };
  if (hasJustFailed(context, task)) finish(context, job, 0);
  else askNextPeer(context, job);
}

export const hasJustFailed = ({ node, now }: Context, task: Task): boolean =>
  node.history.failures.some(
    ({ type, from, until, atMs }) =>
      type === task.type && from <= task.from && task.from < until && now.monotonicMs - atMs < QUIET_MS,
  );

const costOf = ({ history }: NodeState, peer: PeerId): number => history.costs.get(peer) ?? UNKNOWN_COST_MS;

/**
 * Sends the request to the fastest peer that this job has not asked yet. Choosing by past response time keeps a slow or
 * unresponsive peer from delaying every job.
 */
function askNextPeer(context: Context, job: Job): void {
  const { node, now } = context;
  const { task, candidates, asked } = job;
  // Give up if this node has pruned the blocks since the task was planned. A block that changes the validator set is
  // still fetched, because pruning keeps such blocks.
  if (task.from < node.kept.height && lastBefore(node, task.from) !== task.from) return finish(context, job, 0);
  const [peer] = candidates
    .filter((candidate) => node.peers.has(candidate) && !asked.includes(candidate))
    .filter((candidate) => !hasPruned(node.joining, candidate, task.from))
    .sort((a, b) => costOf(node, a) - costOf(node, b));
  if (peer === undefined) return onUnserved(context, job);
  asked.push(peer);
  job.awaited.set(peer, now.monotonicMs);
  const mayGiveUp = task.type === "newest" && node.history.backfill.lackedSinceMs !== null;
  const slowMs =
    candidates.length === 1 || mayGiveUp ? SLOW_TIMEOUT_MS : Math.min(SLOW_TIMEOUT_MS, 2 * node.history.tookMs);
  job.turn = { type: "peer", peer, untilMs: now.monotonicMs + Math.max(RESPONSE_TIMEOUT_MS, slowMs) };
  job.stage = job.turn;
  sendTo(context, [peer], { type: "wantRange", from: task.from, count: task.count });
}

function onUnserved(context: Context, job: Job): void {
  const { node } = context;
  const { type, from, count } = job.task;
  // No peer could supply the damaged block alone, so request it together with the blocks after it. A peer may have no
  // certificate for the damaged block, and can then prove it only with a later block's certificate.
  if (type === "repair" && count === 1 && from < Math.min(node.core.tip.height, lastBefore(node, from)))
    return beginJob(context, { type, from, count: PROOF_BLOCKS_MAX });
  if (type === "repair") trace(context, { type: "unserved", by: 1 });
  finish(context, job, 0);
}

function giveUpOn(context: Context, job: Job, peer: PeerId): void {
  const { node } = context;
  if (node.peers.has(peer)) node.history.costs.set(peer, costOf(node, peer) + RESPONSE_TIMEOUT_MS);
  // If the most recently asked peer has failed, ask the next one. If an earlier peer has sent a late, useless response,
  // keep waiting for the most recently asked peer (`turn.peer`), which must get its full timeout.
  const { turn, held } = job;
  if (turn === null || turn.peer === peer) return askNextPeer(context, job);
  [job.stage, job.held] = [turn, null];
  if (held !== null) onHistoryResponse(context, turn.peer, held);
}

/** Moves on to the next peer if the current request has timed out or the peer has disconnected. */
export function expireRequest(context: Context): void {
  const { node, now } = context;
  const { job } = node.history;
  if (job?.stage.type !== "peer") return;
  const { peer, untilMs } = job.stage;
  if (!node.peers.has(peer) || now.monotonicMs >= untilMs) giveUpOn(context, job, peer);
}

/** True if the message is the response that the current job waits for. */
export const isHistoryResponse = ({ history: { job } }: NodeState, peer: PeerId, message: Range | Outline): boolean =>
  message.type === "range" && job !== null && job.awaited.has(peer) && job.task.from === message.from;

export function onHistoryResponse(context: Context, peer: PeerId, range: Range): void {
  const { node, now } = context;
  const job = present(node.history.job, "the job that waits for a response");
  if (job.stage.type !== "peer") {
    if (peer === job.turn?.peer) job.held = range;
    return;
  }
  const tookMs = now.monotonicMs - present(job.awaited.get(peer), "the time of the request");
  job.awaited.delete(peer);
  const blocks = range.blocks.length > job.task.count ? [] : linkedBlocks(node, range);
  if (blocks.length === 0) return giveUpOn(context, job, peer);
  const { height, logSize } = lastOf(blocks).header;
  const logFrom = blocks.reduce((size, { txIds }) => size - txIds.length, logSize);
  if (logFrom < 0 || logSize > node.log.range.size) return giveUpOn(context, job, peer);
  job.stage = { type: "check", peer, tookMs, blocks };
  request(context, { type: "inspect", height, logFrom, logUntil: logSize });
}

function onInspected(context: Context, job: Job, stage: Checking, inspected: Inspected): void {
  const verdict = compareWithStore(context.node, job.task, stage.blocks, inspected);
  if (verdict === "reject") return giveUpOn(context, job, stage.peer);
  const checking = { ...stage, blocks: withStored(job.task, stage.blocks, inspected) };
  if (verdict === "accept") return accept(context, job, checking);
  const checks = certificateChecks(lastOf(checking.blocks), context.node);
  if (checks === null) return giveUpOn(context, job, stage.peer);
  job.stage = checking;
  request(context, { type: "verify", checks });
}

/** Handles a response that has passed all checks. Records the peer's response time, and stores the needed blocks. */
function accept(context: Context, job: Job, { peer, tookMs, blocks: all }: Checking): void {
  const { node } = context;
  const { task } = job;
  node.history.tookMs = tookMs;
  job.blockBytes = bodyBytes(all) / all.length;
  const penaltyMs = all.length < task.count ? UNKNOWN_COST_MS : 0;
  if (node.peers.has(peer)) node.history.costs.set(peer, tookMs / all.length + penaltyMs);
  if (task.type === "repair" || task.type === "certify") {
    const block = task.type === "repair" ? present(all[0], "the repaired block") : lastOf(all);
    job.stage = { type: "write", blocks: [block] };
    return request(context, { type: "restore", block });
  }
  const blocks = task.type === "oldest" ? all : all.slice(0, task.until - task.from);
  const whole = task.type === "newest" ? { from: task.from, until: task.until } : null;
  // Discard an incomplete response. A response starts at the lowest requested height, so an incomplete one lacks the
  // highest blocks. Backfill works downwards without gaps, so it cannot use the lower blocks without the highest.
  if (whole !== null && blocks.length < whole.until - whole.from) return finish(context, job, blocks.length);
  job.stage = { type: "write", blocks };
  request(context, { type: "fill", blocks, whole });
}

function onStored(context: Context, job: Job, blocks: readonly FinalBlock[]): void {
  const { task } = job;
  const until = task.type === "newest" ? task.until : lastOf(blocks).header.height + 1;
  // Schedule a background check of the unverified certificates that were just stored. Also check the few blocks before
  // `task.from`. Their proof of finality may rely on a certificate that this write has replaced with an unverified one.
  if (blocks.some(({ certified }) => !certified))
    reviewLater(context, { from: Math.max(1, task.from - PROOF_BLOCKS_MAX + 1), until });
  if (task.type === "newest") readMissing(context);
  for (const { onFetched } of context.features) onFetched?.(context.node, blocks);
  finish(context, job, until - task.from);
}

/**
 * Ends the job and reports the outcome to its requester: the backfill, the background certificate check, or a client.
 * @param got how many of the requested blocks are now available, counting from `task.from`; null if the store failed
 */
function finish(context: Context, job: Job, got: number | null): void {
  const { node, now, out } = context;
  const { task, stage } = job;
  const { failures } = node.history;
  node.history.job = null;
  if (task.type === "newest" || task.type === "oldest") return onBackfilled(context, job, got);
  if (!got && job.asked.length > 0) {
    const until = task.from + (task.type === "repair" ? 1 : task.count);
    if (failures.push({ type: task.type, from: task.from, until, atMs: now.monotonicMs }) > FAILURES_MAX)
      failures.shift();
  }
  if (task.type === "repair") return;
  if (task.reader === null) return onReviewed(context, job, got ? task.from + got - 1 : null);
  // Answer the client with the fetched blocks, even if storing them failed, for example on a full disk.
  out.push({ type: "answerReader", reader: task.reader, blocks: stage.type === "write" ? stage.blocks : [] });
}

/**
 * P22: plans backfill, which is the background download of the blocks that catch-up sync skipped. Backfill starts with
 * the newest missing block and works downwards. Each downloaded block can then be checked against the parent ID in the
 * next block, which is already stored. Voting does not depend on backfill, because catch-up sync has already supplied
 * the IDs of the skipped transactions.
 */

import type { PeerId } from "@/lib/base/peer";
import { hasPruned } from "@/lib/protocol/sync/anchoring";
import { RANGE_BLOCKS_MAX, RANGE_BYTES } from "@/lib/protocol/wire/limits";
import { type Context, neighbours, seatedPeers, trace } from "@/lib/validator/machine/state/context";
import type { HistoryResult, Job, Task } from "@/lib/validator/machine/state/historyState";
import { finalTableAt } from "@/lib/validator/machine/state/sets";
import type { Span } from "@/lib/validator/records/blocks";
import { PROOF_BLOCKS_MAX } from "./proof";
import { pruneLostBlocks } from "./prune";

/**
 * The delay before backfill or a background certificate check starts. If the validator is still catching up when the
 * delay ends, the delay starts again.
 */
export const BACKGROUND_DELAY_MS = 2_000;
/** The delay before backfill asks again for blocks that no peer had. */
const RETRY_MS = 30_000;
/**
 * The intended size of a peer's response to a backfill request. It is half of the size limit, to leave room for blocks
 * that are larger than expected. Backfill cannot use a response that the limit has cut short.
 */
const RESPONSE_BYTES = RANGE_BYTES / 2;

/**
 * Asks the store for the range of missing heights. Called at startup and after each write that may change the range.
 */
export function readMissing({ node, out }: Context): void {
  const { backfill } = node.history;
  backfill.isStale = true;
  out.push({ type: "historyIo", io: { type: "readMissing", read: ++backfill.reads } });
}

export function onMissingRead(context: Context, { read, missing }: HistoryResult & { type: "missingRead" }): void {
  const { backfill } = context.node.history;
  const nowMs = context.now.monotonicMs;
  if (read !== backfill.reads) return;
  if (missing === "unreadable") {
    backfill.dueMs = nowMs + RETRY_MS;
    return;
  }
  if (sizeOf(missing) !== sizeOf(backfill.missing)) {
    backfill.isReportedPruned = false;
    backfill.lackedBy = [];
    backfill.refusedBy = [];
    backfill.lackedSinceMs = null;
    backfill.lackedByAllSinceMs = null;
    trace(context, { type: "missing", blocks: sizeOf(missing) });
  }
  // If fewer blocks are missing than before, make pruning run again. Pruning may have been waiting for these blocks,
  // because the oldest block that it keeps must be stored with its body.
  if (sizeOf(missing) < sizeOf(backfill.missing)) context.node.joining.pruneAtSize = 0;
  backfill.missing = missing;
  backfill.isStale = false;
  backfill.dueMs = missing === null ? null : (backfill.dueMs ?? nowMs + BACKGROUND_DELAY_MS);
}

const sizeOf = (span: Span | null): number => (span === null ? 0 : span.until - span.from);

/**
 * True while backfill must wait for the Ethereum executor to download a state snapshot. There are two exceptions:
 * - A validator never waits. It may owe decryption shares for sealed transactions in the skipped blocks (P38).
 * - The node stops waiting if it has failed to fetch a skipped block for a client. Former validators may have signed
 *   that block. Only backfill can then authenticate the block, through the chain of parent IDs (P34).
 */
export function yieldsToExecutor({ node: { execution, core, history }, now }: Context): boolean {
  if (execution === undefined || execution.isReady || core.seat !== null) return false;
  return now.monotonicMs < execution.awaitedUntilMs && !history.failures.some(({ type }) => type === "read");
}

/** Returns the next backfill task. If no task can start now, postpones `dueMs` and returns null. */
export function nextBackfill(context: Context): Task | null {
  const { node, now } = context;
  const { backfill } = node.history;
  const { missing, count, beyond } = backfill;
  // Read the missing range from the store again if `missing` may be outdated. For example, the node may since have
  // pruned its history past the missing heights.
  if (backfill.isStale || missing === null || missing.until <= node.kept.height) {
    backfill.dueMs = now.monotonicMs + BACKGROUND_DELAY_MS;
    readMissing(context);
    return null;
  }
  const { until } = missing;
  if (now.monotonicMs >= backfill.upwardsUntilMs) {
    // A requested range of blocks must not cross a validator set change (P30).
    const setFrom = finalTableAt(node, until - 1).from;
    const from = Math.max(missing.from, setFrom, until - Math.min(count, RANGE_BLOCKS_MAX - beyond));
    return { type: "newest", from, until, count: until - from + beyond };
  }
  // No peer had the newest missing blocks, so download the oldest ones for now. The downloaded blocks stay marked as
  // missing until a later pass verifies that they link to the rest of the stored chain.
  const from = Math.max(backfill.oldest, missing.from);
  if (from < until) return { type: "oldest", from, count: Math.min(RANGE_BLOCKS_MAX, until - from) };
  backfill.dueMs = backfill.upwardsUntilMs;
  return null;
}

/** True if every block in this range is stored with its body, and each block is the parent of the next stored block. */
export function isStoredWhole(
  { from, until }: Span,
  { links, nextParentId }: HistoryResult & { type: "surveyed" },
): boolean {
  if (links.length < until - from) return false;
  return links.every(({ blockId, hasBody }, i) => hasBody && (links[i + 1]?.parentId ?? nextParentId) === blockId);
}

/**
 * Plans the next step after a backfill job.
 * @param got the number of consecutive blocks that the job obtained; null if the store failed
 */
export function onBackfilled(context: Context, job: Job, got: number | null): void {
  const { task, beganMs, candidates, blockBytes } = job;
  if (task.type === "oldest" && got === 0) onMissingUnserved(context, job);
  const { node, now } = context;
  const { backfill } = node.history;
  const nowMs = now.monotonicMs;
  // Pause for as long as the job took, so that backfill runs at most half of the time and does not starve consensus.
  backfill.dueMs = nowMs + (nowMs - beganMs);
  if (got === null || (task.type === "oldest" && got === 0)) backfill.dueMs = nowMs + RETRY_MS;
  else if (task.type === "oldest") backfill.oldest = task.from + got;
  else if (task.type === "newest") {
    const wanted = task.until - task.from;
    const fitting = Math.ceil(RESPONSE_BYTES / Math.max(1, blockBytes));
    if (got >= Math.min(wanted, fitting)) backfill.count = Math.min(RANGE_BLOCKS_MAX, 2 * backfill.count, fitting);
    // Only the last few blocks are missing from the response, so extend the next request by `beyond` later blocks. A
    // response must end at a block with a certificate, and the peer may have one only for a later block.
    else if (backfill.beyond === 0 && wanted - got < PROOF_BLOCKS_MAX) backfill.beyond = PROOF_BLOCKS_MAX;
    // The response was cut short for another reason, so request fewer blocks next time.
    else if (got > 0) backfill.count = got;
    else if (wanted > 1) backfill.count = 1;
    else {
      // No peer had the newest missing block, so download the oldest missing blocks for `RETRY_MS`. Count that time
      // from the start of the next job, because the pause before that job can be longer than `RETRY_MS`.
      backfill.upwardsUntilMs = backfill.dueMs + RETRY_MS;
      backfill.refusedBy = job.asked.filter((peer) => !job.awaited.has(peer));
      backfill.lackedBy = candidates.flatMap((peer) => node.peers.get(peer)?.key ?? []);
    }
  }
}

/**
 * How long all peers must lack the missing blocks before the blocks count as lost. In this time, a peer that lacks the
 * blocks can backfill them, and a peer that has them can reconnect after a restart.
 */
const TIMEOUT_MS = 60_000;
/**
 * How long to wait before the missing blocks count as lost, if some peer has not responded at all. The wait is longer
 * than `TIMEOUT_MS` and spans several attempts, so that a slow peer can still deliver the blocks. The wait must end,
 * because a faulty validator, or anyone who connects as an observer, could refuse to respond forever.
 */
const MUTE_TIMEOUT_MS = 300_000;

/**
 * P22: decides whether the blocks that backfill cannot get are lost. If they are, the node reports the loss, and may
 * prune its history to begin after the lost blocks. Runs when the peers have served neither the newest nor the oldest
 * of the missing blocks.
 */
function onMissingUnserved(context: Context, { awaited }: Job): void {
  const { history, joining, table, core } = context.node;
  const { backfill } = history;
  const { missing, refusedBy } = backfill;
  if (missing === null) return;
  const nowMs = context.now.monotonicMs;
  const [peers, validators] = [neighbours(context), seatedPeers(context)];
  const hasPrunedAll = (peer: PeerId): boolean => hasPruned(joining, peer, missing.until - 1);
  // A peer that responded without the blocks counts as lacking them, even if it has not pruned them. The peer may have
  // skipped the same blocks as this node. If it did not count, each of the two nodes would wait for the other to supply
  // the blocks.
  const lacks = (peer: PeerId): boolean => hasPrunedAll(peer) || (refusedBy.includes(peer) && !awaited.has(peer));
  const seemsLost = peers.some(hasPrunedAll) && (validators.every(lacks) || validators.filter(lacks).length > table.f);
  backfill.lackedSinceMs = seemsLost ? (backfill.lackedSinceMs ?? nowMs) : null;
  backfill.lackedByAllSinceMs = seemsLost && peers.every(lacks) ? (backfill.lackedByAllSinceMs ?? nowMs) : null;
  const hasWaited =
    nowMs - (backfill.lackedByAllSinceMs ?? nowMs) >= TIMEOUT_MS ||
    nowMs - (backfill.lackedSinceMs ?? nowMs) >= MUTE_TIMEOUT_MS;
  const isLacked = hasWaited || (peers.length > 0 && peers.every(hasPrunedAll));
  // Treat the blocks as lost only if this node is connected to more than f validators, so that at least one of them is
  // honest. The only validator of a table is exempt, because it has no other validator to ask.
  const isOnlyValidator = core.seat !== null && table.validators.length === 1;
  const isLost = isOnlyValidator ? hasWaited : isLacked && validators.length > table.f;
  // Reporting the loss needs less evidence than pruning does. For example, an observer reports lacking blocks
  // (`isLacked`) even if it is connected to only one validator. Requiring more than f validators (the number of faults
  // that the table tolerates) could prevent the report forever, because an observer might never have that many links.
  const hasEnoughLinks = core.seat === null && validators.length > 0;
  const isReported = isLost || (isLacked && hasEnoughLinks) || validators.filter(hasPrunedAll).length > table.f;
  if (isReported && !backfill.isReportedPruned) {
    backfill.isReportedPruned = true;
    trace(context, { type: "missing", blocks: missing.until - missing.from, pruned: true });
  }
  if (isLost) pruneLostBlocks(context, missing);
}

/**
 * P22: lets a node join a network in bounded time, however long the chain is. Needs genesis version 3.
 *
 * The node asks one peer for the validator set changes that it has missed, and then for a final block to start from,
 * called the anchor. The node restarts its log at the anchor, and catchUp.ts downloads the later blocks.
 *
 * The anchor lies at least one deduplication window behind the peer's tip. The node needs that window, because a new
 * block must not repeat a transaction in it.
 *
 * anchorCheck.ts checks the responses, and lib/protocol/sync/anchoring.ts chooses the peer.
 */

import type { PeerId } from "@/lib/base/peer";
import { isPrunable } from "@/lib/protocol/chain/features";
import type { Height } from "@/lib/protocol/chain/ids";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { setOfStep } from "@/lib/protocol/chain/seatStep";
import { isGivenUp } from "@/lib/protocol/consensus/recovery/revival";
import { ownSize } from "@/lib/protocol/mempool/pool";
import { endTurn, hasPruned, nextTurn, noteProgress } from "@/lib/protocol/sync/anchoring";
import { IN_ORDER } from "@/lib/protocol/sync/gaps";
import { ban } from "@/lib/protocol/sync/sync";
import { ANCHOR_STEPS_MAX } from "@/lib/protocol/wire/limits";
import type { Anchor } from "@/lib/protocol/wire/message";
import { mayOweAnswers } from "@/lib/validator/machine/sealing/rules/answerLanes";
import { type Context, seatedPeers, sendTo, trace } from "@/lib/validator/machine/state/context";
import {
  type Attempt,
  isBelowCheckpoint,
  needsAllBlocks,
  type OpenedAnchor,
} from "@/lib/validator/machine/state/joinState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { checkAnchor, checkSteps, judgeAnchor } from "./anchorCheck";
import { writeFinal } from "./finalize";

/**
 * The value of `from` in a `verifyRange` effect that verifies a `wantAnchor` response. Normally `from` is the first
 * height of a range of blocks, and so is never 0.
 */
export const ANCHOR_CHECK: Height = 0;
/**
 * How long a new node waits for its first anchor before it also requests blocks. Blocks downloaded earlier would be
 * wasted, because adopting an anchor discards them.
 */
const HOLD_MS = 2_000;
/**
 * The extra wait before the node skips to an anchor, if too few validators confirm that they have pruned the node's
 * next block. A peer may lie about pruning, and another validator may still deliver the block.
 *
 * The value is twice the longest request timeout, which is enough for a slow validator. An unresponsive validator
 * delays the node by no more than this time.
 */
const UNCONFIRMED_MS = 160_000;

/**
 * Runs after every input: gives up on a peer that has timed out, adopts a verified anchor, or asks the next peer for an
 * anchor.
 */
export function pumpJoin(context: Context): void {
  const { node, now } = context;
  const { joining, sync, core, table } = node;
  const { attempt } = joining;
  if (!isPrunable(table.params)) return;
  noteProgress(joining, core.tip);
  if (node.finalized.writing !== null) return;
  if (attempt !== null) pumpAttempt(context, attempt);
  if (joining.attempt !== null || sync.heads.size === 0 || node.finalized.writing !== null) return;
  if (needsEveryBlock(node)) return reportIfPruned(context);
  const logSizeMin = wantedFrom(context);
  if (logSizeMin === null) return;
  // Ask only peers that are more than `blocksMin` blocks ahead, or that have pruned the next block. An anchor lies one
  // deduplication window behind the peer's tip, and a window spans at least `blocksMin` blocks.
  const blocksMin = Math.max(2, Math.ceil(table.params.dedupWindow / table.params.maxBlockTxs));
  const ahead = [...sync.heads]
    .filter(([peer, head]) => head - core.tip.height > blocksMin || hasPruned(joining, peer, core.tip.height + 1))
    .map(([peer]) => peer);
  const turn = nextTurn(joining, ahead, now.monotonicMs);
  if (turn === null) return;
  const { peer, timeoutMs } = turn;
  const deadlineMs = now.monotonicMs + timeoutMs;
  const from = core.tip.height + 1;
  joining.attempt = { peer, setFrom: table.from, from, timeoutMs, deadlineMs, steps: [], stage: { type: "asked" } };
  joining.holdUntilMs ??= core.tip.height === 0 ? now.monotonicMs + HOLD_MS : 0;
  sendTo(context, [peer], { type: "wantAnchor", from, logSizeMin });
}

function pumpAttempt(context: Context, attempt: Attempt): void {
  const { node, now } = context;
  const { stage, peer } = attempt;
  if (stage.type === "verifying") return;
  // P34: give up if the validator set has changed during the attempt. The peer's proof starts from the old set, so
  // former validators may have signed it.
  if (attempt.setFrom !== node.table.from) return endAttempt(context, attempt, false);
  if (stage.type === "verified") {
    const verdict = judgeAnchor(node, attempt.steps, stage.opened);
    if (typeof verdict === "object") return refuse(context, attempt, verdict);
    if (verdict !== "unknown") return adopt(context, attempt, stage.opened, verdict === "unconfirmed");
  }
  if (now.monotonicMs >= attempt.deadlineMs || !node.peers.has(peer)) endAttempt(context, attempt, true);
}

/** True while a new node holds back its block requests, because it expects an anchor soon. */
export const awaitsAnchor = ({ node: { joining, core }, now }: Context): boolean =>
  joining.attempt !== null && core.tip.height === 0 && now.monotonicMs < (joining.holdUntilMs ?? 0);

/**
 * Returns the log size that an anchor must have for the node to skip to it at once. Returns null if the node must try
 * ordinary sync first. Skipping discards the node's history, and expires its pending transactions.
 * @param atMs the time at which the age of the node's tip is measured
 */
function eagerFrom({ sync, core, table, pool, retention, kept, execution }: NodeState, atMs: number): number | null {
  const { logSize, timestampMs } = core.tip;
  const window = table.params.dedupWindow ?? 0;
  if (!retention.maySkip || needsAllBlocks(table) || sync.wholeUntil === IN_ORDER || ownSize(pool) > 0) return null;
  // E19: a validator that executes the Ethereum chain always tries ordinary sync first, because skipping blocks risks a
  // deadlock. After skipping, the validator could resume execution only from a state that the other validators have
  // certified. They might be unable to certify a state without this validator's signature.
  if (execution !== undefined && core.seat !== null) return null;
  if (logSize === 0) return 1;
  if (retention.ageMs > 0 && atMs - timestampMs < retention.ageMs) return null;
  // If the node stores at most two deduplication windows of history, it loses little by skipping to an anchor. A
  // history is that short if the node has only just joined, or if the chain was still short when the node was last
  // online.
  if (logSize - kept.logIndex <= 2 * window) return logSize + window;
  // A node that prunes keeps only about the newest `retention.entries` log entries. If it is at least that many entries
  // behind, ordinary sync would add so many entries that the node would prune all of its present history anyway. The
  // node may then skip the blocks before the anchor. Subtract `window`, because an anchor is at least one window behind
  // the peer's tip.
  return retention.entries === null ? null : logSize + Math.max(window, retention.entries - window);
}

/**
 * Returns the smallest log size of an anchor that is worth requesting, or null if the node should request no anchor.
 * The node wants an anchor in two cases:
 * - The node has little to lose by skipping blocks ({@link eagerFrom}).
 * - A peer claims to have pruned the next block. That claim may be false, so the node does not adopt the anchor at
 *   once. It first starts a trial: a period in which ordinary sync can still deliver the blocks.
 */
function wantedFrom(context: Context): number | null {
  const { node, now } = context;
  const { joining, core } = node;
  if (needsEveryBlock(node)) return null;
  const isPruned = [...joining.prunedBelow.keys()].some((peer) => hasPruned(joining, peer, core.tip.height + 1));
  // During a trial, most nodes request no further anchor. A new `IN_ORDER` node, such as a gateway, keeps requesting
  // anchors, so that it can pick the newest one.
  const isDue = node.sync.wholeUntil === IN_ORDER || now.monotonicMs >= (joining.trial?.untilMs ?? 0);
  return isPruned && isDue ? core.tip.logSize : eagerFrom(node, now.wallMs);
}

/** True if every linked validator, or more than f of them, has reported that it has pruned the next block. */
function isPruningConfirmed(context: Context): boolean {
  const { joining, core, table, sync } = context.node;
  const hasReported = (peer: PeerId): boolean => hasPruned(joining, peer, core.tip.height + 1);
  // P34: a node whose tip is below its checkpoint has an outdated validator set, and cannot tell which peers are
  // validators now. Such a node instead needs the report from every peer whose chain has reached the checkpoint.
  if (isBelowCheckpoint(context.node))
    return [...sync.heads].every(([peer, head]) => head < sync.landmark || hasReported(peer));
  const validators = seatedPeers(context);
  const reports = validators.filter(hasReported).length;
  return reports === validators.length || reports > table.f;
}

/**
 * True if the node must not skip to an anchor. A gateway or a replica needs a chain without gaps (`IN_ORDER`), so it
 * may use an anchor only as its first block.
 */
const needsEveryBlock = ({ sync, core }: NodeState): boolean => sync.wholeUntil === IN_ORDER && core.tip.height > 0;

/**
 * For a node that must fetch every block: emits a trace event if all peers that are ahead have pruned the next block.
 * The event is emitted once for each tip.
 */
function reportIfPruned(context: Context): void {
  const { joining, sync, core } = context.node;
  const next = core.tip.height + 1;
  const peers = [...sync.heads.keys()];
  if (joining.toldPruned === next || !peers.every((peer) => hasPruned(joining, peer, next))) return;
  // Require the validators to confirm the pruning too. The check above covers only the peers that claim to be ahead.
  // All of those peers may be lying, while this node is in fact up to date.
  if (!isPruningConfirmed(context)) return;
  joining.toldPruned = next;
  const firstKept = Math.min(...peers.map((peer) => joining.prunedBelow.get(peer) ?? next));
  trace(context, { type: "pruned", by: Math.max(...sync.heads.values()) - core.tip.height, firstKept });
}

/** True if the message is the response that the current attempt waits for. */
export const isAnchorResponse = ({ joining: { attempt } }: NodeState, peer: PeerId, { from }: Anchor): boolean =>
  attempt?.stage.type === "asked" && attempt.peer === peer && attempt.from === from;

export function onAnchor(context: Context, peer: PeerId, message: Anchor): void {
  const { node, out } = context;
  const { attempt } = node.joining;
  if (attempt === null || !isAnchorResponse(node, peer, message)) return;
  const { from, steps, start } = message;
  if (steps.length === 0 && start === null) return endAttempt(context, attempt, false);
  const checked =
    start === null ? checkSteps(node, attempt.steps, from, steps) : checkAnchor(node, attempt.steps, start);
  if ("code" in checked) return refuse(context, attempt, checked);
  if (start === null) attempt.steps.push(...steps);
  // Extend the peer's deadline only if the response has the maximum number of set changes. Otherwise a faulty peer
  // could keep the node waiting by sending one change at a time.
  if (steps.length === ANCHOR_STEPS_MAX) attempt.deadlineMs = context.now.monotonicMs + attempt.timeoutMs;
  attempt.stage = { type: "verifying", opened: checked.opened };
  out.push({ type: "verifyRange", peer, from: ANCHOR_CHECK, checks: checked.checks });
}

export function onAnchorVerified(context: Context, valid: boolean): void {
  const { node } = context;
  const { attempt } = node.joining;
  if (attempt?.stage.type !== "verifying") return;
  if (!valid)
    return refuse(context, attempt, reject("bad-signature", "got an anchor whose certificates do not verify"));
  const { opened } = attempt.stage;
  attempt.stage = opened === null ? { type: "asked" } : { type: "verified", opened };
  if (opened !== null) return;
  const logSizeMin = wantedFrom(context);
  if (logSizeMin === null) return endAttempt(context, attempt, false);
  attempt.from = (attempt.steps.at(-1)?.header.height ?? 0) + 1;
  sendTo(context, [attempt.peer], { type: "wantAnchor", from: attempt.from, logSizeMin });
}

/**
 * Restarts the log at the anchor, if the node still wants to skip to it.
 * @param needsHeaders true if one of the peer's validator set changes may be forged (P34). The node then postpones the
 *   skip, so that it can download the headers to check that change.
 */
function adopt(context: Context, attempt: Attempt, opened: OpenedAnchor, needsHeaders: boolean): void {
  const { block, certificate, grown, head } = opened;
  const { node, now } = context;
  endAttempt(context, attempt, false);
  const { height, logSize, timestampMs } = block.header;
  const { tip } = node.core;
  if (isGivenUp(node.core, certificate)) return ban(node.sync, attempt.peer); // P43
  if (needsEveryBlock(node) || height <= tip.height + 1 || logSize - block.txIds.length < tip.logSize) return;
  // Measure the age of the node's history against the anchor's certified timestamp, because the node's own clock may be
  // wrong.
  const isEager = logSize >= (eagerFrom(node, timestampMs) ?? Number.POSITIVE_INFINITY);
  if (!isEager || needsHeaders || mayOweAnswers(node, head.height)) {
    const untilMs = now.monotonicMs + 2 * node.sync.timeoutMs;
    node.joining.trial ??= { tip, anchorHeight: height, untilMs, bytes: 0, headers: 0 };
    const { trial } = node.joining;
    trial.anchorHeight = Math.max(trial.anchorHeight, height);
    if (now.monotonicMs < trial.untilMs + (isPruningConfirmed(context) ? 0 : UNCONFIRMED_MS)) return;
    // A gateway (`IN_ORDER`) can skip only once, so it accepts only the newest anchor of the trial. A faulty peer could
    // send an anchor so old that no other peer still has the next block. The gateway would then depend on that peer.
    if (node.sync.wholeUntil === IN_ORDER && height < trial.anchorHeight) return;
  }
  const steps = attempt.steps.filter(({ header }) => header.height <= height);
  const last = steps.at(-1);
  const set = last === undefined ? null : setOfStep(last);
  writeFinal(context, { skipped: null, steps, blocks: [block], grown, synced: true, set }, certificate);
}

function endAttempt({ node, now }: Context, { peer }: Attempt, wasLate: boolean): void {
  node.joining.attempt = null;
  endTurn(node.joining, peer, now.monotonicMs, wasLate);
}

function refuse(context: Context, attempt: Attempt, rejection: Rejection): void {
  endAttempt(context, attempt, false);
  ban(context.node.sync, attempt.peer);
  context.out.push({ type: "blame", peer: attempt.peer, rejection });
}

/** E18, E19: whether an executor runs its chain or loads a snapshot, and how it gets from one to the other. */

import { votesOfSeats } from "@/extras/ethereum/certificates/signatures";
import { collectAlloc, type Origin } from "@/extras/ethereum/chain/alloc";
import { needsOrigin, openChain } from "@/extras/ethereum/chain/chain";
import type { OpenBlocks } from "@/extras/ethereum/chain/opening";
import { isEmpty } from "@/extras/ethereum/chain/storedTip";
import { abandon, beginLoading, install, isLoading } from "@/extras/ethereum/snapshot/store";
import { unreachable } from "@/lib/base/assert";
import { quorum } from "@/lib/protocol/chain/quorum";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import { type Certifier, createCertifier, pumpCertifier } from "./certifier";
import type { Context } from "./context";
import { createJoining, type Joining, pumpJoining } from "./joining";
import type { Facts } from "./types";

export type Phase =
  | { readonly type: "starting" }
  /** E15: the chain has no block 0 yet. */
  | { readonly type: "searching"; readonly collect: ReturnType<typeof collectAlloc>; missing: number }
  | { readonly type: "running"; readonly certifier: Certifier; readonly openBlocks: OpenBlocks }
  | { readonly type: "joining"; readonly joining: Joining }
  | { readonly type: "too-large" };

export interface Node extends Context {
  phase: Phase;
  /** Executes blocks, or installs or deletes a snapshot. */
  job: Iterator<void> | null;
  /** The last table block that the node has taken. It is ahead of the chain while an envelope waits. */
  fed: { readonly height: number; readonly timestampMs: number };
  /** Since when the node has waited for a table block that is final. */
  hungryAtMs: number;
  hasCaughtUp: boolean;
  /** True while a new node executes from block 1 only because it does not know that the table has snapshots (E20). */
  mayJump: boolean;
  divergedAt: number | null;
}

/** A table this young is replayed in about a second, and the node then has the whole history. */
const YOUNG = { height: 512, logSize: 2_048 };
/** A node that is further behind when it learns of the second rules has not been following the table. */
const FOLLOWING_BLOCKS_MAX = 64;
/** If the table's blocks exist, a node executes them after it has waited this long for a snapshot to begin or to go on. */
const TIMEOUT_MS = { unbegun: 5_000, begun: 60_000 };
/** All peers may have pruned a block that the validator skipped during its sync. */
const STARVED_MS = 30_000;
const CAUGHT_UP_MS = 5_000;

/** Returns true if more work is left. */
export function advance(node: Node): boolean {
  const { phase } = node;
  switch (phase.type) {
    case "starting":
      return start(node);
    case "searching":
    case "running":
      return watchChain(node, phase.type === "running" ? phase.certifier : null);
    case "joining":
      return node.job === null && watchJoining(node, phase.joining);
    case "too-large":
      return false;
    default:
      return unreachable(phase);
  }
}

function start(node: Node): boolean {
  const { storage, genesis, policy } = node.deps;
  const { seats, tip } = node.facts;
  if (lacksCarried(node)) {
    if (seats !== null) join(node, 0);
    return seats !== null;
  }
  const isNew = policy.history !== "all" && isEmpty(storage);
  const isFree = isNew && hasStateCertificates(genesis.params);
  if (seats === null && (isFree || isLoading(storage))) return false;
  node.mayJump = isNew && !isFree && !isLoading(storage);
  if (isLoading(storage) || (isFree && isOld(tip))) join(node, 1);
  else open(node);
  return true;
}

/** E21: such a node has no block 0 to execute from. */
const lacksCarried = ({ deps: { genesis, storage } }: Node): boolean =>
  genesis.params.carriedFrom !== undefined && (isEmpty(storage) || isLoading(storage));

const isOld = ({ height, logSize }: Facts["tip"]): boolean => height > YOUNG.height || logSize > YOUNG.logSize;

export function open(node: Node, origin?: Origin): void {
  const { engine, storage, genesis, policy } = node.deps;
  if (origin === undefined && needsOrigin(storage, genesis)) {
    const missing = genesis.params.rules?.alloc?.length ?? 0;
    node.phase = { type: "searching", collect: collectAlloc(genesis), missing };
    node.fed = { height: 0, timestampMs: 0 };
    return;
  }
  const chain = openChain(engine, storage, genesis, policy.stateSeconds, origin);
  node.phase = { type: "running", certifier: createCertifier(node, chain), openBlocks: node.deps.newOpening() };
  node.fed = { height: chain.tableHeight(), timestampMs: 0 };
  node.deps.onChain(chain);
}

function watchChain(node: Node, certifier: Certifier | null): boolean {
  const { facts, fed, deps } = node;
  if (facts.seats === null || node.job !== null || fed.height >= facts.tip.height) node.hungryAtMs = node.nowMs;
  if (facts.seats === null) return false;
  node.hasCaughtUp ||= fed.height >= facts.tip.height || facts.tip.timestampMs - fed.timestampMs <= CAUGHT_UP_MS;
  if (certifier !== null) pumpCertifier(node, certifier);
  // P34: former validators could forge a snapshot whose clock is so far ahead that no state is ever due and compared.
  const isFromFuture = fed.timestampMs > 0 && (certifier?.chain.tip().pacing?.tableMs ?? 0) > fed.timestampMs;
  if (certifier !== null && node.job === null && isFromFuture) certifier.divergedAt ??= fed.height;
  if (certifier?.divergedAt) {
    node.divergedAt = certifier.divergedAt;
    // A restart must not bring the wrong chain back.
    beginLoading(deps.storage);
    join(node, certifier.divergedAt);
    return true;
  }
  const jumps = node.mayJump && isOld(facts.tip) && facts.tip.height - fed.height > FOLLOWING_BLOCKS_MAX;
  node.mayJump = false;
  const isStarved = deps.policy.history !== "all" && node.nowMs - node.hungryAtMs >= STARVED_MS;
  const isStuck = node.job === null && (fed.height + 1 < facts.first || (isStarved && facts.peers.length > 0));
  if (!isStuck && !jumps) return false;
  join(node, fed.height + 1);
  return true;
}

function join(node: Node, from: number): void {
  const wasRunning = node.phase.type === "running";
  node.phase = { type: "joining", joining: createJoining(node, from) };
  node.job = null;
  node.hasCaughtUp = false;
  if (wasRunning) node.deps.onChain(null);
}

function watchJoining(node: Node, joining: Joining): boolean {
  const { storage, genesis, policy } = node.deps;
  const { seats } = node.facts;
  if (seats === null) return false;
  const hasMore = pumpJoining(node, joining);
  const { download } = joining;
  if (download !== null && download.traversal.progress.bytes > (policy.snapshotBytesMax ?? Number.POSITIVE_INFINITY)) {
    node.phase = { type: "too-large" };
    node.job = abandon(storage);
  } else if (download?.traversal.progress.missing === 0) {
    const { certificate, traversal } = download;
    const hasQuorum = votesOfSeats(certificate, seats).length >= quorum(seats.length);
    const certified = { certificate, hasQuorum, remainder: traversal.remainder() };
    node.job = thenOpen(node, install(storage, genesis.networkId, certified, download.hadPieces));
  } else if (prefersBlocks(node, joining)) {
    if (!lacksCarried(node)) node.job = thenOpen(node, isLoading(storage) ? abandon(storage) : []);
    else if (isLoading(storage) && download?.certificate.state.tableHeight !== 0) join(node, 0);
  }
  return hasMore;
}

function prefersBlocks({ deps, facts, nowMs }: Node, joining: Joining): boolean {
  const isAlone = facts.peers.length === 0;
  const idleMs = nowMs - joining.progress.atMs;
  if (!isAlone && idleMs < TIMEOUT_MS.unbegun) return false;
  if (!isLoading(deps.storage)) return facts.first <= joining.from;
  // A node that has lost its links keeps its pieces.
  if (isAlone) joining.progress = { ...joining.progress, atMs: nowMs };
  return !isAlone && facts.first <= 1 && idleMs >= TIMEOUT_MS.begun;
}

function* thenOpen(node: Node, writes: Iterable<void>): Generator<void> {
  yield* writes;
  open(node);
}

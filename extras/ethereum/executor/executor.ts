/**
 * The executor: runs a table's Ethereum chain on one node. This file takes its inputs and executes blocks. phases.ts decides
 * between executing and loading a snapshot, and certifier.ts signs.
 */

import type { FedBlock } from "@/extras/ethereum/chain/tableBlock";
import { unreachable } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { countOf, formatMib } from "@/lib/base/format";
import { type Certifier, certificateOf, offerOf, onVotes } from "./certifier";
import { ban, charge, isShunned, NO_FACTS, send } from "./context";
import { onPieces } from "./download";
import { onOffer } from "./joining";
import { peerMessageCodec } from "./messages";
import { isDue, wholeStates } from "./ownStates";
import { advance, type Node, open, type Phase } from "./phases";
import { piecesOf, type Serving, serveNext } from "./serving";
import type { ExecutorStatus } from "./types";
import { type Executor, type ExecutorDeps, TICK_MS } from "./types";

/** A longer gap between two inputs is a suspension, or this node's own work. */
const GAP_MS_MAX = 4 * TICK_MS;

/** Touches the storage only from the first `step` on. */
export function createExecutor(deps: ExecutorDeps): Executor {
  const node: Node = {
    deps,
    facts: NO_FACTS,
    bindings: [],
    nowMs: 0,
    spentUntilMs: new Map(),
    phase: { type: "starting" },
    job: null,
    fed: { height: 0, timestampMs: 0 },
    hungryAtMs: 0,
    hasCaughtUp: false,
    mayJump: false,
    divergedAt: null,
  };
  const serving: Serving = { requests: new Map(), spentUntilMs: 0 };
  const certifier = () => (node.phase.type === "running" ? node.phase.certifier : undefined);
  /** The value of `fed` after which the host has been asked for blocks. */
  let asked: Node["fed"] | null = null;
  let readMs = deps.nowMs();
  function readClock(): void {
    const nowMs = deps.nowMs();
    node.nowMs += Math.min(nowMs - readMs, GAP_MS_MAX);
    readMs = nowMs;
  }
  return {
    feed(blocks) {
      const { phase, job, fed } = node;
      if (job !== null || blocks[0]?.height !== fed.height + 1) return;
      if (phase.type === "running") node.job = execute(node, phase, blocks);
      else if (phase.type === "searching") search(node, phase, blocks);
    },
    setFacts(facts) {
      node.facts = facts;
    },
    setBindings(bindings) {
      node.bindings = bindings;
    },
    receive(peer, bytes) {
      readClock();
      if (!isShunned(node, peer)) receive(node, serving, peer, bytes);
    },
    step() {
      readClock();
      const takesBlocks = node.phase.type === "running" || node.phase.type === "searching";
      if (takesBlocks && node.job === null && asked !== node.fed) {
        [asked, node.hungryAtMs] = [node.fed, node.nowMs];
        deps.onHungry(node.fed.height);
      }
      const hasMore = [advance(node), serveNext(node, serving, certifier()?.states), node.job !== null].includes(true);
      if (node.job?.next().done) node.job = null;
      return hasMore;
    },
    status: () => statusOf(node),
    certificate: () => certificateOf(certifier()),
    pieces: (tableHeight, keys) => piecesOf(node, certifier()?.states, tableHeight, keys),
  };
}

function* execute(node: Node, { certifier, openBlocks }: Phase & { type: "running" }, blocks: readonly FedBlock[]) {
  const { chain } = certifier;
  for (const block of blocks) {
    // One at a time, because an append holds all of its results in memory.
    for (const opened of openBlocks(block)) {
      const before = chain.tip();
      retain(node, certifier);
      node.deps.onDerived(yield* chain.appendInSteps([opened]));
      const { blockId, timestampMs } = opened;
      if (isDue(before, chain.tip())) certifier.due = { tip: chain.tip(), blockId, timestampMs };
      yield;
    }
    node.fed = { height: block.height, timestampMs: block.timestampMs };
  }
}

/** E19 */
function retain({ deps, facts }: Node, { chain, states, due }: Certifier): void {
  const pinnedFrom = wholeStates(states)[0]?.state.blockNumber ?? due?.tip.head.number ?? Number.POSITIVE_INFINITY;
  const { history } = deps.policy;
  chain.retain({
    pinnedFrom,
    ...(history === "recent" && { tableFirst: facts.first }),
    ...(history === "none" && NOTHING),
  });
}

const NOTHING = { stateBlocks: 0, stateSeconds: Number.NEGATIVE_INFINITY, tableFirst: Number.POSITIVE_INFINITY };

/** E15. The host sends the blocks after the last piece again, because the open chain asks for them. */
function search(node: Node, phase: Phase & { type: "searching" }, blocks: readonly FedBlock[]): void {
  for (const block of blocks) {
    const found = phase.collect(block);
    if (typeof found !== "number") return open(node, found);
    phase.missing = found;
    node.fed = { height: block.height, timestampMs: block.timestampMs };
  }
}

function receive(node: Node, serving: Serving, peer: string, bytes: Bytes): void {
  const decoded = peerMessageCodec.decode(bytes);
  if (!decoded.ok) return ban(node, peer);
  const [{ phase }, message] = [node, decoded.value];
  const joining = phase.type === "joining" && node.job === null ? phase.joining : null;
  switch (message.type) {
    case "votes":
      if (message.certificate.votes.length === 0) return ban(node, peer);
      charge(node, peer, 1);
      if (phase.type === "running") onVotes(node, phase.certifier, peer, message.certificate);
      else if (joining !== null) onOffer(joining, peer, message.certificate);
      return;
    case "wantVotes": {
      charge(node, peer, 4);
      const certificate = phase.type === "running" ? offerOf(node, phase.certifier, message.from) : null;
      if (certificate !== null) send(node, [peer], { type: "votes", certificate });
      return;
    }
    case "wantPieces":
      if (serving.requests.size < REQUESTS_MAX) serving.requests.set(peer, message);
      return;
    case "pieces":
      if (joining?.download) onPieces(node, joining.download, joining.sources, peer, message);
      else charge(node, peer, 8);
      return;
    default:
      return unreachable(message);
  }
}

/** More than a node has links. */
const REQUESTS_MAX = 256;

/** A table whose chain is lost must still be able to seat a newcomer. */
const HOPELESS_MS = 120_000;

/** What an executor reports to its host, for the validator, the page, the log and the metrics. */
function statusOf(node: Node): ExecutorStatus {
  const { phase, nowMs } = node;
  const certifier = phase.type === "running" ? phase.certifier : null;
  const joining = phase.type === "joining" ? phase.joining : null;
  const [certified, download] = [certificateOf(certifier), joining?.download ?? null];
  const oldest = certifier?.certified && wholeStates(certifier.states)[0];
  const hasGivenUp = phase.type === "too-large";
  const bridge = certifier?.chain.bridge();
  return {
    // E19: a peer that loads any of the kept states needs the table blocks after it.
    keepFrom: oldest ? oldest.state.tableHeight + 1 : 0,
    isReady: node.hasCaughtUp || (joining?.best === null && nowMs - joining.progress.atMs >= HOPELESS_MS),
    waiting: waitingOf(node),
    hasGivenUp,
    snapshot: download && { blockNumber: download.certificate.state.blockNumber, ...download.traversal.progress },
    firstBlock: certifier?.chain.firstBlock() ?? 0,
    certified: certified && { ...certified.state, signers: certified.votes.map(({ signingKey }) => signingKey) },
    differing: [...(certifier?.verdicts ?? [])].flatMap(([signingKey, { isEqual, tableHeight }]) =>
      isEqual ? [] : [{ signingKey, tableHeight }],
    ),
    divergedAt: node.divergedAt,
    ...(node.hasCaughtUp && bridge && { bridge, settledFrom: bridge.settledFrom }),
    ...(bridge?.isFrozen && { hasEnded: true }),
  };
}

function waitingOf({ phase, deps, facts }: Node): string | null {
  switch (phase.type) {
    case "running":
      return null;
    case "starting":
      return "the Ethereum chain starts when this node has caught up with the table";
    case "searching":
      return `the Ethereum chain lacks ${countOf(phase.missing, "piece")} of its first accounts, which a validator with the genesis file submits`;
    case "joining": {
      const { download, from } = phase.joining;
      if (from === 0 && facts.first <= 1 && !download?.traversal.progress.pieces)
        return "the Ethereum chain needs the state that the genesis names, which a validator with --from SNAPSHOT gives to its peers";
      if (download === null)
        return `the Ethereum chain needs a snapshot of table block ${Math.max(from, facts.first - 1)} or later, and no peer has offered one yet`;
      return `the Ethereum chain is loading the snapshot of block ${download.certificate.state.blockNumber} (${formatMib(download.traversal.progress.bytes)} so far)`;
    }
    case "too-large":
      return `the state of the Ethereum chain is larger than this node's limit of ${formatMib(deps.policy.snapshotBytesMax ?? 0)}`;
    default:
      return unreachable(phase);
  }
}

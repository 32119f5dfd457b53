/** Runs each host's executor, as extras/ethereum/host does: gives it facts, a binding, blocks and messages, and reports its progress. */

import type { StateSigner } from "@/extras/ethereum/certificates/signatures";
import { type FedBlock, tableBlockOf } from "@/extras/ethereum/chain/tableBlock";
import type { Storage } from "@/extras/ethereum/chain/types";
import type { Engine } from "@/extras/ethereum/engine/types";
import { createExecutor } from "@/extras/ethereum/executor/executor";
import { peerMessageCodec } from "@/extras/ethereum/executor/messages";
import { drawFault, injectFault } from "@/extras/simulator/faults/draws";
import { crashAndReturn } from "@/extras/simulator/faults/failures";
import { finalIn } from "@/extras/simulator/hosts/finals";
import { readAsClient } from "@/extras/simulator/hosts/history";
import { dispatch } from "@/extras/simulator/hosts/host";
import { send } from "@/extras/simulator/network/network";
import { sealTableOf } from "@/extras/simulator/oracle/envelopes";
import { setAt } from "@/extras/simulator/oracle/setBooks";
import { fail, Violation } from "@/extras/simulator/oracle/state";
import { instantOf } from "@/extras/simulator/world/clock";
import { put } from "@/extras/simulator/world/heap";
import { chance, pick } from "@/extras/simulator/world/random";
import { mark } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { peersBySession, tableFactsOf } from "@/lib/validator/runtime/tableFacts";
import { offerOfFormer, withLies } from "./lies";
import { judgeDerived, judgeOpened, judgeSent, judgeStatus, noteDurable, replay } from "./oracle";
import type { EvmNode, StateRun, Worker } from "./types";

/** An executor that has work left after this many steps continues in its next turn, so other inputs come in between. */
const STEPS = [2, 16, 256, 256];
const FEEDS_MAX = 4;
/** In half of the runs the table seems old, so that a new node prefers a snapshot to blocks that still exist. */
const OLD_LOG_SIZE = 1_000_000;

class Crash extends Error {}

/** The regular turn of a node. */
export function tend(run: StateRun, node: EvmNode): void {
  const { host } = node;
  const validator = host.node;
  if (validator === null || host.paused !== null) return;
  withWorker(run, node, (worker) => {
    const { executor, signer } = worker;
    const { signingKey, ...facts } = tableFactsOf(validator);
    // As lib/validator/runtime/executorPort.ts, a validator is silent until its table has the second rules.
    if (validator.execution !== undefined)
      executor.setFacts(run.world.seed % 2 === 0 ? facts : { ...facts, tip: { ...facts.tip, logSize: OLD_LOG_SIZE } });
    worker.height = facts.tip.height + 1;
    if (signingKey !== worker.boundKey)
      executor.setBindings(signingKey === null ? [] : [run.keys.bind(host.index, signer.address)]);
    worker.boundKey = signingKey;
    work(run, node, worker);
    const offer = chance(node.random, worker.chain === null ? 1 : 0.02) && offerOfFormer(run, node, worker);
    if (offer) executor.receive("a former validator", peerMessageCodec.encode(offer));
    for (let feeds = 0; feeds < FEEDS_MAX && worker.hungryAt !== null; feeds++) {
      const blocks = blocksAfter(run, node, worker.hungryAt);
      if (blocks.length === 0) break;
      worker.hungryAt = null;
      executor.feed(blocks);
      work(run, node, worker);
    }
  });
}

/** Starts the node's executor if necessary, gives it an input, and lets it work. */
export function withWorker(run: StateRun, node: EvmNode, input: (worker: Worker) => void): void {
  const { world } = run;
  const { host } = node;
  replay(run);
  // A headless validator executes nothing under the first rules.
  if (node.policy.history === "none" && node.worker === null && host.node?.execution === undefined) return;
  try {
    node.worker ??= start(run, node);
    const { worker } = node;
    input(worker);
    const { keepFrom, isReady, settledFrom } = work(run, node, worker);
    const report = [host.incarnation, host.node?.execution === undefined, keepFrom, isReady, settledFrom].join();
    if (report === worker.reported) return;
    worker.reported = report;
    node.reports.push({ atMs: world.nowMs, keepFrom });
    dispatch(world, host, { type: "executed", keepFrom, isReady, settledFrom });
  } catch (cause) {
    if (cause instanceof Violation) throw cause;
    if (!(cause instanceof Crash)) fail("S27", `the executor of host ${host.index} throws ${(cause as Error).stack}`);
    crashAndReturn(world, host);
  }
}

export function onCrash(run: StateRun, node: EvmNode): void {
  if (node.worker?.isLoading) mark(run.world, "a host crashed in the middle of a snapshot");
  if (node.storage.crash(node.random) > 0) mark(run.world, "a crash undid writes of an executor");
  noteDurable(node);
  node.reports.push({ atMs: run.world.nowMs, keepFrom: 0 });
  node.worker = null;
}

function work(run: StateRun, node: EvmNode, worker: Worker) {
  for (let left = pick(node.random, STEPS); left > 0 && worker.executor.step(); ) left--;
  const status = worker.executor.status();
  judgeStatus(run, node, worker, status);
  return status;
}

function start(run: StateRun, node: EvmNode): Worker {
  const { world, keys, genesis, newOpening } = run;
  const signer = keys.newSigner();
  const executor = createExecutor({
    engine: fallibleEngine(run, node),
    storage: crashingStorage(run, node),
    genesis,
    policy: node.policy,
    signer,
    checkVote: keys.checkVote,
    newOpening,
    nowMs: () => instantOf(world, node.host).monotonicMs,
    send: (peers, bytes) => sendTo(run, node, signer, peers, bytes),
    onChain(chain) {
      Object.assign(worker, { chain, hungryAt: null });
      if (chain !== null) judgeOpened(run, node, chain);
    },
    onDerived: (derived) => judgeDerived(run, node, derived),
    onHungry: (hungryAt) => Object.assign(worker, { hungryAt }),
  });
  const unused = { chain: null, hungryAt: null, boundKey: null, judged: null };
  const startHeight = world.oracle.chain.size + 1;
  const worker: Worker = { executor, signer, height: 1, startHeight, reported: "", isLoading: false, ...unused };
  return worker;
}

/** The wrong execution credits an account, so the node's trie stays intact and only a certificate can expose it. */
const fallibleEngine = ({ engine, world }: StateRun, node: EvmNode): Engine => ({
  ...engine,
  execute(state, block, transactions, withdrawals = [], metering) {
    const right = engine.execute(state, block, transactions, withdrawals, metering);
    if (world.healed || world.nowMs < node.wrongAtMs || node.health !== "sound" || right.gasUsed === 0) return right;
    injectFault(world, "wrong execution", `host ${node.host.index}`);
    node.health = "wrong";
    const gift = { index: 0, address: block.coinbase, amountGwei: 1 };
    return engine.execute(state, block, transactions, [...withdrawals, gift], metering);
  },
});

const crashingStorage = ({ world, crashAtWrite }: StateRun, node: EvmNode): Storage => ({
  ...node.storage,
  write(changes, durable) {
    const probability = node.worker?.chain ? crashAtWrite / 100 : crashAtWrite;
    const crashes = drawFault(world, node.random, "crash at a write of an executor", probability);
    node.storage.write(changes, durable && !crashes);
    if (crashes) throw new Crash();
    if (durable) noteDurable(node);
  },
});

/** A block that sync has skipped is fetched when it is read. */
function blocksAfter({ world, genesis }: StateRun, { host, random }: EvmNode, after: number): FedBlock[] {
  const blocks: FedBlock[] = [];
  if (host.node === null || after + 1 < host.node.kept.height) return blocks;
  const last = Math.min(host.node.core.tip.height, after + pick(random, [1, 8, 64]));
  for (let height = after + 1; height <= last; height++) {
    const block = finalIn(host, height);
    if (!block?.body) {
      if (blocks.length === 0) readAsClient(world, host, height);
      break;
    }
    const next = setAt(world.oracle, height + 1);
    const nextSet = () => ({ ...sealTableOf(world, next), from: next.from, params: next.params });
    blocks.push(tableBlockOf({ ...block, body: block.body }, genesis.params, nextSet));
  }
  return blocks;
}

function sendTo(run: StateRun, node: EvmNode, signer: StateSigner, sessions: readonly string[], bytes: Bytes): void {
  const { world } = run;
  const { host } = node;
  const message = judgeSent(run, node, bytes);
  const peers = peersBySession(present(host.node, "a running validator"));
  for (const peer of sessions.flatMap((session) => peers.get(session) ?? [])) {
    const [messages, delayMs] = withLies({ run, node, signer }, message);
    for (const each of messages) {
      const call = () => send(world, host, peer, { type: "executor", bytes: peerMessageCodec.encode(each) });
      put(world.heap, world.nowMs + delayMs, { type: "call", call });
    }
  }
}

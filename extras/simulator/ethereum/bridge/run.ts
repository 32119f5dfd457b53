/**
 * A run about the bridge (B1 to B5): a run about signed states on a table with a Layer 1. The derivation and the seats'
 * decisions are real. The Layer 1, its users and the relayer are models.
 */

import { fromBytes } from "ox/Hex";
import { withSettlement } from "@/extras/bridge/chain/settlement";
import type { Deposit } from "@/extras/bridge/format/deposit";
import { PASSER } from "@/extras/bridge/portal/passer";
import type { CallResult, Engine } from "@/extras/ethereum/engine/types";
import { statesOf } from "@/extras/simulator/ethereum/config";
import { every, playStates, runExecutors } from "@/extras/simulator/ethereum/run";
import { addressOf, SENDERS } from "@/extras/simulator/ethereum/traffic";
import type { StateRun } from "@/extras/simulator/ethereum/types";
import { injectFault } from "@/extras/simulator/faults/draws";
import { noise } from "@/extras/simulator/faults/envelopeMakers";
import { faultyMax, quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { fail } from "@/extras/simulator/oracle/state";
import { enforce, type RunResult } from "@/extras/simulator/run";
import type { SimConfig, Topic } from "@/extras/simulator/world/config";
import { chance, integer, pick, type Random, randomStream, shuffled } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { mark } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { defaultRules, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { addDeposit, isOverdue, L1_PARAMS, NEW_PORTAL, refusalOf, reorganize, setPortal, word } from "./l1";
import { judgeNode, judgeReplayed, settlementDemand, viewOf } from "./oracle";
import { attack, hasQuorum, tendSeat } from "./seats";
import type { BridgeRun } from "./types";

export const runBridge = (seed: number, seats?: number): Promise<RunResult> =>
  runExecutors(
    seed,
    withL1(seed, statesOf(seed, seats)),
    (genesis, engine) => withSettlement(genesis, withSharedCalls(engine)),
    playBridge,
  );

const TOPICS: readonly Topic[] = ["timing", "chain", "submitters", "readers"];

/** In half of the runs, operators amend the table, and may give it lists of submitters and readers. */
function withL1(seed: number, { amendments: _, envelopes, params, ...config }: SimConfig): SimConfig {
  const topics = shuffled(randomStream(seed, "bridge's amendments"), TOPICS).slice(0, 2);
  const { rules = defaultRules(), ...evm } = present(params.evm, "the parameter of an Ethereum chain");
  return {
    ...config,
    ...(seed % 4 >= 2 && { amendments: { topics, motionEveryMs: 3_000 } }),
    ...(params.sealedMax !== undefined && envelopes && { envelopes }),
    params: {
      ...params,
      maxTxBytes: Math.max(params.maxTxBytes, EVM_MAX_TX_BYTES),
      maxBlockBytes: Math.max(params.maxBlockBytes, EVM_MAX_TX_BYTES),
      evm: { ...evm, faucet: false, accounts: [], rules, l1: L1_PARAMS },
    },
  };
}

/** The bridge calls the engine only to recover signers. All nodes of a run share the results, because that is slow. */
function withSharedCalls(engine: Engine): Engine {
  const results = new Map<string, CallResult>();
  return {
    ...engine,
    call(state, block, call) {
      const result = results.get(call.data) ?? engine.call(state, block, call);
      results.set(call.data, result);
      return result;
    },
  };
}

function playBridge(states: StateRun): void {
  const { world, nodes, reference } = states;
  const { seats, seating, chaosMs } = world.config;
  const random = streamOf(world, "bridge");
  const liarCount = seating === undefined && chance(random, 0.5) ? quorumOf(seats) - 1 : faultyMax(seats);
  const [leaversWait, isAbandoned] = [chance(random, 0.85), chance(random, 0.2)];
  const run: BridgeRun = {
    ...states,
    l1: {
      depthMs: pick(streamOf(world, "reorgs"), [0, 1_500]),
      inbox: [],
      portal: NEW_PORTAL,
      foreign: null,
      history: [],
    },
    liars: shuffled(random, world.hosts.slice(0, seats)).slice(0, liarCount),
    signatures: new Map(),
    sent: [],
    books: { views: [JSON.stringify(reference.bridge())], executed: 0, portal: NEW_PORTAL },
    bridge: {
      judgeReplayed: (blocks) => judgeReplayed(run, blocks),
      judgeNode: (node, chain) => judgeNode(run, node, chain),
      isNeeded: (host) => leaversWait && !hasQuorum(run, (other) => other !== host && !other.gone),
    },
  };
  for (const node of nodes) every(world, 100 + node.host.index, () => tendSeat(run, node));
  every(world, pick(random, [500, 1_500]), () => world.healed || deposit(run));
  // L4 needs a moment without pending transactions, and some tables order only two in a block.
  every(world, 700, () => (world.healed && world.oracle.waiting > 0) || attack(run));
  every(world, pick(random, [300, 2_000, 9_000]), () => (isAbandoned && world.nowMs > chaosMs / 2) || runRelayer(run));
  every(world, 2_500, () => world.healed || reorg(run));
  const rival = streamOf(world, "lost chain");
  if (chance(rival, 0.15)) every(world, 1_000, () => world.nowMs < chaosMs / 2 || submitForeign(run, rival));
  every(world, 1_000, () => {
    if (isAbandoned || run.l1.foreign !== null || (world.healed && !hasQuorum(run, (host) => !host.gone))) freeze(run);
  });
  playStates(run);
  deposit(run);
  enforce(world, settlementDemand(run));
}

/** A burst has more deposits than a report, and more gas than the allowance. */
function deposit({ world, l1, reference }: BridgeRun): void {
  const random = streamOf(world, "deposits");
  if (l1.portal.isFrozen || !reference.bridge()?.portal) return;
  const isBurst = chance(random, 0.04);
  for (let left = isBurst ? 80 : integer(random, 1, 3); left > 0; left--) {
    const drawn = drawDeposit(random, l1.inbox.length);
    addDeposit(l1, isBurst ? { ...drawn, value: 2n ** 200n, gasLimit: 1_000_000, data: "0x" } : drawn, world.nowMs);
  }
}

/** Funds a sender of traffic.ts, forces a payment or a withdrawal of one, or fails. */
function drawDeposit(random: Random, index: number): Deposit {
  const sender = pick(random, SENDERS).address.toLowerCase() as Deposit["to"];
  const funding = { from: addressOf(0), to: sender, mint: 10n ** 30n, value: 10n ** 30n, gasLimit: 200_000 };
  const forced = { from: sender, mint: 0n, value: 1n };
  const variants: Partial<Deposit>[] = [
    ...[{}, {}, {}, { gasLimit: 0 }],
    { ...forced, to: addressOf(1) },
    { ...forced, to: PASSER.address },
    { data: fromBytes(noise(random, pick(random, [1, 1, 1, 16 * 1024]))), gasLimit: 1_000_000 },
  ];
  return { sourceHash: word(index), data: "0x", ...funding, ...pick(random, variants) };
}

function reorg({ world, l1 }: BridgeRun): void {
  if (l1.depthMs === 0 || l1.foreign !== null || !injectFault(world, "reorg of the L1", "")) return;
  const { portal } = l1;
  reorganize(l1, world.nowMs - integer(streamOf(world, "reorgs"), 1, l1.depthMs - 1), world.nowMs);
  if (l1.portal.newest !== portal.newest) mark(world, "a reorg dropped an output");
}

/** Submits what a random node serves. That node may lag, or have a wrong chain. */
function runRelayer(run: BridgeRun): void {
  const { world, l1, nodes } = run;
  const { worker, health } = pick(streamOf(world, "relayer"), nodes);
  const view = health === "wrong" ? null : worker?.chain?.bridge();
  for (const certified of view?.certified ?? []) {
    const { output } = certified;
    const newest = l1.portal.newest?.number ?? 0;
    if (!view || l1.portal.isFrozen || l1.foreign !== null || output.number <= newest) continue;
    const refusal = refusalOf(run, l1.portal, view, certified);
    if (refusal !== null) fail("S36", `the portal refuses output ${output.number} after ${newest}, for ${refusal}`);
    setPortal(l1, { newest: output, isFrozen: false }, world.nowMs);
    if (output.number > newest + 1) mark(world, "a relayer skipped an output");
    if (output.committee !== viewOf(run).firstCommittee) mark(world, "the portal took an output of a new committee");
  }
}

/** The portal gets an output of a chain that the same keys have lost. Its number is one that this chain has used, or will use. */
function submitForeign({ world, l1 }: BridgeRun, random: Random): void {
  const { newest, isFrozen } = l1.portal;
  if (newest === null || isFrozen || l1.foreign !== null || !injectFault(world, "output of a lost chain", "")) return;
  const output = { ...newest, number: newest.number + pick(random, [1, 1, 3, 100]), outputRoot: word(world.seed + 1) };
  l1.foreign = { atMs: world.nowMs, output };
}

/** A user gives up on a bridge without a relayer, or without a quorum of its committee. */
function freeze(run: BridgeRun): void {
  const { world, l1 } = run;
  if (l1.portal.isFrozen) return;
  if (l1.inbox.length === (l1.portal.newest?.deposits ?? 0)) deposit(run);
  if (isOverdue(l1, world.nowMs) && injectFault(world, "freeze", ""))
    setPortal(l1, { ...l1.portal, isFrozen: true }, world.nowMs);
}

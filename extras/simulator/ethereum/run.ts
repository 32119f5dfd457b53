/**
 * A run about signed states (E16 to E19): every host also runs the real executor on the real engine. Only campaigns
 * import this folder, so a sandbox does not load the engine.
 */

import { openChain } from "@/extras/ethereum/chain/chain";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import { loadOpenings } from "@/extras/ethereum/chain/opening";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import type { Engine } from "@/extras/ethereum/engine/types";
import { STATE_LIES } from "@/extras/simulator/faults/faultNames";
import { quit } from "@/extras/simulator/hosts/people";
import { sessionOf } from "@/extras/simulator/hosts/submitters";
import { faultyMax } from "@/extras/simulator/oracle/ownCodec";
import { enforce, PRUNING_MS, play, type RunResult, run as runWorld } from "@/extras/simulator/run";
import { tableOf } from "@/extras/simulator/world/build";
import type { SimConfig } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { primitivesOf } from "@/extras/simulator/world/primitives";
import { chance, integer, pick, shuffled } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import type { Host, World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { statesOf } from "./config";
import { createKeys } from "./keys";
import { onCrash, tend, withWorker } from "./nodes";
import { judgePruning, progressDemands } from "./oracle";
import { createLossyStorage } from "./storage";
import { sendTraffic } from "./traffic";
import type { EvmNode, StateRun } from "./types";

const TURN_MS = 100;
/** The last traffic reaches the nodes that have loaded a snapshot after healing. */
const LAST_SUBMISSIONS = 6;

export const runStates = (seed: number, seats?: number): Promise<RunResult> =>
  runExecutors(seed, statesOf(seed, seats), (genesis) => genesis, playStates);

/** @param complete does what extras/ethereum/host does to a genesis before the chain opens */
export async function runExecutors(
  seed: number,
  config: SimConfig,
  complete: (genesis: EvmGenesis, engine: Engine) => EvmGenesis,
  plot: (run: StateRun) => void,
): Promise<RunResult> {
  const { networkId, params, validators, genesis: founding } = tableOf(config);
  const [engine, newOpening] = [await loadEngine(), await loadOpenings(primitivesOf(config))];
  const given: EvmGenesis = {
    networkId,
    genesisTimeMs: founding.genesisTimeMs,
    params: present(params.evm, "the parameter of an Ethereum chain"),
    signingKeys: validators.map(({ signingKey }) => signingKey),
  };
  const genesis = complete(given, engine);
  return runWorld(seed, config, {}, (world) => {
    const reference = openChain(engine, createMemoryStorage(), genesis);
    const crashAtWrite = pick(streamOf(world, "states"), [0, 0.05, 0.15]);
    const books = { reference, heads: [reference.head()], signed: new Map(), exposed: [] };
    const [keys, nodes] = [createKeys(networkId), createNodes(world)];
    plot({ world, engine, genesis, newOpening, keys, nodes, crashAtWrite, ...books });
  });
}

export function playStates(run: StateRun): void {
  const { world, nodes } = run;
  const nodeOf = ({ index }: Host): EvmNode => present(nodes[index], "the node of each host");
  world.executors = {
    receive: (host, from, bytes) =>
      withWorker(run, nodeOf(host), ({ executor }) => executor.receive(sessionOf(from), bytes)),
    crashed: (host) => onCrash(run, nodeOf(host)),
    pruning: (host, before) => judgePruning(run, nodeOf(host), before),
    neededFrom(host) {
      const { reports } = nodeOf(host);
      const recent = reports.slice(reports.findLastIndex(({ atMs }) => atMs <= world.nowMs - PRUNING_MS));
      return Math.min(...recent.map(({ keepFrom }) => keepFrom));
    },
    isNeeded: (host) => run.bridge?.isNeeded(host) ?? false,
  };
  for (const node of nodes) every(world, TURN_MS + node.host.index, () => tend(run, node));
  every(world, pick(streamOf(world, "states"), [150, 400, 800, 800]), () => world.healed || sendTraffic(run));
  // In some runs a validator dies shortly before the probe's newcomer joins, which then takes that seat.
  const leaver = pick(streamOf(world, "states"), world.hosts);
  put(world.heap, world.config.chaosMs - 1, { type: "call", call: () => leaver.seat === null || quit(world, leaver) });
  play(world);
  for (const demand of progressDemands(run)) enforce(world, demand);
  for (let i = 0; i < LAST_SUBMISSIONS; i++) sendTraffic(run);
  for (const demand of progressDemands(run)) enforce(world, demand);
}

export function every(world: World, ms: number, act: () => void): void {
  act();
  put(world.heap, world.nowMs + ms, { type: "call", call: () => every(world, ms, act) });
}

/** The observer and at most f founders lie or execute wrongly. With a bridge, the founders have other faults. */
function createNodes(world: World): EvmNode[] {
  const { seats, chaosMs, params } = world.config;
  const faulty = shuffled(streamOf(world, "states"), world.hosts.slice(0, seats)).slice(0, faultyMax(seats));
  return world.hosts.map((host) => {
    const random = streamOf(world, `executor ${host.index}`);
    const mayFail = (faulty.includes(host) && !params.evm?.l1) || host === world.hosts.at(-1);
    const error = mayFail ? pick(random, ["none", "lies", "lies", "wrong"]) : "none";
    const lies = chance(random, 0.25) ? SILENCE : shuffled(random, STATE_LIES).slice(0, integer(random, 2, 5));
    return {
      host,
      random,
      storage: createLossyStorage(),
      policy: { history: pick(random, ["all", "recent", "none"] as const), stateSeconds: pick(random, [0, 600]) },
      lies: error === "lies" ? lies : [],
      wrongAtMs: error === "wrong" ? integer(random, 0, chaosMs) : Number.POSITIVE_INFINITY,
      health: "sound",
      durableHeight: 0,
      reports: [{ atMs: 0, keepFrom: 0 }],
      hasLoaded: false,
      loadedBlock: 0,
      wasReady: false,
      worker: null,
    };
  });
}

const SILENCE = ["withheld vote", "no pieces"] as const;

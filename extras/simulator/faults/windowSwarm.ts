/**
 * Draws runs of genesis version 3 (P20). A share of all runs uses version 3 with its default window, which no run fills.
 * The runs of `--windows` have one of 4 to 64 entries, far below the minimum of a real table, so that a short run
 * passes it many times. windowFaults.ts injects their faults.
 */
import { SUBMITTER_KEY } from "@/extras/simulator/hosts/submitters";
import type { SimConfig, Weakness } from "@/extras/simulator/world/config";
import { signerOf } from "@/extras/simulator/world/keys";
import { chance, integer, pick, type Random, randomStream } from "@/extras/simulator/world/random";
import { CHANGE_BYTES_MIN, type Params, unboundedParams } from "@/lib/protocol/chain/params";
import { sometimesClearing } from "./clearing";
import { configOf } from "./swarm";

const VERSION_3_SHARE = 0.25;
const PACE = { roundMs: 1_000, clearingMs: 0, idleMs: 700 };
const SIZES = [1, 2, 3, 4, 4, 4, 4, 4, 4, 5] as const;
const WINDOWS = [4, 5, 8, 8, 16, 16, 33, 64] as const;

/** Uses its own random stream, so the other dials of a seed do not depend on the version. */
export const sometimesVersion3 = (seed: number, config: SimConfig): SimConfig =>
  chance(randomStream(seed, "version"), VERSION_3_SHARE) ? { ...config, params: version3(config.params) } : config;

export const version3 = (params: Params): Params =>
  unboundedParams({ ...params, awayMs: params.awayMs ?? 0, maxTxBytes: Math.max(CHANGE_BYTES_MIN, params.maxTxBytes) });

export function windowConfig(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "window");
  const [size, dedupWindow] = [pick(random, SIZES), pick(random, WINDOWS)];
  const submitters = chance(random, 0.25) ? { submitters: [signerOf(SUBMITTER_KEY).publicKey] } : {};
  const table = sometimesClearing(seed, seats, { seats: size, pace: PACE });
  const config = configOf(seed, table.seats, (drawn) =>
    version3({ ...drawn, ...table.pace, dedupWindow, ...submitters }),
  );
  const { network, node, params } = config;
  const chaosMs = 1_000 * integer(random, 12, 20);
  // With fewer of the other faults, the log grows while a host is away.
  return {
    ...config,
    observers: params.submitters === undefined ? integer(random, 1, config.seats < 4 ? 2 : 1) : 2,
    chaosMs,
    network: {
      ...network,
      delay: { ...network.delay, meanMs: Math.min(30, network.delay.meanMs) },
      healedDelayMs: PACE.roundMs / 40,
      loss: network.loss / 10,
      bandwidth: 0,
      partitionEveryMs: 4 * network.partitionEveryMs,
    },
    node: {
      ...node,
      cpuMs: 0,
      allCrash: node.allCrash / 4,
      crashEveryMs: 2 * node.crashEveryMs,
      pauseEveryMs: 2 * node.pauseEveryMs,
      pauseMs: Math.min(node.pauseMs, 2_000),
    },
    load: { transactions: integer(random, 0, 12), sizeMax: pick(random, [40, 40, 3_000]) },
    weak: weaknesses(random, config),
    window: {
      keep: keeps(random, dedupWindow),
      farBehind: pick(random, [4, 200, 200]),
      burstEveryMs: 300,
      // A burst can fill a block that is larger than the window.
      burstMax: Math.min(4 * params.maxBlockTxs, 24, dedupWindow * pick(random, [1, 1, 2])),
      faultEveryMs: 700,
      awayMs: pick(random, [4_000, 8_000, 12_000]),
      crashAtWrite: pick(random, [0, 0.1, 0.3]),
      lies: pick(random, [0.5, 1]),
      keepForMs: pick(random, [0, 0, 0, 3_000]),
    },
  };
}

/** A liar without behaviours tells only the lies about the window, so its proposals and anchors reach its peers. */
function weaknesses(random: Random, { seats, weak }: SimConfig): readonly Weakness[] {
  if (seats < 4) return [];
  const liar: Weakness = { seat: integer(random, 0, 3), kind: "liar", behaviours: [] };
  return pick(random, [[], [], [liar], [liar], weak]);
}

/** In half of the runs every host prunes. A value below the window must act as the window. */
function keeps(random: Random, window: number): readonly (number | null)[] {
  const pruning = [1, window, window, window + 1, 2 * window, 5 * window];
  const choices = chance(random, 0.5) ? pruning : [...pruning, null, null, null];
  return Array.from({ length: 7 }, () => pick(random, choices));
}

/**
 * Draws the dials of a run about old blocks (P22): a small table, a longer chain, and hosts that are offline for long
 * enough to skip blocks by an outline. historyFaults.ts injects the faults.
 */
import type { SimConfig, Weakness } from "@/extras/simulator/world/config";
import { chance, integer, pick, randomStream } from "@/extras/simulator/world/random";
import { sometimesClearing } from "./clearing";
import { configOf } from "./swarm";

/** About one block a second, so that the fetcher's timeouts of 10 to 30 seconds cost few blocks. */
const PACE = { roundMs: 2_000, clearingMs: 0, idleMs: 700 };
const SIZES = [1, 2, 4, 4, 4, 4] as const;
/** The value 200 is so high that hosts catch up by long ranges, whose inner certificates a liar can spoil. */
const FAR_BEHIND = [2, 4, 8, 200, 200] as const;

export function historyConfig(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "history");
  const size = pick(random, SIZES);
  const table = sometimesClearing(seed, seats, { seats: size, pace: PACE });
  const config = configOf(seed, table.seats, (drawn) => ({ ...drawn, ...table.pace }));
  const { network, node } = config;
  const liar: Weakness = { seat: pick(random, [0, 0, 0, 1]), kind: "liar", behaviours: [] };
  return {
    ...config,
    observers: config.seats < 4 ? 2 : 1,
    chaosMs: 1_000 * integer(random, 30, 45),
    // With fewer of the other faults, the chain grows while a host is offline.
    network: {
      ...network,
      healedDelayMs: PACE.roundMs / 40,
      loss: network.loss / 6,
      bandwidth: 0,
      partitionEveryMs: 4 * network.partitionEveryMs,
    },
    node: { ...node, cpuMs: 0, allCrash: 0, pauseMs: Math.min(node.pauseMs, 4_000) },
    load: { transactions: integer(random, 5, 30), sizeMax: 40 },
    weak: config.seats >= 4 && chance(random, 0.8) ? [liar] : [],
    history: {
      farBehind: pick(random, FAR_BEHIND),
      faultEveryMs: 1_500,
      outageMs: pick(random, [8_000, 20_000, 30_000]),
      falseResponses: pick(random, [0.5, 1]),
    },
  };
}

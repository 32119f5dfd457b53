/**
 * Draws runs with sealed transactions (P37 to P39). They are short, so that a campaign can have tens of thousands.
 * envelopeSenders.ts and envelopeLies.ts inject their faults.
 */
import type { SimConfig, Weakness } from "@/extras/simulator/world/config";
import { chance, integer, pick, type Random, randomStream, shuffled } from "@/extras/simulator/world/random";
import { SEALED_MAX_DEFAULT } from "@/lib/protocol/chain/params";
import { sometimesClearing } from "./clearing";
import { configOf } from "./swarm";
import { version3 } from "./windowSwarm";

const PACE = { roundMs: 1_000, clearingMs: 0, idleMs: 700 };
const SIZES = [4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 5, 5, 6, 7] as const;
/** A run of sixteen seats takes as long as about twenty runs of four. */
const LARGE = { seats: 16, share: 0.005 };
const SEALED_MAXES = [1, 1, 2, 3, SEALED_MAX_DEFAULT, SEALED_MAX_DEFAULT] as const;

export function envelopeConfig(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "envelopes");
  const size = chance(random, LARGE.share) ? LARGE.seats : pick(random, SIZES);
  const sealedMax = pick(random, SEALED_MAXES);
  const table = sometimesClearing(seed, seats, { seats: size, pace: PACE });
  const config = configOf(seed, table.seats, (drawn) => version3({ ...drawn, ...table.pace, sealedMax }));
  const { network, node } = config;
  // The faults come more often than in other runs, because these runs are shorter.
  return {
    ...config,
    tier: chance(random, 0.2) ? config.tier : "symbolic",
    // Two validators are rarely absent together in the time of a short run.
    chaosMs: PACE.roundMs * integer(random, 2, 4) * (table.pace.clearingMs > 0 ? 3 : 1),
    network: {
      ...network,
      healedDelayMs: PACE.roundMs / 40,
      loss: network.loss / 3,
      bandwidth: 0,
      partitionEveryMs: network.partitionEveryMs / 2,
      partitionMs: network.partitionMs / 2,
    },
    node: {
      ...node,
      crashEveryMs: node.crashEveryMs / 2,
      downMs: Math.ceil(node.downMs / 4),
      allCrash: node.allCrash / 2,
      pauseEveryMs: node.pauseEveryMs / 2,
    },
    load: { transactions: integer(random, 0, 2), sizeMax: 40 },
    weak: weaknesses(random, config),
    envelopes: {
      count: integer(random, 1, 5),
      malformed: pick(random, [0, 0.3, 0.6]),
      flood: chance(random, 0.1) ? integer(random, 4, 12) : 0,
      lies: pick(random, [0.5, 1]),
      answerMs: pick(random, [1, 1, 30, 800]),
      crashAtAnswer: pick(random, [0, 0, 0.1, 0.6]),
      isFloodProbed: sealedMax === 1 && config.seats === 4 && chance(random, 0.05),
      hasJunk: chance(random, 0.25),
    },
  };
}

/** A liar without behaviours lies only about envelopes, so its proposals and answers reach its peers. */
function weaknesses(random: Random, { seats, weak, chaosMs }: SimConfig): readonly Weakness[] {
  const all = Array.from({ length: seats }, (_, seat) => seat);
  const liars = shuffled(random, all)
    .slice(0, Math.floor((seats - 1) / 3))
    .map((seat): Weakness => ({ seat, kind: "liar", behaviours: [] }));
  const earlier = weak.map((it) =>
    "atMs" in it ? { ...it, atMs: Math.floor((2 * PACE.roundMs * it.atMs) / chaosMs) } : it,
  );
  return pick(random, [[], liars, liars, earlier]);
}

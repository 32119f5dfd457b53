/** Draws the runs with finite uplinks and large transactions (S38). Their links lose nothing, but some break, and hosts restart. */
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { chance, integer, pick, randomStream } from "@/extras/simulator/world/random";
import { PRESETS } from "@/lib/protocol/chain/params";
import { sometimesVersion3 } from "./windowSwarm";

const CHAOS_MS = 8_000;
/** In bytes per millisecond: 1 to 3 Mbit/s. A faster uplink would need more transactions to fill it. */
const UPLINKS = [125, 125, 250, 375];

export function thinUplinksOf(seed: number): SimConfig {
  const random = randomStream(seed, "uplinks");
  const calm = calmConfig(pick(random, [4, 4, 5, 7]), pick(random, [PRESETS.fast, PRESETS.live]));
  const [uplink, sizeMax] = [pick(random, UPLINKS), pick(random, [16_000, 60_000, 60_000])];
  // The share of each uplink that one copy of each transaction needs, roughly.
  const share = pick(random, [0.5, 1, 1.5]);
  const sometimes = (everyMs: number): number => (chance(random, 0.3) ? everyMs : 0);
  return sometimesVersion3(seed, {
    ...calm,
    variant: seed,
    observers: integer(random, 0, 1),
    chaosMs: CHAOS_MS,
    network: { ...calm.network, delay: { kind: "constant", meanMs: 25 }, uplink, deathEveryMs: sometimes(3_000) },
    node: {
      ...calm.node,
      crashEveryMs: sometimes(4_000),
      downMs: 1_000,
      pauseEveryMs: sometimes(4_000),
      pauseMs: 2_000,
    },
    load: { transactions: Math.ceil((share * uplink * CHAOS_MS) / (sizeMax / 2)), sizeMax },
  });
}

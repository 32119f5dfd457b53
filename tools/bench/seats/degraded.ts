/** Simulates tables that are not ideal, with a constant delay between sites, and measures the latency at a gateway. */

import { stop } from "@/extras/simulator/faults/failures";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { integer, randomStream } from "@/extras/simulator/world/random";
import { present } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";
import { percentiles } from "@/tools/bench/statistics";
import { advance, createWatch, WARM_MS } from "./simulate";

export interface Situation {
  readonly name: string;
  readonly seats: number;
  /** What happens to the last validator. */
  readonly down?: "crashed" | "frozen";
  /** Default: 1. The gateway is at the first validator's site. */
  readonly seatsPerSite?: number;
  /** Default: 250. */
  readonly bytes?: number;
  /** Overrides, for the tests of other presets and of tables in which only some validators skip. */
  readonly config?: Pick<Partial<SimConfig>, "params" | "skipping">;
}

export interface DegradedRun {
  readonly name: string;
  readonly finalityMs: Readonly<Record<"p50" | "p90", number | null>>;
}

export const SITUATIONS: readonly Situation[] = [
  { name: "4 seats, all up", seats: 4 },
  { name: "4 seats, one has crashed", seats: 4, down: "crashed" },
  { name: "4 seats, one is frozen", seats: 4, down: "frozen" },
  { name: "4 seats at two sites", seats: 4, seatsPerSite: 2 },
  { name: "4 seats, 2,000 bytes", seats: 4, bytes: 2_000 },
  { name: "7 seats, one has crashed", seats: 7, down: "crashed" },
  { name: "16 seats, one has crashed", seats: 16, down: "crashed" },
];

const DELAY_MS = 50;
const TRANSACTIONS = 300;
/** The mean time between transactions. Latency depends on the load, so every situation has the same load. */
const GAP_MS = 100;
/** The time for the last transaction to become final, in rounds. */
const DRAIN_ROUNDS = 20;

export function simulateDegraded(situation: Situation): DegradedRun {
  const { name, seats, down, bytes } = situation;
  const world = createWorld(1, configOf(situation), { judging: false });
  const [last, gateway] = [present(world.hosts[seats - 1], "a seat"), present(world.hosts[seats], "the gateway")];
  advance(world, WARM_MS, () => undefined);
  if (down === "crashed") stop(world, last);
  if (down === "frozen") last.paused = [];
  const watch = createWatch(world, bytes);
  const until = (atMs: number): void =>
    advance(world, atMs, (event) => event.type === "written" && watch.look(event.host));
  // Equal gaps would fall into step with the rounds.
  const random = randomStream(1, "gaps");
  for (let number = 0; number < TRANSACTIONS; number++) {
    watch.submit(number, gateway);
    until(world.nowMs + integer(random, 0, 2 * GAP_MS));
  }
  const endMs = world.nowMs + DRAIN_ROUNDS * world.config.params.roundMs;
  while (watch.finalityMs.length < TRANSACTIONS && world.nowMs < endMs) until(world.nowMs + GAP_MS);
  if (watch.finalityMs.length < TRANSACTIONS) throw new Error(`${name}: not every transaction has become final.`);
  return { name, finalityMs: percentiles(watch.finalityMs, 50, 90) };
}

function configOf({ seats, seatsPerSite = 1, config }: Situation): SimConfig {
  const calm = calmConfig(seats, PRESETS.fast);
  const all = Array.from({ length: seats }, (_, seat) => seat);
  const sites = {
    ofHosts: [...all.map((seat) => Math.floor(seat / seatsPerSite)), 0],
    delaysMs: all.map((from) => all.map((to) => (from === to ? 0 : DELAY_MS))),
  };
  const network = { ...calm.network, delay: { kind: "constant", meanMs: DELAY_MS }, sites } as const;
  return { ...calm, observers: 1, network, chaosMs: Number.MAX_SAFE_INTEGER, ...config };
}

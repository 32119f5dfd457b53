/** The rule for a late proposer (lib/trace/lateness.ts), applied to the trace of every honest host of simulated tables. */
import { describe, expect, test } from "vitest";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig, type NetworkConfig, type SimConfig } from "@/extras/simulator/world/config";
import { PRESETS, type Preset, unboundedParams } from "@/lib/protocol/chain/params";
import { LATE_SAMPLES_MIN, seatDelays } from "@/lib/trace/lateness";
import { BEFORE_ALL, reduce } from "@/lib/trace/reduce";
import type { View } from "@/lib/trace/view";
import { advance } from "./run";

interface Links {
  readonly delay: NetworkConfig["delay"];
  /** Each host's distance from the middle of the network. A message takes at least the sum of both distances. */
  readonly distancesMs?: readonly number[];
}

const LINKS = {
  fast: { delay: { kind: "uniform", meanMs: 3 } },
  "50 ms": { delay: { kind: "constant", meanMs: 50 } },
  uneven: { delay: { kind: "exponential", meanMs: 15 }, distancesMs: [2, 10, 30, 90, 45, 5, 20, 60] },
} as const satisfies Record<string, Links>;

/** Transactions per `roundMs`. */
const LOADS = { load: 20, "sparse transactions": 0.5 } as const;

interface Setting {
  readonly links: keyof typeof LINKS;
  readonly load: keyof typeof LOADS;
  readonly preset: Preset;
  readonly seats: number;
  readonly late: readonly number[];
  readonly seed: number;
}

/** The length of a run in multiples of `roundMs`, at a table of four. */
const LENGTHS = { load: 25, "sparse transactions": 160 } as const;

function configOf({ links, load, preset, seats, late, seed }: Setting): SimConfig {
  // Odd seeds run genesis version 1, and even seeds version 3.
  const params = seed % 2 === 1 ? PRESETS[preset] : unboundedParams(PRESETS[preset]);
  const calm = calmConfig(seats, params);
  const length = (LENGTHS[load] * seats) / 4;
  return {
    ...calm,
    variant: seed,
    observers: 1,
    chaosMs: length * params.roundMs,
    network: { ...calm.network, delay: LINKS[links].delay },
    load: { transactions: Math.round(length * LOADS[load]), sizeMax: 40 },
    weak: late.map((seat) => ({ seat, kind: "liar", behaviours: ["propose late"] })),
  };
}

interface Witness {
  view: View;
  /** For each seat that the host has ever named, the number of its proposals with transactions until then. */
  readonly named: Map<number, number>;
  readonly proposals: number[];
}

/** Runs the table, and returns what each honest host has seen. */
function witnesses(setting: Setting): Witness[] {
  const config = configOf(setting);
  const { distancesMs = [] }: Links = LINKS[setting.links];
  const world = createWorld(setting.seed, config, { recorded: true, judging: false });
  // No host has this index, so no messages are recorded.
  if (world.recording !== null) world.recording.messagesOf = -1;
  const all = world.hosts.map((): Witness => ({ view: BEFORE_ALL, named: new Map(), proposals: [] }));
  while (world.nowMs < config.chaosMs) {
    for (const { index, links } of world.hosts)
      for (const [other, link] of links)
        link.cloggedUntilMs = world.nowMs + (distancesMs[index] ?? 0) + (distancesMs[other] ?? 0);
    advance(world, world.nowMs + 5, () => false);
  }
  for (const line of world.recording?.lines ?? []) {
    const witness = line.type === "host" ? all[line.host] : undefined;
    if (line.type !== "host" || witness === undefined) continue;
    const { event } = line;
    const { named, proposals } = witness;
    witness.view = reduce(witness.view, event);
    if (event.type !== "proposed" || event.txCount === 0) continue;
    proposals[event.proposer] = (proposals[event.proposer] ?? 0) + 1;
    for (const { seat, isLate } of seatDelays(witness.view))
      if (isLate && !named.has(seat)) named.set(seat, proposals[seat] ?? 0);
  }
  return all.filter((_, host) => !setting.late.includes(host));
}

/** A validator must name a late seat after at most this many of that seat's proposals. */
const PROPOSALS_MAX = 12;

function check(setting: Setting): void {
  for (const { named, view } of witnesses(setting)) {
    const seats = [...named.keys()].toSorted();
    // Validators do not gossip transactions to observers, so an observer has samples only from its own transactions.
    if (view.seat === null) {
      expect(setting.late).toEqual(expect.arrayContaining(seats));
      continue;
    }
    expect(seats).toEqual(setting.late);
    for (const proposals of named.values()) expect(proposals).toBeLessThanOrEqual(PROPOSALS_MAX);
    // Otherwise an honest seat could have escaped the rule for lack of samples.
    if (setting.late.length === 0)
      for (const { samples } of seatDelays(view)) expect(samples).toBeGreaterThanOrEqual(LATE_SAMPLES_MIN);
  }
}

const CONDITIONS = (["fast", "50 ms", "uneven"] as const).flatMap((links) =>
  (["load", "sparse transactions"] as const).map((load) => ({ links, load })),
);

describe.each(CONDITIONS)("on $links network links, under $load", (condition) => {
  const four = { ...condition, preset: "fast", seats: 4, seed: 2 } as const;

  test("every honest validator flags the validator that proposes late, and no other validator", { tags: "long" }, () =>
    check({ ...four, late: [1] }),
  );

  test("no node flags a late proposer if all validators are honest", { tags: "long" }, () =>
    check({ ...four, late: [] }),
  );

  test("validators flag exactly the late proposers, also with other timing parameters and with two late proposers of seven", {
    tags: "long",
  }, () => {
    check({ ...four, preset: "live", seed: 3, late: [2] });
    check({ ...four, preset: "live", seed: 3, late: [] });
    check({ ...four, seats: 7, late: [0, 5] });
  });
});

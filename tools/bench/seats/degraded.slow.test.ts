/** P19, P35, P44: latencies in virtual time, which are the same on every machine. One delay between sites is 50 ms. */
import { expect, test } from "vitest";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { present } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";
import { SITUATIONS, simulateDegraded } from "./degraded";
import { advance, createWatch, WARM_MS } from "./simulate";

test.each([
  ["4 seats, all up", "p50", 265],
  ["4 seats, one has crashed", "p50", 325],
  ["4 seats, one is frozen", "p50", 325],
  ["4 seats at two sites", "p50", 230],
  ["4 seats, 2,000 bytes", "p50", 285],
  ["7 seats, one has crashed", "p90", 450],
  ["16 seats, one has crashed", "p90", 450],
] as const)("in the simulated setup '%s', the %s finality latency is at most %i ms", (name, percentile, mostMs) => {
  const situation = present(
    SITUATIONS.find((it) => it.name === name),
    name,
  );
  expect(simulateDegraded(situation).finalityMs[percentile]).toBeLessThanOrEqual(mostMs);
});

test("with the timing preset 'live', median latency drops once f + 1 validators skip a crashed validator's rounds", () => {
  const p50 = (skipping: number): number | null =>
    simulateDegraded({ name: "live", seats: 4, down: "crashed", config: { params: PRESETS.live, skipping } }).finalityMs
      .p50;
  expect(p50(0b001)).toBeGreaterThan(1_000);
  expect(p50(0b011)).toBeLessThan(450);
});

test("a distant validator proposes again after a temporary partition, although the nearby validators form a faster quorum", () => {
  const calm = calmConfig(4, PRESETS.fast);
  const sites = {
    ofHosts: [0, 0, 0, 1],
    delaysMs: [
      [10, 150],
      [150, 10],
    ],
  };
  const network = { ...calm.network, delay: { kind: "constant", meanMs: 150 }, sites } as const;
  const world = createWorld(1, { ...calm, network, chaosMs: Number.MAX_SAFE_INTEGER }, { judging: false });
  const [near, watch] = [present(world.hosts[0], "a near seat"), createWatch(world)];
  const load = (ms: number): void => {
    for (const endMs = world.nowMs + ms; world.nowMs < endMs; advance(world, world.nowMs + 40, () => undefined))
      watch.submit(world.nowMs, near);
  };
  const marked = (): number[] => near.node?.core.bySeat.silent.map(({ seat }) => seat) ?? [];
  load(WARM_MS);
  for (const seat of [0, 1, 2]) world.cut.add(`${seat}>3`).add(`3>${seat}`);
  load(2_500);
  expect(marked()).toEqual([3]);
  world.cut.clear();
  load(5_000);
  expect(marked()).toEqual([]);
  expect(near.disk.blocks.slice(-30).map(({ header }) => header.proposer)).toContain(3);
});

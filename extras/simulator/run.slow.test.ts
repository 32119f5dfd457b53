/** A simulated network is plain data and deterministic, and the oracle finds violations in it. */
import { describe, expect, test } from "vitest";
import { emptyTally, runPart } from "@/extras/simulator/campaigns/campaign";
import { runFork } from "@/extras/simulator/campaigns/fork";
import { twinsOf } from "@/extras/simulator/campaigns/twins";
import { configOf } from "@/extras/simulator/faults/swarm";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig, type SimConfig, type Tier } from "@/extras/simulator/world/config";
import { digestOf } from "@/extras/simulator/world/digest";
import { PRESETS } from "@/lib/protocol/chain/params";
import { advance, play, run } from "./run";

const calm = (seats: number, tier: Tier = "symbolic"): SimConfig => ({
  ...calmConfig(seats, { ...PRESETS.fast, idleMs: 100 }),
  tier,
  chaosMs: 2_000,
  load: { transactions: 4, sizeMax: 100 },
});

test.each([1, 2, 3, 4, 7])("a fault-free table of size %i finalizes every height in its first round", (seats) => {
  const { violation, blocks, counts } = run(1, calm(seats));
  expect(violation).toBeNull();
  expect(blocks).toBeGreaterThan(2);
  expect(counts["rounds nullified"] ?? 0).toBe(0);
});

test("P5: a height takes less than 3.5 network delays, because its first VRF commitment is sent in advance", () => {
  const { network, ...config } = calmConfig(4, PRESETS.fast);
  const [delayMs, endMs] = [50, 5_000];
  const delay = { kind: "constant", meanMs: delayMs } as const;
  const load = { transactions: 250, sizeMax: 100 };
  const world = createWorld(1, { ...config, network: { ...network, delay }, chaosMs: endMs, load });
  advance(world, endMs, () => false);
  const heights = world.hosts.map(({ node }) => node?.core.tip.height ?? 0);
  expect(endMs / Math.min(...heights)).toBeLessThan(3.5 * delayMs);
});

test("a simulated table finalizes blocks with real signatures, real proofs and encoded messages", () => {
  const { violation, blocks } = run(1, { ...calm(2, "real"), chaosMs: 300 });
  expect(violation).toBeNull();
  expect(blocks).toBeGreaterThan(0);
});

/** A small table keeps the test fast. Campaigns cover all sizes. */
const small = (seed: number): SimConfig => configOf(seed, 4);

test.each([0, 1])(
  "a run with random faults and seed %i violates no invariant, and repeats identically (S12)",
  (seed) => {
    const [first, second] = [run(seed, small(seed)), run(seed, small(seed))];
    expect(first.violation).toBeNull();
    expect(second.digest).toBe(first.digest);
    expect(second.counts).toEqual(first.counts);
  },
);

test("the hash of a simulated run changes with the seed, but not with event logging or an empty list of disabled faults", () => {
  const plain = run(5, small(5)).digest;
  expect(run(5, small(5), { recorded: true }).digest).toBe(plain);
  expect(run(5, small(5), { spared: new Set() }).digest).toBe(plain);
  expect(run(6, small(5)).digest).not.toBe(plain);
});

test("a structuredClone of a simulation, taken in the middle of a run, ends in the same state as the original", () => {
  const config = small(2);
  const world = createWorld(2, config);
  advance(world, config.chaosMs / 3, () => false);
  const copy = structuredClone(world);
  play(world);
  play(copy);
  expect(digestOf(copy)).toBe(digestOf(world));
  expect(copy.counts).toEqual(world.counts);
});

describe("the invariant checker", () => {
  // In the last case both twins of the first proposer build the same block, so the fork is at height 2.
  test.each([
    [4, 1],
    [7, 1],
    [4, 20_026],
  ])(
    "detects the fork of %i validators with f + 1 liars (seed %i), and every honest validator halts (P24)",
    (seats, k) => {
      const { forked, seen, honest, halted } = runFork(seats, k);
      expect({ forked, seen }).toEqual({ forked: true, seen: true });
      expect(halted).toBe(honest);
    },
  );

  test("reports no violation if only f validators are Byzantine, each running as two nodes with one key", () => {
    for (const k of [0, 7, 100, 1_000]) expect(run(k, twinsOf(k)).violation).toBeNull();
  });
});

test("a range of seeds gives the same block and event totals whether it runs whole or in two parts", async () => {
  const part = { kind: "twins", from: 0, count: 6, seats: null } as const;
  const whole = await runPart(part);
  const [first, rest] = [await runPart({ ...part, count: 2 }), await runPart({ ...part, from: 2, count: 4 })];
  expect(whole.runs).toBe(6);
  expect(whole.failures).toEqual([]);
  expect(first.blocks + rest.blocks).toBe(whole.blocks);
  expect(first.events + rest.events).toBe(whole.events);
  expect(emptyTally().runs).toBe(0);
});

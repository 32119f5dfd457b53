/** P41: an amendment on its way into the log, while operators may change their minds. The oracle judges every step (S31). */
import { expect, test } from "vitest";
import { restartNode } from "@/extras/simulator/faults/failures";
import { dispatch } from "@/extras/simulator/hosts/host";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { happen } from "@/extras/simulator/world/events";
import { take } from "@/extras/simulator/world/heap";
import { present } from "@/lib/base/assert";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { type Motion, motionIdOf } from "@/lib/protocol/chain/standing";

const params = unboundedParams(PRESETS.live);
const [MISTAKE, CORRECTION] = [900, 9_000];
const END_MS = 30_000;

const setting = (value: number, name = "maxBlockTxs"): Motion => ({
  type: "amend",
  amendment: { values: [{ name, value }], keys: [] },
});

function startTable() {
  const world = createWorld(1, { ...calmConfig(4, params), chaosMs: END_MS }, { judging: true });
  const nodes = () => world.hosts.flatMap(({ node }) => node ?? []);
  function runUntil(isDone: () => boolean): void {
    while (!isDone() && world.nowMs < END_MS) {
      const { atMs, event } = present(take(world.heap), "an event");
      world.nowMs = atMs;
      happen(world, event);
    }
    expect(isDone()).toBe(true);
  }
  function ask(request: Motion, hosts = world.hosts): void {
    for (const host of hosts) dispatch(world, host, { type: "operatorRequest", request });
  }
  /** Restarts every validator as soon as all requests are stored, which must be before any amendment is final. */
  function restart(): void {
    runUntil(() => nodes().every(({ seating }) => seating.requests.writes === 0));
    for (const host of world.hosts) restartNode(world, host);
    runUntil(() => nodes().length === world.hosts.length);
    expect(nodes().map(({ table }) => table.from)).toEqual([1, 1, 1, 1]);
  }
  runUntil(() => world.oracle.chain.size >= 2);
  return {
    world,
    runUntil,
    ask,
    restart,
    proposed: () => runUntil(() => nodes().some(({ blocks }) => [...blocks.changes.values()].includes("valid"))),
    reach: (value: number) => runUntil(() => nodes().every(({ table }) => table.params.maxBlockTxs === value)),
    held: () => nodes().flatMap(({ seating }) => [...seating.requests.motions.values()].map(({ motion }) => motion)),
  };
}

test.each([
  ["another value", [CORRECTION], false],
  ["the original value", [params.maxBlockTxs], false],
  ["one value and then another", [5_000, CORRECTION], false],
  ["another value after retracting their request", [CORRECTION], true],
])(
  "P41: if operators correct an already proposed amendment to %s, the correction takes effect",
  (_, values, withdraws) => {
    const { world, ask, proposed, reach, held } = startTable();
    ask(setting(MISTAKE));
    proposed();
    if (withdraws)
      for (const host of world.hosts) dispatch(world, host, { type: "retract", id: motionIdOf(setting(MISTAKE)) });
    for (const value of values) ask(setting(value));
    reach(MISTAKE);
    reach(present(values.at(-1), "a value"));
    expect(held()).toEqual([]);
  },
);

test.each([
  [CORRECTION, "before"],
  [CORRECTION, "after"],
  [params.maxBlockTxs, "before"],
  [params.maxBlockTxs, "after"],
])(
  "P41: correcting a proposed amendment to maxBlockTxs = %i takes effect if all validators restart %s the correction",
  (value, when) => {
    const { world, ask, proposed, restart, reach, held } = startTable();
    ask(setting(MISTAKE));
    proposed();
    // Otherwise the restarted validators would sign the amendment again.
    for (const host of world.hosts) dispatch(world, host, { type: "retract", id: motionIdOf(setting(MISTAKE)) });
    if (when === "before") restart();
    ask(setting(value));
    if (when === "after") restart();
    reach(MISTAKE);
    reach(value);
    expect(held()).toEqual([]);
  },
);

test("P41: a later amendment cancels an operator's pending request for the same parameter, but not for another parameter", () => {
  const { world, ask, proposed, reach, held } = startTable();
  const unrelated = setting(50_000, "maxDriftMs");
  ask(setting(MISTAKE));
  proposed();
  for (const motion of [setting(CORRECTION), unrelated]) ask(motion, world.hosts.slice(0, 1));
  reach(MISTAKE);
  expect(held()).toEqual([setting(CORRECTION), unrelated]);
  ask(setting(5_000), world.hosts.slice(1));
  reach(5_000);
  expect(held()).toEqual([unrelated]);
});

test("P41: an operator's corrected amendment request is dropped if a quorum later adopts the operator's original value", () => {
  const { world, ask, reach, held } = startTable();
  for (const value of [MISTAKE, CORRECTION]) ask(setting(value), world.hosts.slice(0, 1));
  ask(setting(MISTAKE), world.hosts.slice(1));
  reach(MISTAKE);
  expect(held()).toEqual([]);
});

// In virtual time, because the next validator rightly submits a copy if a write takes longer than a height.
test("P41: an amendment that all validators have approved enters the transaction log only once", () => {
  const { world, ask, reach, runUntil } = startTable();
  ask(setting(CORRECTION));
  reach(CORRECTION);
  const later = world.oracle.chain.size + 4;
  runUntil(() => world.oracle.chain.size >= later);
  expect(world.hosts.map(({ node }) => node?.core.tip.logSize)).toEqual([1, 1, 1, 1]);
});

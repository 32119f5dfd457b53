/** A copy of a world is independent of its original, although both share the records on disks. */
import { expect, test } from "vitest";
import { PRESETS } from "@/lib/protocol/chain/params";
import { createWorld } from "./build";
import { calmConfig } from "./config";
import { copyWorld } from "./copy";
import { digestOf } from "./digest";
import { happen } from "./events";
import { take } from "./heap";
import type { World } from "./world";

const EVENTS = 3_000;

function run(world: World, events: number): World {
  for (let i = 0; i < events; i++) {
    const next = take(world.heap);
    if (next === undefined) break;
    world.nowMs = next.atMs;
    world.events++;
    happen(world, next.event);
  }
  return world;
}

const begun = (): World => run(createWorld(7, calmConfig(4, PRESETS.fast), { recorded: true, judging: false }), EVENTS);

test("copyWorld gives the same simulation state as structuredClone", () => {
  const world = begun();
  expect(world.hosts[0]?.disk.blocks.length).toBeGreaterThan(3);
  expect(copyWorld(world)).toEqual(structuredClone(world));
});

test("running a simulation does not change its copy, and the copy then runs identically", () => {
  const world = begun();
  const before = structuredClone(world);
  const copy = copyWorld(world);
  run(world, EVENTS);
  expect(copy).toEqual(before);
  run(copy, EVENTS);
  expect(copy).toEqual(world);
  expect(digestOf(copy)).toBe(digestOf(world));
});

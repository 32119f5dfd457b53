/** P44, L20: a quorum does not leave a correct validator behind. */
import { expect, test } from "vitest";
import { stop } from "@/extras/simulator/faults/failures";
import { farStragglerOf, stragglerOf } from "@/extras/simulator/faults/stragglerSwarm";
import { present } from "@/lib/base/assert";
import { advance, run } from "./run";
import { probeStraggler } from "./stragglerProbe";

const DRAWN = Array.from({ length: 50 }, (_, seed) => stragglerOf(seed));

test.each([
  ["distant", 0],
  ["slow", 5],
])(
  "a %s validator leads rounds again after a stall, and the table then survives another validator's crash",
  (kind, cpuMs) => {
    const config = present(
      DRAWN.find(({ straggler }) => straggler?.cpuMs === cpuMs),
      kind,
    );
    const straggler = present(config.straggler, kind);
    const { violation } = run(config.variant, config, {}, (world) => {
      for (const untilMs of probeStraggler(world, straggler)) advance(world, untilMs, () => false);
      stop(world, present(world.hosts.at(straggler.host - 1), "another validator"));
      const height = world.oracle.chain.size;
      expect(advance(world, world.nowMs + 5_000, () => world.oracle.chain.size > height + 2)).toBe(true);
    });
    expect(violation).toBeNull();
  },
);

test("a validator whose round trip takes most of a deadline leads rounds again at a busy table after a stall", () => {
  const config = present(
    Array.from({ length: 200 }, (_, seed) => farStragglerOf(seed)).find(
      ({ seats, network, load }) => seats === 4 && network.delay.meanMs > 350 && load.transactions >= 3_000,
    ),
    "a busy run with a long link",
  );
  expect(run(config.variant, config).violation).toBeNull();
});

/** Stalls one correct validator, lets it recover, and then has the oracle check every seat's lag and share (L20). */

import { pauseFor } from "@/extras/simulator/faults/failures";
import { judgeLags, judgeShares } from "@/extras/simulator/oracle/turns";
import type { SimConfig } from "@/extras/simulator/world/config";
import type { World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";

/** In multiples of `roundMs`. A slow validator must first read its backlog. */
const RECOVERY_ROUNDS = { distant: 5, slow: 25 };
/** On a long link, the syncs and the Status messages between them take longer than those rounds. */
const RECOVERY_DELAYS = 50;

/** Yields the times until which the world must advance. */
export function* probeStraggler(world: World, straggler: NonNullable<SimConfig["straggler"]>): Generator<number> {
  const { stallMs, cpuMs } = straggler;
  const { roundMs } = world.config.params;
  const host = present(world.hosts[straggler.host], "the straggler");
  yield roundMs;
  host.cpuMs = cpuMs;
  pauseFor(world, host, stallMs);
  const roundsMs = RECOVERY_ROUNDS[cpuMs > 0 ? "slow" : "distant"] * roundMs;
  yield world.nowMs + stallMs + Math.max(roundsMs, RECOVERY_DELAYS * world.config.network.delay.meanMs);
  const from = world.oracle.chain.size;
  while (world.nowMs + roundMs <= world.config.chaosMs) {
    yield world.nowMs + roundMs;
    judgeLags(world);
  }
  judgeShares(world, from);
}

/** The last phase of a run about old blocks: the healed network runs until no correct host lacks a block (L7). */
import { readAsClient } from "@/extras/simulator/hosts/history";
import { lacksOf } from "@/extras/simulator/oracle/history";
import { fail } from "@/extras/simulator/oracle/state";
import type { World } from "@/extras/simulator/world/world";

const POLL_MS = 2_500;
/** Several of backfill's retries of 30 seconds, each with a timeout for a silent peer and a rest of equal length. */
const BOUND_MS = 240_000;

/** Yields the times to which run.ts advances the world. In between, clients read what is only fetched on demand. */
export function* probeHistory(world: World): Generator<number> {
  const limitMs = world.nowMs + BOUND_MS;
  for (let lacks = lacksOf(world); lacks[0] !== undefined; lacks = lacksOf(world)) {
    const { host, height, what } = lacks[0];
    if (world.nowMs > limitMs)
      fail(
        "L7",
        `block ${height} is still ${what} at host ${host.index} after ${BOUND_MS} ms, although a correct peer has it`,
      );
    for (const lack of lacks) if (lack.needsRead) readAsClient(world, lack.host, lack.height);
    yield world.nowMs + POLL_MS;
  }
}

/**
 * L20: at a table whose validators are all correct and can meet a deadline, each one stays near the tip and gets its turns,
 * at any distance and load.
 * These checks read only the chain and the disks, so they also find a flaw in P44 itself, which silence.ts would share.
 */
import type { World } from "@/extras/simulator/world/world";
import type { Height } from "@/lib/protocol/chain/ids";
import { drawOf } from "./ownCodec";
import { fail } from "./state";

const LAG_MAX = 32;
const SHARE_MIN = 0.75;

export function judgeLags({ hosts, oracle }: World): void {
  for (const { index, disk } of hosts) {
    const lag = oracle.chain.size - disk.blocks.length;
    if (lag > LAG_MAX) fail("L20", `host ${index} is ${lag} blocks behind`);
  }
}

/** A seat's share is measured against its draws in round 0 of the heights above `from`, so luck plays no part. */
export function judgeShares(world: World, from: Height): void {
  const blocks = [...world.oracle.chain].filter(([height]) => height > from);
  for (let seat = 0; seat < world.config.seats; seat++) {
    const turns = blocks.filter(([height]) => drawOf(world, height, 0)?.proposer === seat);
    const proposed = turns.filter(([, { proposer }]) => proposer === seat).length;
    if (proposed < Math.floor(SHARE_MIN * turns.length))
      fail("L20", `seat ${seat} was drawn for ${turns.length} blocks, and has proposed ${proposed} of them`);
  }
}

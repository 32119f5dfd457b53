/** S10: nothing that a validator holds exceeds its bound, whatever peers send (P23). */

import type { Host, World } from "@/extras/simulator/world/world";
import { fail } from "./state";

const ROUNDS_AHEAD = 16;
const AHEAD_PER_NEIGHBOUR = 64;
const WANTS_PER_ANNOUNCER = 4_096;
const RANGES = 6;
const FETCHES = 1_024;
const REPAIRS = 16;
const RECENT = 256;
const KEPT_ACCUSATIONS = 16;

export function judgeBounds(world: World, host: Host): void {
  const { node } = host;
  if (node === null) return;
  const { core } = node;
  const { current } = core;
  const { n } = node.table;
  const check = (what: string, size: number, max: number): void => {
    if (size > max) fail("S10", `host ${host.index} holds ${size} ${what}, at most ${max} are allowed`);
  };
  check("far votes", current.far.size, 3 * n);
  // While a decision is being stored, valid certificates of later rounds may still arrive.
  if (current.decision === null)
    for (const round of current.rounds.keys())
      if (round > current.round + ROUNDS_AHEAD) check("as its highest round", round, current.round + ROUNDS_AHEAD);
  // Each round can add the blocks of one proposal and two certificates. A restart adds the blocks read from disk.
  check("blocks of a height", current.blocks.size, 3 * (current.rounds.size + 1));
  check("own messages of a height", current.own.length, 3 * (current.round + 1));
  for (const { heights } of node.accused.values()) check("accusations of one key", heights.size, KEPT_ACCUSATIONS);
  check("neighbours of the core", core.peers.size, world.hosts.length);
  check("blocks being assembled", node.assembly.blocks.size, current.blocks.size + 1);
  check(
    "wanted transactions",
    node.txWants.wants.size,
    (world.hosts.length + 1) * WANTS_PER_ANNOUNCER + world.table.params.maxBlockTxs,
  );
  check("ranges", node.sync.ranges.size + node.sync.requests.size, RANGES + world.hosts.length);
  check("queued fetches", node.history.queue.length, FETCHES + REPAIRS);
  check("peer costs", node.history.costs.size, node.peers.size);
  check("recent ids", node.recentIds.size, RECENT);
  for (const { ahead } of node.peers.values()) check("messages of the next height", ahead.length, AHEAD_PER_NEIGHBOUR);
}

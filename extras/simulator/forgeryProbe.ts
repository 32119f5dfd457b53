/**
 * The last phase of a run with a forged chain (P34). A host joins from a checkpoint, and meets the forger before any correct
 * host. The usual invariants require that the host never reports or stores a forged block. L11 requires that it catches up.
 */

import { crashAndReturn } from "@/extras/simulator/faults/failures";
import { forgeableSets, forgedDisk, realDisk } from "@/extras/simulator/faults/forgedChain";
import { offerNextBlock } from "@/extras/simulator/faults/forger";
import { readAsClient } from "@/extras/simulator/hosts/history";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import { fail } from "@/extras/simulator/oracle/state";
import { put } from "@/extras/simulator/world/heap";
import { chance, integer, pick } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { isCorrect, mark, type World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";

const STEP_MS = 250;
/** The forger can prolong one trial of an anchor by 160 seconds, and can waste its own turns. */
const BOUND_MS = 300_000;
/** After the host has caught up, the forger's late responses still arrive, and clients read the skipped blocks. */
const AFTERMATH_MS = 6_000;

/** Yields the times to which run.ts advances the world. */
export function* probeForgery(world: World): Generator<number> {
  const { oracle, hosts } = world;
  const sets = forgeableSets(world);
  if (sets.length === 0) return;
  const random = streamOf(world, "forgery");
  const joiner = present(
    hosts.find(({ joinsForProbe }) => joinsForProbe),
    "the joining host",
  );
  const forger = present(hosts.at(-1), "the forger");
  const set = pick(random, sets);
  const from = integer(random, set.from, present(oracle.sets[oracle.sets.indexOf(set) + 1], "a later set").from - 1);
  const [changed, goal] = [latestSet(oracle).from - 1, oracle.chain.size];
  const isFalseChange = world.config.forgery?.tactic === "false change";
  // Only the headers between the change and the checkpoint expose a false change, so a correct host must have them.
  const hasHeaders = hosts.some((host) => host.node !== null && isCorrect(host) && host.disk.kept.height <= changed);
  if (isFalseChange && !hasHeaders) return;
  // The page's links of genesis version 3 name the newest change. Other links name any later block.
  const isOrdinary = isFalseChange || (world.config.window === undefined && chance(random, 0.5));
  const height = isOrdinary ? integer(random, changed, goal) : changed;
  joiner.checkpoint = { height, blockId: present(oracle.chain.get(height), "the checkpoint").blockId };
  joiner.disk = realDisk(world, chance(random, 0.3) ? integer(random, 0, from - 1) : 0);
  forger.disk = isFalseChange ? realDisk(world, goal) : forgedDisk(world, random, from);
  for (const host of [forger, joiner]) {
    host.gone = false;
    put(world.heap, world.nowMs, { type: "arrive", host: host.index });
  }
  const startMs = world.nowMs;
  for (let endMs = Number.POSITIVE_INFINITY; world.nowMs < endMs; ) {
    yield world.nowMs + STEP_MS;
    const tip = joiner.node?.core.tip.height ?? 0;
    if (tip >= goal) endMs = Math.min(endMs, world.nowMs + AFTERMATH_MS);
    else if (world.nowMs - startMs > BOUND_MS)
      fail(
        "L11",
        `host ${joiner.index} with a checkpoint at ${height} is at height ${tip} of ${goal} after ${BOUND_MS} ms`,
      );
    offerNextBlock(world, forger, joiner);
    if (tip > 0) readAsClient(world, joiner, integer(random, Math.min(from, tip), Math.min(tip, changed)));
    if (joiner.node !== null && world.nowMs - startMs < 15_000 && chance(random, 0.02)) crashAndReturn(world, joiner);
  }
  mark(world, "a host passed its checkpoint beside a forged chain");
  if (joiner.disk.kept.height > 1) mark(world, "a host with a checkpoint joined by an anchor beside a forged chain");
}

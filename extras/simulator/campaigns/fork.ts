/**
 * A planned fork, with more faulty seats than the protocol tolerates. 2q − n seats have a twin, so each half of the
 * honest validators forms a quorum with one twin of each pair. The run must fork, and the oracle must report the fork.
 * When the halves are connected, the honest validators must detect the fork and name the faulty seats (P24).
 */

import { stop } from "@/extras/simulator/faults/failures";
import { Violation } from "@/extras/simulator/oracle/state";
import { advance } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import { put } from "@/extras/simulator/world/heap";
import type { World } from "@/extras/simulator/world/world";
import { AssertionError } from "@/lib/base/assert";
import type { Seat } from "@/lib/protocol/chain/ids";
import { forkOf } from "./twins";

export interface ForkResult {
  readonly seats: number;
  /** Two honest hosts have different blocks of one height on their disks. */
  readonly forked: boolean;
  /** The oracle reported a violation of S1 in the same run. */
  readonly seen: boolean;
  readonly honest: number;
  /** Honest hosts that halted with two certificates whose common signers are the liars, and stay halted after a restart. */
  readonly halted: number;
}

/** The rounds that the two halves get to decide separately, and the rounds that they then run connected. */
const ROUNDS_APART = 400;
const ROUNDS_TOGETHER = 40;
/** The rounds after the restart of the halted validators. */
const ROUNDS_RESTARTED = 4;

export function runFork(seats: number, k: number): ForkResult {
  const config = forkOf(seats, k);
  const { roundMs } = config.params;
  const world = createWorld(k, config, { judging: false });
  advance(world, ROUNDS_APART * roundMs, () => hasForked(world));
  const forked = hasForked(world);
  put(world.heap, world.nowMs, { type: "heal" });
  const endMs = world.nowMs + ROUNDS_TOGETHER * roundMs;
  while (world.nowMs < endMs) meet(world, endMs);
  const liars = config.weak.map(({ seat }) => seat);
  const honest = world.hosts.filter(({ liar }) => !liar);
  for (const host of honest.filter(({ disk }) => disk.fork !== undefined)) {
    host.present = true;
    put(world.heap, world.nowMs, { type: "restart", host: host.index });
  }
  const restartedMs = world.nowMs + ROUNDS_RESTARTED * roundMs;
  while (world.nowMs < restartedMs) meet(world, restartedMs);
  const halted = honest.filter(({ index, node }) => node === null && named(world, index, liars)).length;
  return { seats, forked, seen: isSeen(seats, k), honest: honest.length, halted };
}

/** Whether all honest hosts have decided some height at which their blocks differ. */
function hasForked({ hosts }: World): boolean {
  const chains = hosts.filter(({ liar }) => !liar).map(({ disk }) => disk.blocks);
  const heights = Math.min(...chains.map((blocks) => blocks.length));
  return Array.from({ length: heights }, (_, at) => new Set(chains.map((blocks) => blocks[at]?.blockId)).size).some(
    (different) => different > 1,
  );
}

/**
 * Advances the connected halves. With this many faulty seats an honest validator may fail an assertion; that validator
 * is then stopped.
 */
function meet(world: World, endMs: number): void {
  try {
    advance(world, endMs, () => false);
  } catch (cause) {
    const host = world.acting === null ? undefined : world.hosts[world.acting];
    if (!(cause instanceof AssertionError) || host === undefined) throw cause;
    stop(world, host);
  }
}

const named = ({ oracle }: World, host: number, liars: readonly Seat[]): boolean =>
  oracle.halts.some(
    (halt) =>
      halt.host === host && halt.liars.length >= liars.length && halt.liars.every((seat) => liars.includes(seat)),
  );

/** Repeats the run with the oracle judging. */
function isSeen(seats: number, k: number): boolean {
  const config = forkOf(seats, k);
  try {
    const world = createWorld(k, config);
    advance(world, ROUNDS_APART * config.params.roundMs, () => hasForked(world));
  } catch (cause) {
    return cause instanceof Violation && (cause.invariant === "S1" || cause.invariant === "S6");
  }
  return false;
}

/** Plays a situation with several seeds, and pools the samples of all runs. */
import { nearestRank } from "@/lib/base/statistics";
import type { Situation } from "./situations";
import { createTable, type FinalBlock } from "./table";

export interface Figures {
  /** The latency of a transaction, or its remaining latency if it was submitted before the situation began. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The longest wait for a block. */
  readonly waitMs: number;
  /** The longest duration of the script. It varies only if the script waits for blocks. */
  readonly playMs: number;
  /** Failed rounds in a hundred blocks, skipped ones included. */
  readonly failed: number;
  /** The percentage of the blocks that each seat has proposed. */
  readonly shares: readonly number[];
  readonly blocks: number;
}

/** Enough time for the links to open. */
const WARM_MS = 1_000;
/** A transaction that is not final this long after the script has ended counts with the time that it has waited. */
const DRAIN_MS = 300_000;

export function measure(situation: Situation, seeds: readonly number[]): Figures {
  const runs = seeds.map((seed) => play(situation, seed));
  const [latenciesMs, blocks] = [runs.flatMap((run) => run.latenciesMs), runs.flatMap((run) => run.blocks)];
  const percent = (count: number): number => Math.round((100 * count) / Math.max(1, blocks.length));
  return {
    p50Ms: nearestRank(latenciesMs, 50) ?? 0,
    p99Ms: nearestRank(latenciesMs, 99) ?? 0,
    waitMs: Math.max(...runs.map(({ waitMs }) => waitMs)),
    playMs: Math.max(...runs.map(({ playMs }) => playMs)),
    failed: percent(blocks.reduce((sum, { round }) => sum + round, 0)),
    shares: Array.from({ length: situation.setup.seats ?? 4 }, (_, seat) =>
      percent(blocks.filter(({ proposer }) => proposer === seat).length),
    ),
    blocks: blocks.length,
  };
}

function play(situation: Situation, seed: number) {
  const table = createTable(situation.setup, seed);
  const { world, pending, latenciesMs } = table;
  table.pass(WARM_MS);
  situation.prepare?.(table);
  const [startMs, before] = [world.nowMs, table.blocks.length];
  latenciesMs.length = 0;
  for (const [id, { host }] of pending) pending.set(id, { host, atMs: startMs });
  situation.play(table);
  const playMs = world.nowMs - startMs;
  for (const endMs = world.nowMs + DRAIN_MS; pending.size > 0 && world.nowMs < endMs; ) table.pass(10);
  for (const { atMs } of pending.values()) latenciesMs.push(world.nowMs - atMs);
  const blocks = table.blocks.slice(before);
  return { latenciesMs, blocks, playMs, waitMs: longestWaitMs(blocks, startMs, world.nowMs) };
}

function longestWaitMs(blocks: readonly FinalBlock[], startMs: number, endMs: number): number {
  const times = [...blocks.map(({ atMs }) => atMs), endMs];
  return Math.max(...times.map((atMs, at) => atMs - (times[at - 1] ?? startMs)));
}

/**
 * One run: builds a network from a seed, injects faults for a while, heals the network, and then requires progress
 * within a bound. Returns statistics and the violated invariant, if any. Runs in Node and in browsers.
 */

import type { FaultName } from "@/extras/simulator/faults/faultNames";
import { swarmOf } from "@/extras/simulator/faults/seatingSwarm";
import { follows } from "@/extras/simulator/oracle/access";
import type { Mark } from "@/extras/simulator/oracle/marks";
import { observe } from "@/extras/simulator/oracle/oracle";
import { faultyMax } from "@/extras/simulator/oracle/ownCodec";
import { correctBlocksAbove, type Demand } from "@/extras/simulator/oracle/progress";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import { fail, Violation } from "@/extras/simulator/oracle/state";
import type { TraceLine } from "@/extras/simulator/traces/traceLines";
import { createWorld, type RunOptions } from "@/extras/simulator/world/build";
import type { SimConfig } from "@/extras/simulator/world/config";
import { digestOf } from "@/extras/simulator/world/digest";
import { happen } from "@/extras/simulator/world/events";
import { peekMs, put, take } from "@/extras/simulator/world/heap";
import { count, type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import { AssertionError } from "@/lib/base/assert";
import { probeAmendments } from "./amendmentProbe";
import { probeEnvelopes } from "./envelopeProbe";
import { probeForgery } from "./forgeryProbe";
import { probeHistory } from "./historyProbe";
import { probeLostBranch } from "./lostBranchProbe";
import { probe } from "./probe";
import { probeStraggler } from "./stragglerProbe";

/** The invariant or assertion that failed in a run. */
export interface Broken {
  readonly invariant: string;
  readonly detail: string;
  /** The stack of a failed assertion; null for an invariant. It differs between machines. */
  readonly stack: string | null;
}

export interface RunResult {
  readonly seed: number;
  readonly violation: Broken | null;
  readonly virtualMs: number;
  readonly events: number;
  readonly blocks: number;
  /** The number of rounds that the first decision after healing took; null if there was no decision. */
  readonly roundsToDecide: number | null;
  readonly counts: Readonly<Record<string, number>>;
  readonly faults: Readonly<Partial<Record<FaultName, number>>>;
  readonly marks: Readonly<Partial<Record<Mark, number>>>;
  /** Identical runs have the same digest on every machine (S12). */
  readonly digest: string;
  readonly trace: readonly TraceLine[];
}

/**
 * A healed network must finish within this many rounds of the maximum length. L1 needs only one round with a correct
 * committer and proposer.
 */
const HEALED_ROUNDS = 60;
/** A run with more events counts as an endless loop. */
const EVENTS_MAX = 3_000_000;
/** Longer than two reads and a write on the slowest disk. */
export const PRUNING_MS = 250;

export function run(seed: number, config: SimConfig = swarmOf(seed), options: RunOptions = {}, plot = play): RunResult {
  let world: World | null = null;
  let violation: Broken | null = null;
  try {
    world = createWorld(seed, config, options);
    plot(world);
  } catch (cause) {
    violation = violationOf(cause);
  }
  return resultOf(seed, world, violation);
}

/** Converts a violated invariant or a failed assertion into a result. Rethrows any other error. */
function violationOf(cause: unknown): Broken {
  if (cause instanceof Violation) return { invariant: cause.invariant, detail: cause.message, stack: null };
  if (cause instanceof AssertionError || cause instanceof TypeError || cause instanceof RangeError)
    return { invariant: "assertion", detail: cause.message, stack: cause.stack ?? null };
  throw cause;
}

function resultOf(seed: number, world: World | null, violation: Broken | null): RunResult {
  const lines = world?.recording?.lines ?? [];
  if (violation !== null) lines.push(lineOf(violation, world?.nowMs ?? 0));
  return {
    seed,
    violation,
    virtualMs: world?.nowMs ?? 0,
    events: world?.events ?? 0,
    blocks: world?.oracle.chain.size ?? 0,
    roundsToDecide: world?.oracle.roundsToDecide ?? null,
    counts: Object.fromEntries(world?.counts ?? []),
    faults: Object.fromEntries(world?.faults ?? []),
    marks: Object.fromEntries(world?.marks ?? []),
    digest: world === null ? "" : digestOf(world),
    trace: lines,
  };
}

/** Omits the stack, because it differs between machines and a replay compares traces line by line. */
const lineOf = ({ invariant, detail }: Broken, atMs: number): TraceLine => ({
  type: "violation",
  atMs,
  invariant,
  detail,
});

/**
 * Injects faults and heals the network. Then requires that accepted transactions become final and that correct hosts
 * advance by two heights. If the run has a probe, the probe follows.
 */
export function play(world: World): void {
  const { config } = world;
  if (config.straggler !== undefined)
    for (const untilMs of probeStraggler(world, config.straggler)) advance(world, untilMs, () => false);
  // A scripted network is done when all hosts have left the scripted heights.
  const { script } = config;
  advance(world, config.chaosMs, () => script !== null && isDone(world, script.heights));
  put(world.heap, world.nowMs, { type: "heal" });
  advance(world, world.nowMs, () => false);
  // With more than f faulty seats only safety is required, not progress.
  if (config.weak.filter(({ seat }) => seat < config.seats).length > faultyMax(config.seats))
    return void advance(world, world.nowMs + 8 * config.params.roundMs, () => false);
  const height = Math.max(0, ...world.oracle.chain.keys());
  world.oracle.healedAt = { atMs: world.nowMs, height, round: highestRound(world, height + 1) };
  const limitMs = world.nowMs + HEALED_ROUNDS * 16 * config.params.roundMs;
  if (!advance(world, limitMs, () => isDone(world, height + (config.script === null ? 2 : 1))))
    fail(world.operators.losses > 0 ? "L16" : isFirstOfSet(world) ? "L3" : "L1", unfinished(world, height, limitMs));
  world.oracle.isOver = true;
  if (config.history !== undefined) for (const untilMs of probeHistory(world)) advance(world, untilMs, () => false);
  // Delivers the messages that are still in flight.
  advance(world, world.nowMs + 4 * config.network.healedDelayMs, () => false);
  observe.end(world);
  markEnd(world);
  if (config.probe !== undefined) {
    for (const demand of probe(world)) enforce(world, demand);
    // L6 is met by the last write of backfill. After an anchor as old as a certified state, S19 needs the pruning that follows.
    if (world.executors !== undefined) advance(world, world.nowMs + PRUNING_MS, () => false);
    observe.end(world);
  }
  if (config.forgery !== undefined) {
    for (const untilMs of probeForgery(world)) advance(world, untilMs, () => false);
    observe.end(world);
  }
  if (config.amendments !== undefined && !config.amendments.loss?.branch)
    for (const demand of probeAmendments(world)) enforce(world, demand);
  for (const demand of probeLostBranch(world)) enforce(world, demand);
  if (config.envelopes !== undefined) for (const demand of probeEnvelopes(world)) enforce(world, demand);
}

/** Advances the world until the demand is met, and fails if its bound is exceeded first. */
export function enforce(world: World, { invariant, ms, blocks, isMet, describe }: Demand): void {
  const startMs = world.nowMs;
  if (advance(world, startMs + ms, isMet)) return;
  const height = world.oracle.chain.size;
  const limitMs = world.nowMs + HEALED_ROUNDS * 16 * world.config.params.roundMs;
  advance(world, limitMs, () => isMet() || correctBlocksAbove(world, height) > blocks);
  if (isMet()) return;
  const waited = `${world.nowMs - startMs} ms and ${correctBlocksAbove(world, height)} blocks (bound: ${ms} ms, then ${blocks} blocks)`;
  fail(invariant, `after ${waited}, ${describe()}`);
}

const highestRound = ({ hosts }: World, height: number): number =>
  Math.max(0, ...hosts.map(({ node }) => (node?.core.current.height === height ? node.core.current.round : 0)));

/** Whether the last final block changed the validator set, so that the new set has not decided a block yet. */
const isFirstOfSet = ({ oracle }: World): boolean =>
  oracle.sets.length > 1 && latestSet(oracle).from === oracle.chain.size + 1;

/** Whether all present readers except liars have reached the height, and no accepted transaction is pending. */
function isDone(world: World, height: number): boolean {
  if (world.oracle.waiting > 0) return false;
  return world.hosts.every(
    (host) => host.liar || !host.present || !follows(world, host) || (host.node?.core.tip.height ?? 0) >= height,
  );
}

function unfinished({ hosts, oracle }: World, height: number, limitMs: number): string {
  const open = [...[...oracle.accepted].filter(([id]) => !oracle.final.has(id)), ...oracle.log.renewed];
  const at = (host: Host): string => {
    const core = host.node?.core;
    return `${host.index}: ${core?.tip.height}/${core?.current.round} ${core?.mode.type}${isCorrect(host) ? "" : " (weak)"}`;
  };
  return `no end past height ${height} by ${limitMs} ms, ${open.length} accepted transactions not final (${open[0]}): ${hosts.map(at).join(", ")}`;
}

function markEnd(world: World): void {
  for (const host of world.hosts) {
    if (host.role === "observer" && host.present) mark(world, "an observer followed to the end");
    if (world.faults.has("late joiner") && host.index === 0) mark(world, "a latecomer caught up");
  }
  count(world, "messages", 0);
}

/** Processes events until `untilMs` or until `done` returns true. Returns the last result of `done`. */
export function advance(world: World, untilMs: number, done: () => boolean): boolean {
  while (peekMs(world.heap) <= untilMs) {
    const next = take(world.heap);
    if (next === undefined) break;
    world.nowMs = next.atMs;
    if (++world.events > EVENTS_MAX) fail("S10", `${EVENTS_MAX} events without an end`);
    happen(world, next.event);
    world.afterEvent?.();
    if (world.events % 16 === 0 && done()) return true;
  }
  if (untilMs > world.nowMs) world.nowMs = untilMs;
  return done();
}

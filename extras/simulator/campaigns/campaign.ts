/**
 * Runs many seeds and adds up the results. The parts of a campaign and their tallies are plain data, so parts can run
 * on any number of CPUs, or in a browser.
 */

import { amendmentsOf } from "@/extras/simulator/faults/amendmentSwarm";
import { withBoundaries } from "@/extras/simulator/faults/boundaryLiar";
import { forgeriesOf } from "@/extras/simulator/faults/forgerySwarm";
import { revivalsOf } from "@/extras/simulator/faults/revivalSwarm";
import { changesOf, envelopesOf, historyOf, swarmOf, windowsOf } from "@/extras/simulator/faults/seatingSwarm";
import { type Broken, play, type RunResult, run } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import type { SimConfig } from "@/extras/simulator/world/config";
import { calmConfig } from "@/extras/simulator/world/config";
import { PRESETS } from "@/lib/protocol/chain/params";
import { type ForkResult, runFork } from "./fork";
import { runFounding } from "./founding";
import { twinsOf } from "./twins";

export interface Part {
  /**
   * Swarm seeds, validator set changes, runs about old blocks, runs of `--windows`, runs with envelopes or with a forged chain, runs
   * about signed states, the bridge, amendments or lost branches, Twins scenarios, crashes at an effect, planned forks, or foundings of a table.
   */
  readonly kind:
    | "swarm"
    | "changes"
    | "history"
    | "window"
    | "envelope"
    | "forgery"
    | "state"
    | "bridge"
    | "amendment"
    | "revival"
    | "twins"
    | "effect"
    | "fork"
    | "founding";
  readonly from: number;
  readonly count: number;
  /** The number of seats of every table; null if the seed decides it. */
  readonly seats: number | null;
  /** The worker also checks what the pages say (tools/sim/pages). */
  readonly pages?: true;
}

type Runner = (seed: number, config: SimConfig) => RunResult;

export interface Tally {
  runs: number;
  virtualMs: number;
  events: number;
  blocks: number;
  /** The number of runs that were repeated, and how many of those gave a different digest (S12). */
  repeated: number;
  unequal: number;
  readonly counts: Record<string, number>;
  readonly faults: Record<string, number>;
  readonly marks: Record<string, number>;
  /** The number of runs, by the rounds that the first decision after healing took. */
  readonly roundsToDecide: Record<string, number>;
  readonly failures: Failure[];
  readonly forks: { planned: number; forked: number; seen: number; honest: number; halted: number };
}

export interface Failure extends Broken {
  readonly kind: Part["kind"];
  readonly seed: number;
  readonly seats: number | null;
}

/** Every seed that is a multiple of this number is run twice. */
const REPEAT_EVERY = 20;

export const emptyTally = (): Tally => ({
  runs: 0,
  virtualMs: 0,
  events: 0,
  blocks: 0,
  repeated: 0,
  unequal: 0,
  counts: {},
  faults: {},
  marks: {},
  roundsToDecide: {},
  failures: [],
  forks: { planned: 0, forked: 0, seen: 0, honest: 0, halted: 0 },
});

export async function runPart(part: Part, runner: Runner = run): Promise<Tally> {
  const tally = emptyTally();
  for (let seed = part.from; seed < part.from + part.count; seed++) {
    if (part.kind === "fork") addFork(tally, part, seed);
    else if (part.kind === "founding") await addFounding(tally, seed);
    else await addRun(tally, part, seed, runner);
  }
  return tally;
}

async function addFounding(tally: Tally, seed: number): Promise<void> {
  const violation = await runFounding(seed);
  addTo(tally.counts, { sealings: 1 });
  if (violation !== null) tally.failures.push({ kind: "founding", seed, seats: null, ...violation });
}

/** The run of one seed, by the kind of its part. */
async function runOf({ kind, seats }: Pick<Part, "kind" | "seats">, seed: number, runner: Runner): Promise<RunResult> {
  // Only these runs load the engine.
  if (kind === "state") return (await import("@/extras/simulator/ethereum/run")).runStates(seed, seats ?? undefined);
  if (kind === "bridge")
    return (await import("@/extras/simulator/ethereum/bridge/run")).runBridge(seed, seats ?? undefined);
  return kind === "effect" ? runCrashingAt(seed) : runner(seed, configFor(kind, seed, seats));
}

/** One seed in this many has boundary values. The number is prime, so that they meet every mix that a remainder selects. */
const BOUNDARIES = { every: 37, remainder: 20, seatsMax: 7 };

export function configFor(kind: Part["kind"], seed: number, seats: number | null): SimConfig {
  if (kind === "twins") return twinsOf(seed);
  const config = drawnConfig(kind, seed, seats);
  // The hosts of a lost branch count as liars, but must not lie.
  if (kind === "revival") return config;
  const isCheap = config.seats <= BOUNDARIES.seatsMax && config.tier !== "real" && config.straggler === undefined;
  return isCheap && seed % BOUNDARIES.every === BOUNDARIES.remainder ? withBoundaries(config) : config;
}

function drawnConfig(kind: Part["kind"], seed: number, seats: number | null): SimConfig {
  if (kind === "amendment") return amendmentsOf(seed, seats ?? undefined);
  if (kind === "revival") return revivalsOf(seed, seats ?? undefined);
  if (kind === "forgery") return forgeriesOf(seed, seats ?? undefined);
  if (kind === "window") return windowsOf(seed, seats ?? undefined);
  if (kind === "envelope") return envelopesOf(seed, seats ?? undefined);
  const draw = kind === "changes" ? changesOf : kind === "history" ? historyOf : swarmOf;
  return draw(seed, seats ?? undefined);
}

async function addRun(tally: Tally, part: Part, seed: number, runner: Runner): Promise<void> {
  const result = await runOf(part, seed, runner);
  const { violation } = result;
  tally.runs++;
  tally.virtualMs += result.virtualMs;
  tally.events += result.events;
  tally.blocks += result.blocks;
  addTo(tally.counts, result.counts);
  addTo(tally.faults, result.faults);
  addTo(tally.marks, result.marks);
  if (result.roundsToDecide !== null) addTo(tally.roundsToDecide, { [result.roundsToDecide]: 1 });
  if (violation !== null) tally.failures.push({ kind: part.kind, seed, seats: part.seats, ...violation });
  if (seed % REPEAT_EVERY !== 0) return;
  tally.repeated++;
  const again = await runOf(part, seed, runner);
  if (again.digest === result.digest) return;
  tally.unequal++;
  const detail = `S12: the same seed gave ${result.digest} and ${again.digest}`;
  tally.failures.push({ kind: part.kind, seed, seats: part.seats, invariant: "S12", detail, stack: null });
}

/** Sizes for which 2q − n is f + 1, used in turn. */
const FORKING_SIZES = [4, 7, 10, 13];

function addFork(tally: Tally, { seats }: Part, k: number): void {
  const size = FORKING_SIZES[k % FORKING_SIZES.length] as number;
  const result: ForkResult = runFork(seats ?? size, Math.floor(k / FORKING_SIZES.length));
  const { forks } = tally;
  forks.planned++;
  forks.forked += Number(result.forked);
  forks.seen += Number(result.seen);
  forks.honest += result.honest;
  forks.halted += result.halted;
  if (result.forked && result.seen) return;
  const detail = `a planned fork of ${result.seats} seats ${result.forked ? "was not seen" : "did not happen"}`;
  tally.failures.push({ kind: "fork", seed: k, seats, invariant: "S1", detail, stack: null });
}

export function addTally(sum: Tally, part: Tally): void {
  for (const figure of ["runs", "virtualMs", "events", "blocks", "repeated", "unequal"] as const)
    sum[figure] += part[figure];
  for (const figures of ["counts", "faults", "marks", "roundsToDecide", "forks"] as const)
    addTo(sum[figures], part[figures]);
  sum.failures.push(...part.failures);
}

function addTo(sum: Record<string, number>, part: Readonly<Record<string, number | undefined>>): void {
  for (const [name, figure] of Object.entries(part)) sum[name] = (sum[name] ?? 0) + (figure ?? 0);
}

// Repeats one run many times, and crashes a validator before a different effect each time. This covers every crash
// point, such as between a write and its completion, or between two messages of one response (P16, P17).

const VARIANT = 1;
const CRASHING = 0;
/** Long enough for every kind of effect, and for rounds after 0. */
const CHAOS_ROUNDS = 2;

function everyEffectConfig(): SimConfig {
  const calm = calmConfig(4, { ...PRESETS.fast, idleMs: 100 });
  return {
    ...calm,
    variant: VARIANT,
    chaosMs: CHAOS_ROUNDS * calm.params.roundMs,
    network: { ...calm.network, delay: { kind: "exponential", meanMs: 20 }, loss: 0.1 },
    node: { ...calm.node, downMs: 200 },
    load: { transactions: 6, sizeMax: 2_000 },
  };
}

/** The number of effects at which the validator can crash. */
export function effectsToCrashAt(): number {
  const world = createWorld(VARIANT, everyEffectConfig());
  play(world);
  return world.hosts[CRASHING]?.effects ?? 0;
}

const runCrashingAt = (effect: number): RunResult =>
  run(VARIANT, everyEffectConfig(), { crashAt: { host: CRASHING, effect } });

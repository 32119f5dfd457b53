/**
 * Minimises a failing run: simplifies its dials and leaves out faults (Zeller's delta debugging), as long as the same
 * invariant is still violated.
 */

import { type RunResult, run } from "@/extras/simulator/run";
import type { EnvelopeConfig, SeatingConfig, SimConfig } from "@/extras/simulator/world/config";

export interface Minimised {
  readonly config: SimConfig;
  /** The faults that the failure does not need. */
  readonly spared: ReadonlySet<string>;
  /** The faults without which the run does not fail. */
  readonly needed: readonly string[];
  readonly result: RunResult;
}

/** The search ends after this many runs, with the smallest failing run found so far. */
const RUNS_MAX = 300;

export function minimise(seed: number, config: SimConfig, invariant: string): Minimised {
  let runs = 0;
  const fails = (tried: SimConfig, spared: ReadonlySet<string>): boolean =>
    runs++ < RUNS_MAX && run(seed, tried, { spared }).violation?.invariant === invariant;
  const calmer = turnDown(config, (tried) => fails(tried, new Set()));
  const struck = faultsOf(run(seed, calmer, { recorded: true }));
  const needed = shrink(struck, (kept) => fails(calmer, complement(struck, kept)));
  const spared = complement(struck, needed);
  const result = run(seed, calmer, { spared, recorded: true });
  return { config: calmer, spared, needed, result };
}

const faultsOf = ({ trace }: RunResult): string[] => trace.flatMap((line) => (line.type === "fault" ? [line.id] : []));

const complement = (all: readonly string[], kept: readonly string[]): ReadonlySet<string> => {
  const keep = new Set(kept);
  return new Set(all.filter((id) => !keep.has(id)));
};

/** Applies every simplification that leaves the failure in place. */
function turnDown(config: SimConfig, fails: (tried: SimConfig) => boolean): SimConfig {
  let best = config;
  for (const simpler of SIMPLER) {
    const tried = simpler(best);
    if (JSON.stringify(tried) !== JSON.stringify(best) && fails(tried)) best = tried;
  }
  return best;
}

const without =
  <G extends "network" | "storage" | "node">(group: G, ...names: (keyof SimConfig[G])[]) =>
  (config: SimConfig): SimConfig => ({
    ...config,
    [group]: { ...config[group], ...Object.fromEntries(names.map((name) => [name, 0])) },
  });

/** Reduces what users do, if the run has validator set changes. */
const people =
  (less: Partial<SeatingConfig>) =>
  ({ seating, ...config }: SimConfig): SimConfig =>
    seating === undefined ? config : { ...config, seating: { ...seating, ...less } };

const envelopes =
  (less: Partial<EnvelopeConfig>) =>
  (config: SimConfig): SimConfig =>
    config.envelopes === undefined ? config : { ...config, envelopes: { ...config.envelopes, ...less } };

const faultyObservers =
  (from: number, to?: number) =>
  ({ probe, ...config }: SimConfig): SimConfig =>
    probe === undefined
      ? config
      : { ...config, probe: { ...probe, faultyObservers: probe.faultyObservers.slice(from, to) } };

const SIMPLER: readonly ((config: SimConfig) => SimConfig)[] = [
  (config) => ({ ...config, weak: [] }),
  (config) => ({ ...config, weak: config.weak.slice(0, 1) }),
  (config) => ({ ...config, weak: config.weak.slice(1) }),
  (config) => ({
    ...config,
    weak: config.weak.map((it) => (it.kind === "liar" ? { ...it, behaviours: it.behaviours.slice(0, 1) } : it)),
  }),
  (config) => ({
    ...config,
    weak: config.weak.map((it) => (it.kind === "liar" ? { ...it, behaviours: it.behaviours.slice(-1) } : it)),
  }),
  (config) => ({ ...config, load: { ...config.load, transactions: 0 } }),
  (config) => (config.load.crowds ? { ...config, load: { ...config.load, crowds: 0 } } : config),
  (config) => ({ ...config, load: { transactions: Math.min(3, config.load.transactions), sizeMax: 40 } }),
  (config) => ({ ...config, observers: 0 }),
  (config) => ({ ...config, tier: "symbolic" }),
  faultyObservers(0, 0),
  faultyObservers(0, 1),
  faultyObservers(1),
  envelopes({ flood: 0, isFloodProbed: false }),
  envelopes({ hasJunk: false }),
  envelopes({ malformed: 0 }),
  envelopes({ lies: 0 }),
  envelopes({ crashAtAnswer: 0 }),
  envelopes({ answerMs: 1 }),
  people({ absenceEveryMs: 0 }),
  people({ departEveryMs: 0, silent: 0 }),
  people({ newcomers: 1 }),
  without("storage", "failEveryMs"),
  without("storage", "fullEveryMs"),
  without("network", "partitionEveryMs"),
  without("network", "clogEveryMs"),
  without("network", "deathEveryMs"),
  without("network", "bandwidth"),
  without("network", "duplication"),
  without("network", "reordering"),
  without("network", "loss"),
  without("node", "crashEveryMs"),
  without("node", "allCrash"),
  without("node", "pauseEveryMs"),
  without("node", "late"),
  without("node", "cpuMs"),
  without("node", "offsetMs"),
  without("node", "driftPpm"),
  (config) => ({ ...config, network: { ...config.network, delay: { kind: "uniform", meanMs: 5 } } }),
  (config) => ({ ...config, storage: { ...config.storage, writeMs: [1, 1] } }),
  (config) => ({ ...config, chaosMs: Math.floor(config.chaosMs / 2) }),
  (config) => ({ ...config, chaosMs: Math.floor(config.chaosMs / 2) }),
];

/**
 * Zeller and Hildebrandt's ddmin: removes a half, a quarter, an eighth and so on of the faults while the run still
 * fails, until no single fault can be removed.
 */
function shrink(all: readonly string[], fails: (kept: readonly string[]) => boolean): readonly string[] {
  let kept = all;
  let pieces = 2;
  while (kept.length > 0) {
    const size = Math.ceil(kept.length / pieces);
    const less = Array.from({ length: pieces }, (_, i) => kept.filter((_id, at) => Math.floor(at / size) !== i));
    const smaller = less.find((rest) => rest.length < kept.length && fails(rest));
    if (smaller !== undefined) [kept, pieces] = [smaller, Math.max(2, pieces - 1)];
    else if (size > 1) pieces = Math.min(kept.length, 2 * pieces);
    else break;
  }
  return kept;
}

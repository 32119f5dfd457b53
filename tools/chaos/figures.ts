/** Computes the results of `npm run chaos -- hour`, and decides whether the run passed. */
import type { Blow } from "./plan";
import type { Verdict } from "./record";
import type { Tally } from "./table";

export interface Figures {
  readonly minutes: number;
  readonly seats: number;
  readonly seed: number;
  /** Kills of renderer processes and of whole browsers. */
  readonly killed: number;
  readonly frozen: number;
  readonly reloaded: number;
  readonly paused: number;
  /** Tabs that were closed and reopened. */
  readonly closed: number;
  /** The faults after which a tab did not recover in time. */
  readonly stuck: readonly string[];
  readonly blocks: number;
  /** The number of accepted transactions. */
  readonly submitted: number;
  /** The size of the log, with the validators' answers to sealed transactions. */
  readonly final: number;
  /** The accepted transactions that were sealed, and those of them that some tab did not open to their payload. */
  readonly sealed: number;
  readonly unopened: number;
  /** Accepted transactions that are missing from some tab's log. */
  readonly lost: number;
  /** Transaction IDs that appear more than once in some tab's log. */
  readonly doubled: number;
  readonly doubleVotes: number;
  /** Heights for which two tabs had different final blocks. */
  readonly forks: number;
  /** Accusations, blamed peers and halts. There must be none, because all validators are honest. */
  readonly scandals: readonly string[];
  readonly haltsWithQuorum: number;
  readonly worstGapMs: number;
  /** True if all tabs have the same block at the compared height, and the same log up to there. */
  readonly sameTip: boolean;
}

export interface Outcome {
  readonly minutes: number;
  readonly seed: number;
  readonly tally: Tally;
  readonly verdict: Verdict;
  readonly height: number;
  /** Each validator's log up to `height`. */
  readonly logs: readonly { readonly tip: string; readonly txIds: readonly string[] }[];
  /** The texts to which each validator opens the tally's sealed transactions, in the tally's order. */
  readonly openings: readonly (readonly (string | null)[])[];
}

export function judge({ minutes, seed, tally, verdict, height, logs, openings }: Outcome): Figures {
  const struck = (...blows: readonly Blow[]): number => blows.reduce((sum, blow) => sum + tally.struck[blow], 0);
  const distinct = logs.map(({ txIds }) => new Set(txIds));
  const missing = distinct.map((ids) => [...tally.accepted].filter((id) => !ids.has(id)).length);
  return {
    minutes,
    seats: logs.length,
    seed,
    killed: struck("kill tab", "kill browser"),
    frozen: struck("freeze"),
    reloaded: struck("reload"),
    paused: struck("pause"),
    closed: struck("close"),
    stuck: tally.stuck,
    blocks: height,
    submitted: tally.accepted.size,
    final: Math.min(...distinct.map(({ size }) => size)),
    sealed: tally.sealed.size,
    unopened: [...tally.sealed.values()].filter((text, at) => openings.some((texts) => texts[at] !== text)).length,
    lost: Math.max(0, ...missing),
    doubled: Math.max(0, ...logs.map(({ txIds }, i) => txIds.length - (distinct[i]?.size ?? 0))),
    doubleVotes: verdict.doubleVotes.length,
    forks: verdict.forks.length,
    scandals: verdict.scandals,
    haltsWithQuorum: verdict.halts,
    worstGapMs: verdict.worstGapMs,
    sameTip: new Set(logs.map(({ tip, txIds }) => `${tip} ${txIds.join()}`)).size === 1,
  };
}

/** A run without any accepted transaction fails, because it has tested nothing. */
export const isAsPromised = (figures: Figures): boolean =>
  figures.sameTip &&
  figures.submitted > 0 &&
  figures.lost + figures.doubled + figures.doubleVotes + figures.haltsWithQuorum + figures.forks === 0 &&
  figures.unopened + figures.stuck.length + figures.scandals.length === 0;

/** The results of `npm run bench:beside`, and their table: Roundtable's figures next to those of CometBFT. */
import type { Figures } from "@/tools/demo/figures";
import type { ApiFigures } from "./api/ledger";
import type { LoadFigures } from "./cometbftLoad";
import { medianOf } from "./measure";
import { type Machine, rulesLabel, type Source } from "./origin";
import { figure, markdownTable } from "./table";

/** How transactions reach the table: submitted inside four tabs, or sent to the gateway of four headless validators. */
export const WAYS = ["tabs", "api"] as const;

export type Way = (typeof WAYS)[number];

/** Roundtable's half of a run. A stored run without a `way` is a run of the tabs. */
export type Ours =
  | { readonly way?: "tabs"; readonly ours: LoadFigures & Pick<Figures, "roundsNullified" | "longestTaskMs"> }
  | { readonly way: "api"; readonly ours: ApiFigures };

export type BesideRun = Source &
  Ours & {
    readonly rate: number;
    /** True if all tabs were visible, false if only one was or the run had no tabs. */
    readonly visible: boolean;
    readonly theirs: LoadFigures;
  };

export interface BesideResults extends Machine {
  readonly runs: readonly BesideRun[];
}

export const wayOf = ({ way = "tabs" }: BesideRun): Way => way;

/** Merges new runs into the stored runs. New runs replace all stored runs with the same way and load. */
export const withRuns = (kept: readonly BesideRun[], runs: readonly BesideRun[]): readonly BesideRun[] =>
  [...kept.filter((old) => !runs.some((run) => isAlike(old, run))), ...runs].sort(
    (a, b) =>
      WAYS.indexOf(wayOf(a)) - WAYS.indexOf(wayOf(b)) || Number(a.visible) - Number(b.visible) || a.rate - b.rate,
  );

const isAlike = (a: BesideRun, b: BesideRun): boolean =>
  wayOf(a) === wayOf(b) && a.rate === b.rate && a.visible === b.visible;

/** The first run of each way and load. All runs of a load are saved together, so they have the same source. */
export const loadsOf = (runs: readonly BesideRun[]): readonly BesideRun[] =>
  runs.filter((run, i) => runs.findIndex((first) => isAlike(first, run)) === i);

/**
 * One row for each way and load. A ratio is the median of the runs' ratios, and not the ratio of the two medians beside
 * it: a machine's speed drifts, but the halves of a run follow each other directly and so see about the same speed.
 */
export function besideTable({ runs }: Pick<BesideResults, "runs">): string {
  const rows = loadsOf(withRuns([], runs)).map((load) => {
    const alike = runs.filter((run) => isAlike(run, load));
    const tabs = alike.flatMap((run) => (run.way === "api" ? [] : [run.ours]));
    const api = alike.flatMap((run) => (run.way === "api" ? [run.ours] : []));
    return [
      `${wayOf(load)}${load.visible ? ", all visible" : ""}`,
      figure(load.rate),
      String(alike.length),
      ...[p50, p99, tps].flatMap((of) => {
        const { ours, theirs, ratio } = compare(alike, of);
        return [`${figure(ours)} / ${figure(theirs)}`, ratio.toFixed(2)];
      }),
      tabs.length === 0 ? "" : String(sum(tabs.map(({ roundsNullified }) => roundsNullified))),
      tabs.length === 0 ? "" : figure(median(tabs.map(({ longestTaskMs }) => longestTaskMs))),
      api.length === 0 ? "" : figure(sum(api.map(({ refused }) => refused))),
      rulesLabel(load),
    ];
  });
  const compared = ["p50, ms", "ratio", "p99, ms", "ratio", "final, tx/s", "ratio"];
  const own = ["failed rounds", "longest task, ms", "refused"];
  return markdownTable([["way", "offered, tx/s", "runs", ...compared, ...own, "rules version"], ...rows]);
}

/** The median latency and throughput of each load of the way `api`, from the lowest load to the highest. */
export const apiLoadsOf = (runs: readonly BesideRun[]) =>
  loadsOf(withRuns([], runs))
    .filter(({ way }) => way === "api")
    .map((load) => {
      const alike = runs.filter((run) => isAlike(run, load));
      return { load, p50: compare(alike, p50), tps: compare(alike, tps) };
    });

type Of = (figures: LoadFigures) => number;

const p50: Of = ({ finalityMs }) => finalityMs.p50 ?? Number.POSITIVE_INFINITY;
const p99: Of = ({ finalityMs }) => finalityMs.p99 ?? Number.POSITIVE_INFINITY;
const tps: Of = (figures) => figures.tps;

const compare = (runs: readonly BesideRun[], of: Of) => ({
  ours: Math.round(median(runs.map(({ ours }) => of(ours)))),
  theirs: Math.round(median(runs.map(({ theirs }) => of(theirs)))),
  ratio: median(runs.map(({ ours, theirs }) => of(ours) / of(theirs))),
});

const median = (values: readonly number[]): number => medianOf(values.toSorted((a, b) => a - b));
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

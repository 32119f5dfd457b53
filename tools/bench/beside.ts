/** The results of `npm run bench -- beside`, and their table: Roundtable's figures next to those of CometBFT. */

import { median } from "@/lib/base/statistics";
import type { Figures } from "@/tools/demo/figures";
import type { ApiFigures } from "./api/ledger";
import type { LoadFigures } from "./cometbftLoad";
import type { Machine, Source } from "./origin";
import { FAR_DELAY_MS, SITE_DELAY_MS } from "./sites";
import { figure, markdownTable } from "./table";

/**
 * How transactions reach the table: sent to the gateway of four headless validators at distant sites, the same with one
 * validator stopped, submitted inside four tabs, or sent to the gateway of four validators without a delay between them.
 */
export const USUAL_WAYS = ["sites", "down", "tabs", "api"] as const;
/**
 * `far` is `sites` with a longer delay, and `library` sends moves in four tabs of `roundtable/browser`. Their results are stored
 * apart, because they need other loads.
 */
export const WAYS = [...USUAL_WAYS, "far", "library"] as const;

export type Way = (typeof WAYS)[number];

/** The port that the way `api` uses. The first is the one whose address `npm start` and `devnet` print. */
export const PATHS = ["webServer", "gateway"] as const;

/** Roundtable's half of a run. A stored run without a `way` is a run of the tabs. */
export type Ours =
  | { readonly way?: "tabs"; readonly ours: LoadFigures & Pick<Figures, "roundsNullified" | "longestTaskMs"> }
  | { readonly way: "sites" | "down" | "far"; readonly ours: ApiFigures }
  | { readonly way: "library"; readonly ours: LoadFigures }
  | { readonly way: "api"; readonly path: (typeof PATHS)[number]; readonly ours: ApiFigures };

export type BesideRun = Source &
  Ours & {
    readonly rate: number;
    /** True if all tabs were visible, false if only one was or the run had no tabs. */
    readonly visible: boolean;
    readonly theirs: LoadFigures;
  };

export interface BesideResults extends Machine {
  /** Absent if the runs had no warm-up. */
  readonly warmUpSeconds?: number;
  readonly runs: readonly BesideRun[];
}

/** The file in tools/bench/results/ for the results of these ways. Results without tabs never replace the README's figures. */
export function fileOf(ways: readonly Way[], isWarm = false): "beside" | "distance" | "library" | "headless" | "warm" {
  if (isWarm) return "warm";
  if (ways.includes("tabs")) return "beside";
  if (ways.every((way) => way === "library")) return "library";
  return ways.every((way) => way === "far") ? "distance" : "headless";
}

const wayOf = ({ way = "tabs" }: BesideRun): Way => way;

/** The runs of one way, without those in which all tabs were visible. */
export const runsOf = (runs: readonly BesideRun[], way: Way): readonly BesideRun[] =>
  runs.filter((run) => wayOf(run) === way && !run.visible);

const isAlike = (a: BesideRun, b: BesideRun): boolean =>
  wayOf(a) === wayOf(b) && a.rate === b.rate && a.visible === b.visible;

/** The first run of each way and load, in the order of the table's rows. */
const loadsOf = (runs: readonly BesideRun[]): readonly BesideRun[] =>
  runs
    .filter((run, i) => runs.findIndex((first) => isAlike(first, run)) === i)
    .sort(
      (a, b) =>
        WAYS.indexOf(wayOf(a)) - WAYS.indexOf(wayOf(b)) || Number(a.visible) - Number(b.visible) || a.rate - b.rate,
    );

/** One row for each way and load, with the medians of its runs, their ratio, and how far Roundtable's runs differ. */
export function besideTable({ runs }: Pick<BesideResults, "runs">): string {
  const rows = loadsOf(runs).map((load) => [
    nameOf(load) + lossesOf(runs, load),
    figure(load.rate),
    ...[p50, p99, tps].map((of) => comparison(runs, load, of)),
    range(runs.filter((run) => isAlike(run, load)).map(({ ours }) => Math.round(p50(ours)))),
  ]);
  return markdownTable([["way", "offered, tx/s", "p50, ms", "p99, ms", "final, tx/s", "spread, ms"], ...rows]);
}

function range(values: readonly number[]): string {
  const [least, most] = [figure(Math.min(...values)), figure(Math.max(...values))];
  return least === most ? least : `${least}–${most}`;
}

function nameOf(run: BesideRun): string {
  if (run.way === "sites") return `Node processes, ${SITE_DELAY_MS} ms apart`;
  if (run.way === "far") return `Node processes, ${FAR_DELAY_MS} ms apart`;
  if (run.way === "library") return "an app's tabs, no delay";
  if (run.way === "down") return `Node processes, ${SITE_DELAY_MS} ms apart, one stopped`;
  if (run.way === "api") return `Node processes, no delay${run.path === "gateway" ? ", gateway's port" : ""}`;
  return `browser tabs, no delay${run.visible ? ", all visible" : ""}`;
}

/** A lost transaction has no latency, so a row that hid the losses would look better than its runs were. */
function lossesOf(runs: readonly BesideRun[], load: BesideRun): string {
  const alike = runs.filter((run) => isAlike(run, load));
  const lost = (["ours", "theirs"] as const).map((side) => alike.reduce((sum, run) => sum + run[side].lost, 0));
  return lost.some((count) => count > 0) ? `, ${lost.map(figure).join(" / ")} lost` : "";
}

function comparison(runs: readonly BesideRun[], load: BesideRun, of: Of): string {
  const { ours, theirs, ratio } = compare(
    runs.filter((run) => isAlike(run, load)),
    of,
  );
  return `${figure(ours)} / ${figure(theirs)} (${ratio.toFixed(2)})`;
}

type Of = (figures: LoadFigures) => number;

export const p50: Of = ({ finalityMs }) => finalityMs.p50 ?? Number.POSITIVE_INFINITY;
export const p99: Of = ({ finalityMs }) => finalityMs.p99 ?? Number.POSITIVE_INFINITY;
export const tps: Of = (figures) => figures.tps;

export type Pair = Readonly<Record<"ours" | "theirs", LoadFigures>>;

/** The medians of both systems over runs of one load, and the median of each pair's ratio, which depends less on the machine's speed. */
export function compare(alike: readonly Pair[], of: Of) {
  const medianAt = (side: "ours" | "theirs"): number => Math.round(median(alike.map((run) => of(run[side]))));
  const [ours, theirs] = [medianAt("ours"), medianAt("theirs")];
  return { ours, theirs, ratio: median(alike.map((run) => of(run.ours) / of(run.theirs))) };
}

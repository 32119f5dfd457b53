/** The results of `bench`, `demo` and the test campaign, and their tables. */
import { RULES_VERSION } from "@/lib/trace/rules";
import { isMoreBetter, type Measured, reaches } from "./measure";
import type { Machine, Origin, Source } from "./origin";
import { figure, markdownTable } from "./table";

/** The results of `npm run bench`. */
export interface PartResults extends Origin {
  readonly command: string;
  readonly measuredAt: string;
  readonly benches: readonly Measured[];
}

/** The results of `npm run demo`: the latest run of each command line. */
export interface DemoResults extends Machine {
  readonly browser: string;
  readonly runs: readonly DemoRun[];
}

export interface DemoRun extends Source {
  readonly command: string;
  readonly tps: number;
  readonly lost: number;
  readonly duplicated: number;
  readonly finalityMs: Readonly<Record<"p50" | "p99", number | null>>;
  readonly joinMs: { readonly p50: number | null; readonly max: number };
}

/** The results of the long test runs. bench/campaign.json is edited by hand after each campaign. */
export interface CampaignResults {
  readonly machine: string;
  readonly runs: readonly CampaignRun[];
}

export interface CampaignRun {
  readonly commit: string;
  /** Null if it is unknown: the commit predates rules versions, or is not in the repository's history. */
  readonly rulesVersion: number | null;
  readonly what: string;
  readonly command: string;
  readonly result: string;
}

/** The microbenchmarks that missed their required value. */
export const missed = ({ benches }: PartResults): readonly Measured[] =>
  benches.filter((measured) => !reaches(measured, measured.target));

export function partsTable({ benches, command }: PartResults): string {
  const rows = benches.map(({ name, unit, target, aim, ...measured }) => [
    name,
    `${figure(measured.median)} ${unit}`,
    `${figure(measured.min)} … ${figure(measured.max)}`,
    target === null ? "" : `${isMoreBetter(unit) ? "≥" : "≤"} ${figure(target)}`,
    aim === null ? "" : figure(aim),
  ]);
  return `\`${command}\`:\n\n${markdownTable([["benchmark", "median", "range", "required", "goal"], ...rows])}`;
}

export function demoTable({ runs }: DemoResults): string {
  const rows = runs.map(({ command, tps, finalityMs }) => [
    `\`${command}\``,
    figure(tps),
    `${figure(finalityMs.p50 ?? 0)} / ${figure(finalityMs.p99 ?? 0)}`,
  ]);
  return markdownTable([["command", "final, tx/s", "latency p50 / p99, ms"], ...rows]);
}

export function campaignTable({ machine, runs }: CampaignResults): string {
  const rows = runs.map((run) => [run.what, `\`${run.command}\``, run.result, rulesLabel(run)]);
  return `${markdownTable([["test", "command", "result", "rules version"], ...rows], true)}\n\nMeasured on ${machine}.`;
}

/** True if the run tested older rules than the current ones, or unknown rules. */
export const hasOlderRules = ({ rulesVersion }: CampaignRun): boolean =>
  rulesVersion === null || rulesVersion < RULES_VERSION;

/** The rules version as the docs show it, such as `12 (outdated)`. */
export const rulesLabel = (run: CampaignRun): string =>
  `${run.rulesVersion ?? "unknown"}${hasOlderRules(run) ? " (outdated)" : ""}`;

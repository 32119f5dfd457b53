/** The results of `demo` and the test campaign, and their tables. */
import { VERSION } from "@/lib/base/version";
import { RULES_VERSION } from "@/lib/trace/rules";
import type { Machine, Source } from "./origin";
import { figure, markdownTable } from "./table";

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

/** The results of `npm run campaign`: the latest run of each kind. */
export interface CampaignResults {
  readonly runs: readonly CampaignRun[];
}

export interface CampaignRun extends Source {
  /** The kind's name for `--only`. */
  readonly name: string;
  readonly what: string;
  readonly passed: boolean;
  readonly result: string;
  readonly machine: string;
}

export function demoTable({ runs }: DemoResults): string {
  const rows = runs.map(({ command, tps, finalityMs }) => [
    `\`${command}\``,
    figure(tps),
    `${figure(finalityMs.p50 ?? 0)} / ${figure(finalityMs.p99 ?? 0)}`,
  ]);
  return markdownTable([["command", "final, tx/s", "latency p50 / p99, ms"], ...rows]);
}

export function campaignTable({ runs }: CampaignResults): string {
  const rows = runs.map((run) => [run.what, resultLabel(run), releaseLabel(run)]);
  const machines = [...new Set(runs.map(({ machine }) => machine))].join(", and on ");
  return `${markdownTable([["run", "result", "release"], ...rows], true)}\n\nMeasured on ${machines}.`;
}

export const resultLabel = ({ passed, result }: CampaignRun): string => (passed ? result : `**Failed:** ${result}`);

/** True if the run tested another release, or other rules than the current ones. */
export const isOutdated = ({ release, rulesVersion }: Source): boolean =>
  release !== VERSION || rulesVersion !== RULES_VERSION;

/** The release as the docs show it, such as `1.0.0 (outdated)`. */
export const releaseLabel = (run: Source): string => `${run.release}${isOutdated(run) ? " (outdated)" : ""}`;

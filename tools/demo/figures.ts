/** Computes the demo's results from the reports of its tabs. */

import type { ProcessorTime } from "@/tools/bench/processorTime";
import { percentile, percentiles } from "@/tools/bench/statistics";
import type { PageReport } from "./page";

export interface Figures {
  readonly validators: number;
  readonly seconds: number;
  readonly submitted: number;
  readonly refused: Readonly<Record<string, number>>;
  readonly final: number;
  /** Accepted transactions that were not final in every tab at the end. */
  readonly lost: number;
  /** Transaction IDs that appear more than once in a tab's log. */
  readonly duplicated: number;
  /** Finalized transactions per second, from the first submission after any warm-up to the last finalization. */
  readonly tps: number;
  /** The time from the submit call until the transaction is final in the submitting tab. */
  readonly finalityMs: Readonly<Record<"p50" | "p95" | "p99", number | null>>;
  readonly blockMs: Readonly<Record<"p50" | "p95", number | null>>;
  readonly blocks: number;
  readonly roundsNullified: number;
  /** The time from the last tab's navigation until each tab is validating. */
  readonly joinMs: { readonly p50: number | null; readonly max: number };
  readonly longestTaskMs: number;
  /** True if all tabs have the same block at the compared height, and the same transactions in the same order. */
  readonly sameTip: boolean;
}

/** What the command prints. */
export interface PrintedFigures extends Figures {
  /** The number of blocks that were finalized during the load. */
  readonly blocksUnderLoad: number;
  /** Null if no block was finalized during the load. */
  readonly processorMsPerBlock: ProcessorTime | null;
}

export function judge(reports: readonly PageReport[], seconds: number, height: number): Figures {
  const lastNavigationMs = Math.max(...reports.map(({ navigatedAtMs }) => navigatedAtMs));
  const joinMs = reports.map(({ validatingAtMs }) => validatingAtMs - lastNavigationMs);
  const first = reports[0] as PageReport;
  const blockMs = first.blockTimesMs.slice(1).map((atMs, i) => atMs - (first.blockTimesMs[i] as number));
  const accepted = reports.flatMap((report) => report.accepted);
  const timed = reports.reduce((rest, { untimed }) => rest - untimed, first.final);
  return {
    validators: reports.length,
    seconds,
    submitted: reports.reduce((sum, { submitted }) => sum + submitted, 0),
    refused: merge(reports.map(({ refused }) => refused)),
    final: Math.min(...reports.map(({ final }) => final)),
    lost: Math.max(
      ...reports.map(({ missing }) => missing),
      accepted.length - Math.min(...reports.map(({ final }) => final)),
      0,
    ),
    duplicated: Math.max(...reports.map(({ repeated }) => repeated)),
    tps: Math.round(timed / loadSeconds(reports)),
    finalityMs: percentiles(
      reports.flatMap((report) => report.finalityMs),
      50,
      95,
      99,
    ),
    blockMs: percentiles(blockMs, 50, 95),
    blocks: height,
    roundsNullified: first.roundsNullified,
    joinMs: { p50: percentile(joinMs, 50), max: Math.round(Math.max(...joinMs)) },
    longestTaskMs: Math.round(Math.max(...reports.map(({ longestTaskMs }) => longestTaskMs))),
    sameTip: new Set(reports.map(({ order, tip }) => `${tip} ${order}`)).size === 1,
  };
}

/** A run in which every submission was rejected fails, because it has tested nothing. */
export const isAsPromised = ({ lost, duplicated, sameTip, submitted, final }: Figures): boolean =>
  lost + duplicated === 0 && sameTip && (submitted === 0 || final > 0);

/** Includes the time after the load in which the last transactions became final. */
function loadSeconds(reports: readonly PageReport[]): number {
  const startMs = Math.min(...reports.map(({ loadStartedAtMs }) => loadStartedAtMs));
  const endMs = Math.max(...reports.map(({ lastFinalAtMs }) => lastFinalAtMs));
  return Math.max(1, endMs - startMs) / 1_000;
}

function merge(counts: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const total: Record<string, number> = {};
  for (const each of counts) for (const [code, count] of Object.entries(each)) total[code] = (total[code] ?? 0) + count;
  return total;
}

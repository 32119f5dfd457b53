/** Writes the README's two sentences about performance from the stored results, so that they stay true after the next run. */
import { type BesideRun, compare, type Pair, p50, p99, runsOf } from "./beside";
import type { ThinRun } from "./thin";

type Run = Pair & { readonly rate: number; readonly bytes?: number };

/** A setup leads if its median is lower at every load. It trails if its median or its p99 is higher at any load. */
export function verdictSentences(beside: readonly BesideRun[], thin: readonly ThinRun[]): readonly string[] {
  const setups = [
    setupOf("on thin links", thin),
    setupOf("between distant sites", runsOf(beside, "sites")),
    setupOf("with a distant validator down", runsOf(beside, "down")),
    setupOf("without network delay", runsOf(beside, "api")),
    setupOf("in tabs", runsOf(beside, "tabs")),
  ].filter(({ medians }) => medians.length > 0);
  const leads = setups.flatMap(({ where, medians }) =>
    Math.max(...medians) < 1 ? [`${where} (${rangeOf(medians)})`] : [],
  );
  const trails = setups.flatMap(({ where, medians, tails }) => {
    const worst = Object.entries({ median: Math.max(...medians), p99: Math.max(...tails) });
    const higher = worst.flatMap(([name, ratio]) => (ratio > 1 ? [`${name} ${ratio.toFixed(2)}`] : []));
    return higher.length > 0 ? [`${where} (${higher.join(", ")})`] : [];
  });
  return [
    ...(leads.length > 0 ? [`In median latency, Roundtable leads ${listOf(leads)}.`] : []),
    ...(trails.length > 0 ? [`At its worst load, it trails ${listOf(trails)}.`] : []),
  ];
}

/** The ratios of each load, rounded as the tables show them. */
function setupOf(where: string, runs: readonly Run[]) {
  const loadOf = ({ rate, bytes }: Run): string => `${rate}x${bytes}`;
  const loads = [...new Set(runs.map(loadOf))].map((load) => runs.filter((run) => loadOf(run) === load));
  const ratios = (of: typeof p50) => loads.map((alike) => Number(compare(alike, of).ratio.toFixed(2)));
  return { where, medians: ratios(p50), tails: ratios(p99) };
}

const rangeOf = (ratios: readonly number[]): string =>
  [...new Set([Math.min(...ratios), Math.max(...ratios)])].map((ratio) => ratio.toFixed(2)).join(" to ");

const listOf = (items: readonly string[]): string => new Intl.ListFormat("en").format(items);

/** Writes the README's sentences about performance from the stored results, so that they stay true after the next run. */
import type { ApiRun } from "./api/results";
import { type BesideRun, compare, type Pair, p50, p99, runsOf } from "./beside";
import { figure } from "./table";
import type { ThinRun } from "./thin";

type Run = Pair & { readonly rate: number; readonly bytes?: number };

/** A run on another machine drops the stored runs, so a figure can be missing for a while. */
export const MISSING = "–";

const LATENCIES = [
  ["median", p50],
  ["p99", p99],
] as const;

const listOf = (items: readonly string[]): string => new Intl.ListFormat("en").format(items);

/** The pace, the latency at the lowest load, and the throughput under the overload of `npm run bench -- api`. */
export function openingSentence(beside: readonly BesideRun[], api: readonly ApiRun[]): string {
  const [lightest] = loadsOf(runsOf(beside, "api"));
  const overload = api.find((run) => run.part === "overload");
  const [rate, latency, throughput] = [
    lightest?.rate,
    lightest && compare(lightest.alike, p50).ours,
    overload?.tps,
  ].map((value) => (value === undefined ? MISSING : figure(value)));
  return `At the Fast pace and without network delay, four Node processes have a median latency of ${latency} ms at ${rate} tx/s, and finalize ${throughput} tx/s under overload.`;
}

/** Names the setups in which both latencies are lower than CometBFT's at every load, and each load at which one is higher. */
export function verdictSentences(beside: readonly BesideRun[], thin: readonly ThinRun[]): readonly string[] {
  const setups = [
    { where: "on low-bandwidth links", loads: loadsOf(thin) },
    { where: "between distant sites", loads: loadsOf(runsOf(beside, "sites")) },
    { where: "with a distant validator down", loads: loadsOf(runsOf(beside, "down")) },
    { where: "without network delay", loads: loadsOf(runsOf(beside, "api")) },
    { where: "in tabs", loads: loadsOf(runsOf(beside, "tabs")) },
  ].filter(({ loads }) => loads.length > 0);
  const won = setups
    .filter(({ loads }) => loads.every(({ alike }) => LATENCIES.every(([, of]) => compare(alike, of).ratio < 1)))
    .map(({ where }) => where);
  const losses = LATENCIES.flatMap(([name, of]) => {
    const lost = setups.flatMap(({ where, loads }) => {
      const rates = loads.filter(({ alike }) => compare(alike, of).ratio > 1).map(({ rate }) => figure(rate));
      return rates.length === 0 ? [] : [`${where} (${listOf(rates)} tx/s)`];
    });
    return lost.length === 0 ? [] : [`The ${name} is higher than CometBFT's ${listOf(lost)}.`];
  });
  const wins = won.length === 0 ? [] : [`Latency is lower than a tuned CometBFT's ${listOf(won)}.`];
  return [...wins, ...losses];
}

/** The runs of each load, from the lowest rate to the highest. */
function loadsOf(runs: readonly Run[]) {
  const isAlike = (a: Run, b: Run): boolean => a.rate === b.rate && a.bytes === b.bytes;
  return runs
    .filter((run, i) => runs.findIndex((first) => isAlike(first, run)) === i)
    .map((first) => ({ rate: first.rate, alike: runs.filter((run) => isAlike(first, run)) }))
    .sort((a, b) => a.rate - b.rate);
}

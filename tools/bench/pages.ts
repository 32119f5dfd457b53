/**
 * Generates the tables of README.md, docs/internals and this folder's README from the stored results in tools/bench/results/*.json. Each table stands between
 * two marker comments. Commands with `--save` call {@link keepFigures}; `npm run bench -- --tables` only regenerates.
 */

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { assert } from "@/lib/base/assert";
import { writeDurablySync } from "@/lib/base/files/durable";
import { ROOT } from "@/lib/cli/tools";
import { apiTable } from "@/tools/bench/api/results";
import { evmTable } from "@/tools/bench/evm/results";
import { relayTable } from "@/tools/bench/relay/results";
import { sealedTable } from "@/tools/bench/sealed/results";
import { degradedTable, seatsTable } from "@/tools/bench/seats/results";
import { type TimingRow, timingTable } from "@/tools/bench/timing/results";
import { type BesideResults, besideTable } from "./beside";
import { bridgeTable } from "./bridge";
import { headlineChart } from "./chart";
import { verdictSentences } from "./headline";
import type { Machine, Source } from "./origin";
import { campaignTable, demoTable } from "./runTables";
import { readFigures, type Stored, writeFigures } from "./stored";
import { tabCostsTable } from "./tabCosts";
import { type ThinResults, thinTable } from "./thin";

/** Stores a result and regenerates the tables. */
export function keepFigures<K extends keyof Stored>(name: K, figures: Stored[K]): void {
  writeFigures(name, figures);
  writePages();
}

/** The generated tables, by the path of their page and then by the name in their marker. */
export function tablesOfPages(): Readonly<Record<string, Readonly<Record<string, string>>>> {
  const timing = readFigures("timing");
  return {
    "README.md": { headline: headline() },
    "docs/internals/benchmarks.md": {
      beside: comparison(besideTable, readFigures("beside")),
      library: comparison(besideTable, readFigures("library")),
      warm: comparison(besideTable, readFigures("warm")),
      distance: comparison(besideTable, readFigures("distance")),
      thin: comparison(thinTable, readFigures("thin")),
      demo: captioned(demoTable, readFigures("demo")),
      tabs: captioned(tabCostsTable, readFigures("tabs")),
      waits: captioned(timingTable, { ...timing, rows: timing.rows.filter(isEveryday) }),
      relay: captioned(relayTable, readFigures("relay")),
    },
    "tools/bench/README.md": {
      headless: comparison(besideTable, readFigures("headless")),
      api: captioned(apiTable, readFigures("api")),
      evm: captioned(evmTable, readFigures("evm")),
      sealed: captioned(sealedTable, readFigures("sealed")),
      timing: captioned(timingTable, { ...timing, rows: timing.rows.filter((row) => !isEveryday(row)) }),
      seats: captioned(seatsTable, readFigures("seats")),
      degraded: captioned(degradedTable, readFigures("seats")),
      bridge: captioned(bridgeTable, readFigures("bridge")),
    },
    "docs/internals/testing.md": { campaign: campaignTable(readFigures("campaign")) },
  };
}

/** The situations of the manual: a healthy table, and one whose validators are away. */
const isEveryday = ({ name }: TimingRow): boolean => /^(healthy|\w+ of \w+ (away|paused), \w+)$/.test(name);

export const CHART_PATH = "public/shots/comparison.svg";
export const storedChart = (): string => headlineChart(readFigures("beside").runs, readFigures("thin").runs);

/** The README's sentences and chart. */
function headline(): string {
  const [beside, thin] = [readFigures("beside"), readFigures("thin").runs];
  const picture = `![Latency and throughput of Roundtable and CometBFT, as in the tables of Benchmarks](${CHART_PATH})`;
  const chart = captioned(() => picture, { ...beside, runs: [...beside.runs, ...thin] });
  return `${verdictSentences(beside.runs, thin).join("\n")}\n\n${chart}`;
}

/** A comparison with CometBFT, whose caption also states the warm-up. */
function comparison<R extends BesideResults | ThinResults>(tableOf: (results: R) => string, results: R): string {
  if (results.runs.length === 0) return "No results are stored.";
  const { warmUpSeconds } = results;
  const warmUp = warmUpSeconds ? `Both systems had a warm-up of ${warmUpSeconds} s.` : "Neither system had a warm-up.";
  return `${captioned(tableOf, results)} ${warmUp}`;
}

/** A simulated result has no machine. A file whose runs are saved one at a time has a source in each run. */
type Captioned = (Source | { readonly runs: readonly Source[] }) & Partial<Machine> & { readonly browser?: string };

/** The table, followed by every release that it has figures of, and by the machine. */
export function captioned<R extends Captioned>(tableOf: (results: R) => string, results: R): string {
  const { machine, node, browser } = results;
  const setup = machine === undefined ? [] : [machine, `Node ${node}`, ...(browser === undefined ? [] : [browser])];
  return `${tableOf(results)}\n\n${[`Release ${releasesOf(results).join(" and ")}`, ...setup].join(", ")}.`;
}

const releasesOf = (results: Captioned): readonly string[] =>
  "release" in results ? [results.release] : [...new Set(results.runs.map(({ release }) => release))];

export function writePages(): void {
  writeDurablySync(resolve(ROOT, CHART_PATH), storedChart());
  for (const [path, tables] of Object.entries(tablesOfPages())) {
    const file = resolve(ROOT, path);
    writeDurablySync(file, withTables(readFileSync(file, "utf8"), tables));
  }
}

/** Returns the page with each table placed between its markers. All other text is unchanged. */
export function withTables(page: string, tables: Readonly<Record<string, string>>): string {
  return Object.entries(tables).reduce((text, [name, table]) => {
    const begin = `<!-- figures: ${name} -->`;
    const from = text.indexOf(begin) + begin.length;
    const to = text.indexOf("<!-- /figures -->", from);
    assert(from >= begin.length && to > from, `the page has the markers of the table "${name}"`);
    return `${text.slice(0, from)}\n\n${table}\n\n${text.slice(to)}`;
  }, page);
}

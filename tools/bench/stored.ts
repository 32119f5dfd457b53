/** Reads and writes the stored results in tools/bench/results/*.json, and lists those that need a new run. */

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { writeDurablySync } from "@/lib/base/files/durable";
import { VERSION } from "@/lib/base/version";
import { ROOT } from "@/lib/cli/tools";
import { RULES_VERSION } from "@/lib/trace/rules";
import type { ApiResults } from "@/tools/bench/api/results";
import type { EvmResults } from "@/tools/bench/evm/results";
import type { RelayResults } from "@/tools/bench/relay/results";
import type { SealedResults } from "@/tools/bench/sealed/results";
import type { SeatsResults } from "@/tools/bench/seats/results";
import type { DrawnResults } from "@/tools/bench/timing/groups";
import type { TimingResults } from "@/tools/bench/timing/results";
import type { BesideResults } from "./beside";
import type { BridgeResults } from "./bridge";
import type { Source } from "./origin";
import { type CampaignResults, type DemoResults, isOutdated } from "./runTables";
import { BENCHMARKS, type Benchmark } from "./suite";
import type { TabCosts } from "./tabCosts";
import { markdownTable } from "./table";
import type { ThinResults } from "./thin";

/** The content of each committed file in tools/bench/results/, by the file's name without `.json`. */
export interface Stored {
  readonly campaign: CampaignResults;
  readonly beside: BesideResults;
  readonly distance: BesideResults;
  readonly thin: ThinResults;
  readonly library: BesideResults;
  /** These two are measured with other versions of Node, so `bench all` leaves them out. */
  readonly headless: BesideResults;
  readonly warm: BesideResults;
  readonly demo: DemoResults;
  readonly tabs: TabCosts;
  readonly api: ApiResults;
  readonly evm: EvmResults;
  readonly sealed: SealedResults;
  readonly seats: SeatsResults;
  readonly timing: TimingResults;
  /** The release tier compares the code with these figures, so `bench all` must not replace them. */
  readonly timingDrawn: DrawnResults;
  readonly relay: RelayResults;
  readonly bridge: BridgeResults;
}

/** The manual does not show this file, and git ignores it. */
type Local = "seatsReal";

const pathOf = (name: keyof Stored | Local): string => resolve(ROOT, "tools/bench/results", `${name}.json`);

export const readFigures = <K extends keyof Stored>(name: K): Stored[K] =>
  JSON.parse(readFileSync(pathOf(name), "utf8")) as Stored[K];

/** A list of numbers takes one line. */
export function writeFigures(name: keyof Stored | Local, figures: object): void {
  const text = JSON.stringify(figures, null, 2).replace(/\[\n[\d\s,.]+\]/g, (list) => list.replace(/\s/g, ""));
  writeDurablySync(pathOf(name), `${text}\n`);
}

/** A file whose runs are saved one at a time has a source in each run. */
export function sourcesOf(name: Benchmark): readonly Source[] {
  const figures = readFigures(name);
  return "commit" in figures ? [figures] : figures.runs;
}

/** A result that needs a new run, with the command that replaces it. */
export interface StaleResult extends Source {
  readonly file: string;
  readonly command: string;
}

/** The outdated runs of the campaign, and the benchmarks that have figures of another release. */
export function staleResults(): readonly StaleResult[] {
  const campaign = readFigures("campaign")
    .runs.filter(isOutdated)
    .map(({ name, commit, release, rulesVersion }) => {
      const command = `npm run campaign -- --only ${name}`;
      return { file: "tools/bench/results/campaign.json", command, commit, release, rulesVersion };
    });
  const benchmarks = BENCHMARKS.flatMap((name) => {
    const old = sourcesOf(name).find(({ release }) => release !== VERSION);
    if (old === undefined) return [];
    const { commit, release, rulesVersion } = old;
    return [
      {
        file: `tools/bench/results/${name}.json`,
        command: `npm run bench -- all --only ${name}`,
        commit,
        release,
        rulesVersion,
      },
    ];
  });
  return [...campaign, ...benchmarks];
}

/** The output of `npm run bench -- --stale`. */
export function staleText(stale: readonly StaleResult[]): string {
  const current = `release ${VERSION} and rules version ${RULES_VERSION}`;
  if (stale.length === 0) return `All stored results are current, for ${current}.`;
  const rows = stale.map(({ file, release, rulesVersion, command }) => [
    file,
    `release ${release}, rules version ${rulesVersion}`,
    command,
  ]);
  return `These results predate ${current}:\n\n${markdownTable([["file", "measured with", "command"], ...rows], true)}`;
}

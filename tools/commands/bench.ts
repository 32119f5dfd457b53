/**
 * `npm run bench`: runs the microbenchmarks and reports the median of several repetitions. `--stale` and `--tables`
 * measure nothing: they work on the stored results of all commands.
 */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { CATCH_UP_BENCHES } from "@/tools/bench/catchUp";
import { CORE_BENCHES } from "@/tools/bench/core";
import { CODEC_BENCHES, CRYPTO_BENCHES } from "@/tools/bench/crypto";
import { LOG_BENCHES } from "@/tools/bench/log";
import { type Bench, type Measured, measure } from "@/tools/bench/measure";
import { commandNow, originNow } from "@/tools/bench/origin";
import { writePages } from "@/tools/bench/pages";
import { missed, type PartResults, partsTable } from "@/tools/bench/results";
import { SANDBOX_BENCHES } from "@/tools/bench/sandbox";
import { SIM_BENCHES } from "@/tools/bench/sim";
import { staleResults, staleText, writeFigures } from "@/tools/bench/stored";
import { runWith } from "@/tools/help";

const BENCHES: readonly Bench[] = [
  ...CRYPTO_BENCHES,
  ...CODEC_BENCHES,
  ...LOG_BENCHES,
  ...CORE_BENCHES,
  ...CATCH_UP_BENCHES,
  ...SIM_BENCHES,
  ...SANDBOX_BENCHES,
];

const OPTIONS = {
  only: { type: "text", what: "run only the benchmarks whose name contains this text", default: "" },
  repetitions: {
    type: "integer",
    what: "repetitions of each benchmark; the median is reported",
    min: 1,
    max: 99,
    default: 7,
  },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in bench/results.json, which git ignores" },
  tables: { type: "flag", what: "regenerate the tables in the docs from bench/*.json, without measuring" },
  stale: {
    type: "flag",
    what: "list the stored results of older releases, and the test runs of older rules, without measuring",
  },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runWith("bench", OPTIONS, bench);

async function bench(options: Options<typeof OPTIONS>): Promise<number> {
  const { only, json, save, tables } = options;
  if (tables) {
    writePages();
    return 0;
  }
  if (options.stale) {
    const stale = staleResults();
    console.log(json ? JSON.stringify(stale, null, 1) : staleText(stale));
    return 0;
  }
  const chosen = BENCHES.filter(({ name }) => name.includes(only));
  const fault =
    save && only !== ""
      ? "--save cannot be combined with --only: all stored results must come from one run."
      : `--only ${only} matches no benchmark.`;
  if (chosen.length === 0 || (save && only !== "")) {
    console.error(fault);
    return EXIT_USAGE;
  }
  const results = await run(chosen, options);
  console.log(json ? JSON.stringify(results, null, 1) : partsTable(results));
  if (save) writeFigures("results", results);
  for (const { name } of missed(results)) console.error(`Missed its required value: ${name}`);
  return missed(results).length === 0 ? 0 : 1;
}

async function run(chosen: readonly Bench[], { repetitions }: Options<typeof OPTIONS>): Promise<PartResults> {
  const benches: Measured[] = [];
  for (const one of chosen) {
    console.error(`… ${one.name}`);
    benches.push(await measure(one, repetitions));
  }
  return { ...originNow(), command: commandNow("bench"), measuredAt: new Date().toISOString(), benches };
}

/** `npm run bench` without a benchmark's name: works on the stored results in tools/bench/results/, and measures nothing. */
import { err } from "@/lib/base/result";
import { type OptionSpec, type Options, optionRows, parseOptions } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import { writePages } from "@/tools/bench/pages";
import { staleResults, staleText } from "@/tools/bench/stored";
import { helpText } from "@/tools/help";

const OPTIONS = {
  tables: { type: "flag", what: "regenerate the tables in the docs from tools/bench/results/*.json" },
  stale: { type: "flag", what: "list the stored results of older releases, and the test runs of older rules" },
  json: { type: "flag", what: "with --stale: print the list as JSON" },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runCommand({ usage: helpText("bench", "[options]", optionRows(OPTIONS)), read, run: bench });

function read(args: readonly string[]) {
  const options = parseOptions(OPTIONS, args);
  if (!options.ok || options.value.tables || options.value.stale) return options;
  return err("Name a benchmark, or pass --tables or --stale.");
}

function bench({ tables, stale, json }: Options<typeof OPTIONS>): number {
  if (tables) writePages();
  if (stale) console.log(json ? JSON.stringify(staleResults(), null, 1) : staleText(staleResults()));
  return 0;
}

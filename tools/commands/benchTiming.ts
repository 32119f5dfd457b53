/** `npm run bench -- timing`: plays the situations that people meet in virtual time, and fails if a row has become too slow. */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { PRESETS } from "@/lib/protocol/chain/params";
import { commandNow, sourceNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { readFigures, writeFigures } from "@/tools/bench/stored";
import { drawSituations } from "@/tools/bench/timing/draw";
import { compareGroups, groupsTable, measureDrawn, STORED_DRAW, worseGroups } from "@/tools/bench/timing/groups";
import { brokenLimits, regressions } from "@/tools/bench/timing/judge";
import { measure } from "@/tools/bench/timing/measure";
import { type TimingRow, timingTable } from "@/tools/bench/timing/results";
import { SITUATIONS } from "@/tools/bench/timing/situations";
import { runWith } from "@/tools/help";

const OPTIONS = {
  drawn: { type: "flag", what: "play 100 drawn situations instead, three times each, and judge them in groups" },
  only: { type: "text", what: "play only the situations whose name contains this text", default: "" },
  seeds: { type: "integer", what: "runs of each situation, without --drawn", min: 1, max: 1_000, default: 10 },
  from: { type: "integer", what: "the first seed", min: 0, max: 1_000_000_000, default: 1 },
  json: { type: "flag", what: "print the results as JSON" },
  save: {
    type: "flag",
    what: "store the results in tools/bench/results/ and update the docs, unless a row breaks a limit",
  },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runWith("bench timing", OPTIONS, (options) =>
  options.drawn ? benchDrawn(options) : benchTiming(options),
);

function benchTiming({ only, seeds, from, json, save }: Options<typeof OPTIONS>): number {
  const chosen = SITUATIONS.filter(({ name }) => name.includes(only));
  if (chosen.length === 0 || (save && only !== "")) {
    console.error(save ? "--save cannot be combined with --only." : `--only ${only} matches no situation.`);
    return EXIT_USAGE;
  }
  const stored = new Map(readFigures("timing").rows.map((row) => [row.name, row]));
  const drawn = Array.from({ length: seeds }, (_, at) => from + at);
  const rows: TimingRow[] = [];
  const errors: string[] = [];
  for (const situation of chosen) {
    const { name, limits, setup } = situation;
    console.error(`… ${name}`);
    const figures = measure(situation, drawn);
    rows.push({ name, ...figures });
    const worse = save ? [] : regressions(figures, stored.get(name), PRESETS[setup.pace ?? "fast"]);
    errors.push(...[...brokenLimits(figures, limits), ...worse].map((error) => `${name}: ${error}.`));
  }
  const results = { ...sourceNow(), command: commandNow("bench timing"), rows };
  console.log(json ? JSON.stringify(results, null, 1) : timingTable(results));
  for (const error of errors) console.error(error);
  if (errors.length > 0) return 1;
  if (save) keepFigures("timing", results);
  return 0;
}

function benchDrawn({ only, from, json, save }: Options<typeof OPTIONS>): number {
  if (only !== "") {
    console.error("--drawn cannot be combined with --only.");
    return EXIT_USAGE;
  }
  const situations = drawSituations(STORED_DRAW);
  const results = { ...sourceNow(), command: commandNow("bench timing"), rows: measureDrawn(situations, from) };
  if (save) writeFigures("timingDrawn", results);
  if (json) console.log(JSON.stringify(results, null, 1));
  if (save) return 0;
  const comparisons = compareGroups(situations, results.rows, readFigures("timingDrawn").rows);
  if (!json) console.log(groupsTable(comparisons));
  const errors = worseGroups(comparisons);
  for (const error of errors) console.error(error);
  return errors.length > 0 ? 1 : 0;
}

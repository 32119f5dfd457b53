/**
 * `npm run bench -- ui`: serves the build, and measures the CPU use and the loading time of real tabs. With `--beside`,
 * it compares them with the tabs of another checkout.
 */
import { resolve } from "node:path";
import { chromium } from "playwright";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE, giveUp } from "@/lib/cli/command";
import { commandNow, originNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { COST_SCENES } from "@/tools/bench/tabCosts";
import { compareTabs, measureScenes, SCENES } from "@/tools/bench/uiBeside";
import { serveBundle } from "@/tools/browser/served";
import { onServer, onStage } from "@/tools/browser/stage";
import { runWith } from "@/tools/help";

const OPTIONS = {
  seconds: { type: "integer", what: "duration of each measurement, in seconds", min: 2, max: 600, default: 10 },
  rows: { type: "choice", what: "the scene to measure", of: ["all", ...Object.keys(SCENES)], default: "all" },
  repeats: { type: "integer", what: "runs of each row in each checkout", min: 1, max: 99, default: 3 },
  beside: { type: "text", what: "folder of another built checkout to compare with", default: "" },
  rate: { type: "integer", what: "transactions per second in tiles and tabs", min: 0, max: 1_000, default: 0 },
  json: { type: "flag", what: "print only the results, as JSON" },
  save: { type: "flag", what: "store the results in tools/bench/results/tabs.json and the docs" },
} as const satisfies Record<string, OptionSpec>;

type CommandOptions = Options<typeof OPTIONS>;
type Say = (line: string) => void;

process.exitCode = await runWith("bench ui", OPTIONS, benchUi);

async function benchUi(options: CommandOptions): Promise<number> {
  const { save, rows, beside, rate, json } = options;
  if (save && (rows !== "all" || beside !== "" || rate > 0))
    return giveUp("--save cannot be combined with --rows, --beside or --rate.", EXIT_USAGE);
  const say: Say = json ? () => {} : console.error;
  return beside === "" ? measure(options, say) : compare(options, say);
}

function measure(options: CommandOptions, say: Say): Promise<number> {
  return onStage(async ({ url }, launch) => {
    const launched = await chromium.launch(launch);
    const browser = `Chromium ${launched.version().split(".")[0]}`;
    await launched.close();
    const medians = await measureScenes(url, options.rows === "all" ? COST_SCENES : [options.rows], options, say);
    const results = { ...originNow(), browser, command: commandNow("bench ui"), medians };
    console.log(JSON.stringify(results, null, 2));
    if (options.save) keepFigures("tabs", results);
    return 0;
  });
}

function compare(options: CommandOptions, say: Say): Promise<number> {
  const { seconds, rate, beside } = options;
  return onStage((here) =>
    onServer(
      async (other) => {
        const rows = await compareTabs({ here: here.url, beside: other.url }, options, say);
        const cpuPercent = rows.filter(({ row }) => !row.includes(":"));
        console.log(JSON.stringify({ ...originNow(), seconds, rate, cpuPercent, rows }, null, 2));
        return 0;
      },
      () => serveBundle(undefined, { STUN_PORT: "0" }, resolve(beside)),
    ),
  );
}

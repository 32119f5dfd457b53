/**
 * `npm run campaign`: runs every kind of long test (tools/campaign/plan.ts), and writes the results to tools/bench/results/campaign.json
 * and the manual. A step that fails does not stop the others. Exit codes: 0 all steps passed, 1 a step failed or has not
 * run, 64 invalid arguments.
 */
import { join, resolve } from "node:path";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { programArgs, ROOT, toolEntry } from "@/lib/cli/tools";
import { parseNames } from "@/tools/bench/api/options";
import { originNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import type { CampaignRun } from "@/tools/bench/runTables";
import { readFigures } from "@/tools/bench/stored";
import { runCampaign } from "@/tools/campaign/campaign";
import { KINDS, minutesOf, type Step, stepsOf, typed } from "@/tools/campaign/plan";
import { codeFingerprint, openProgress } from "@/tools/campaign/progress";
import { runStep } from "@/tools/campaign/runStep";
import { programOf, runWith, splitCommand } from "@/tools/help";

const NAMES = KINDS.map(({ name }) => name);
const OPTIONS = {
  only: { type: "text", what: "comma-separated list of the kinds to run", default: NAMES.join(",") },
  fresh: { type: "flag", what: "also repeat the steps that have passed or failed on this code" },
  list: { type: "flag", what: "print the steps and their commands, without running them" },
} as const satisfies Record<string, OptionSpec>;

const FOLDER = resolve(ROOT, ".cache/campaign");
/** Builds only if the build is out of date. */
const BUILD: Step = { id: "build", command: "test build", lane: "alone" };

process.exitCode = await runWith("campaign", OPTIONS, campaign);

async function campaign({ only, fresh, list }: Options<typeof OPTIONS>): Promise<number> {
  const names = parseNames("only", only, NAMES);
  if (!names.ok) {
    console.error(names.error);
    return EXIT_USAGE;
  }
  const kinds = KINDS.filter(({ name }) => names.value.includes(name));
  const steps = kinds.flatMap(stepsOf);
  if (list) {
    for (const { id, command } of steps) console.log(`${id.padEnd(12)} ${typed(command)}`);
    return 0;
  }
  if (names.value.includes("chaos") && !process.env.ROUNDTABLE_RELEASE) {
    console.error(
      "The chaos tests need the last release in ROUNDTABLE_RELEASE. `.ci/install` installs it and prints the variable.",
    );
    return EXIT_USAGE;
  }
  const progress = openProgress(FOLDER);
  if (fresh) for (const step of steps) progress.forget(step);
  console.log(`Estimated duration from the start: ${minutesOf(kinds)} min on two fast CPUs. Logs: ${FOLDER}`);
  const stopped = new AbortController();
  for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => stopped.abort());
  const { signal } = stopped;
  const run = (step: Step) =>
    runStep({ args: argsOf(step), logs: join(FOLDER, step.id), isBackground: step.lane === "background", signal });
  const passed = await runCampaign(kinds, {
    ...progress,
    signal,
    codeNow: () => codeFingerprint(ROOT),
    originNow,
    build: () => run(BUILD),
    run,
    publish,
    say: (line) => console.log(`${new Date().toTimeString().slice(0, 8)} ${line}`),
  });
  return passed ? 0 : 1;
}

/** The arguments for Node. They leave out npm, which would pass each signal on a second time. */
function argsOf({ id, command }: Step): readonly string[] {
  const words = command.split(" ");
  // Playwright empties its output folder at each start, so each step needs its own to keep what a failed test left.
  const output = `--output=${join(FOLDER, id)}`;
  if (words[0] === "playwright") return [toolEntry("@playwright/test"), ...words.slice(1), output];
  const { name, args } = splitCommand(words);
  return [...programArgs(programOf(name)), ...args, ...(name === "chaos" ? [output] : [])];
}

/** Replaces the stored run of the same kind, and keeps the others. */
function publish(run: CampaignRun): void {
  const known = [run, ...readFigures("campaign").runs];
  keepFigures("campaign", { runs: NAMES.flatMap((name) => known.find((each) => each.name === name) ?? []) });
}

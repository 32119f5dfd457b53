/**
 * `npm test`: runs the tests, and starts no further step after one has failed. `npm test -- unit types` runs
 * only the named steps. docs/internals/testing.md and tools/README.md describe the steps.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { removeFileSync } from "@/lib/base/files/rename";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import { isBundleFresh } from "@/lib/cli/build/bundle";
import { buildWithOffers } from "@/lib/cli/build/offers";
import { runCommand } from "@/lib/cli/command";
import { programArgs, ROOT, toolEntry } from "@/lib/cli/tools";
import { findBrowser } from "@/tools/browser/browser";
import { codeFingerprint } from "@/tools/campaign/progress";
import { helpText } from "@/tools/help";
import { affectedTests, changedFiles } from "@/tools/testing/affected";
import { RELEASE_FILES } from "@/tools/testing/release";
import { lineOf, type Remark, readRemarks } from "@/tools/testing/remarks";
import { countsIn, liveLog, openStepLog, type StepLog } from "@/tools/testing/stepLog";
import { sourcePaths, type Tier, tierOf } from "@/tools/testing/tiers";
import { checkTypes, PROJECTS, projectsAffectedBy } from "@/tools/testing/typeCheck";
import { WORKERS } from "@/tools/testing/workers";

/** Resolves to an exit code. */
type Run = (log: StepLog) => Promise<number>;

interface Step {
  readonly name: string;
  readonly run: Run;
  /** The later steps of `STEPS` run meanwhile. */
  readonly isBeside?: boolean;
}

interface Outcome {
  readonly name: string;
  readonly code: number;
  readonly listed: readonly Remark[];
}

interface Plan {
  readonly steps: readonly Step[];
  readonly maySkip: boolean;
  /** Records the parts that pass, so that the next run resumes. */
  readonly isRelease: boolean;
  readonly isVerbose: boolean;
}

const tool =
  (name: string, ...args: readonly string[]): Run =>
  (log) =>
    log.node([toolEntry(name), ...args]);
const script =
  (path: string, ...args: readonly string[]): Run =>
  (log) =>
    log.node([...programArgs(path), ...args]);
const vitest = (tiers: readonly Tier[], ...args: readonly string[]): Run =>
  tool("vitest", "run", ...tiers.map((tier) => `--project=${tier}:*`), ...args);
const biome = (...args: readonly string[]): Run => tool("@biomejs/biome", "check", "--error-on-warnings", ...args);
const playwright = (...args: readonly string[]): Run => tool("@playwright/test", "test", ...args);
/** Runs the later ones also if an earlier one fails, so that one run shows all failures. */
const inTurn =
  (...runs: readonly Run[]): Run =>
  async (log) => {
    let code = 0;
    for (const run of runs) code = Math.max(code, await run(log));
    return code;
  };

const isSpec = (path: string): boolean => path.endsWith(".spec.ts");
const exists = (path: string): boolean => existsSync(join(ROOT, path));

const SAMPLE = "--seeds 8 --changes 8 --windows 2 --envelopes 10 --forgeries 1 --twins 50 --effects 100".split(" ");
/** The chaos tests that kill a gateway, a browser or a tab, and do not depend on the machine's speed. */
const KILLS = ["chaos/gateway", "chaos/killed", "chaos/renderer"];
/** These do not depend on the machine's speed either. */
const OLDER_PROGRAMS = ["chaos/olderPrograms", "chaos/tableLife", "chaos/upgrade"];
const PARALLEL = [`--workers=${WORKERS.playwright}`, "--fully-parallel"];
const chaos = (files: readonly string[]): Run =>
  playwright("--config=e2e/chaos/playwright.config.ts", ...PARALLEL, ...files);

/** An up-to-date build is not rebuilt, because a running server may be using it. */
const BUILD: Step = {
  name: "build",
  run: (log) => (isBundleFresh() ? buildWithOffers() : script("tools/commands/build.ts")(log)),
};

/** The static checks of `npm run lint`. */
const CHECKS: readonly Step[] = [
  { name: "style", run: biome() },
  { name: "circles", run: script("tools/commands/circles.ts") },
  { name: "types", run: (log) => checkTypes(log, PROJECTS) },
  { name: "dead", run: tool("knip", "--config", "tools/testing/knip.config.ts", "--no-config-hints") },
];

const STEPS: readonly Step[] = [
  { name: "browser", run: announceBrowser },
  // The build leaves a CPU idle for much of its time.
  { name: "seeds", run: script("tools/commands/sim.ts", ...SAMPLE), isBeside: WORKERS.vitest > 1 },
  BUILD,
  { name: "tabs", run: playwright("--project=story", `--workers=${WORKERS.stories}`), isBeside: WORKERS.vitest > 1 },
  { name: "unit", run: vitest(["fast"]) },
  { name: "stories", run: vitest(["story"]) },
];

/** Steps that run only when they are named. `.ci/run` names `sim` and `system`. */
const OPTIONAL: readonly Step[] = [
  { name: "changed", run: checkChanged },
  { name: "affected", run: (log) => vitest(["fast", "slow"], ...affectedTests())(log) },
  { name: "sim", run: script("tools/commands/sim.ts") },
  { name: "system", run: (log) => testsIn(mainFiles(), "--grep-invert=@long")(log) },
  { name: "e2e", run: playwright("--grep-invert", "@long") },
  { name: "package", run: playwright("--project=package") },
  { name: "long", run: inTurn(vitest(["slow", "system"], "--tagsFilter", "long"), playwright("--grep", "@long")) },
];

/** The parts of `.ci/run release`. With `npm test` and `system`, they run every test outside the campaign once. */
const PARTS: readonly Step[] = [
  ...Object.entries(RELEASE_FILES).map(([name, files]) => ({ name, run: testsIn(files) })),
  { name: "variants", run: (log) => testsIn(mainFiles().filter(isSpec), "--grep=@long")(log) },
  { name: "timing", run: script("tools/commands/benchTiming.ts", "--drawn") },
  { name: "kills", run: chaos(KILLS) },
  { name: "older", run: chaos(OLDER_PROGRAMS) },
];
const NAMED = [...CHECKS, ...STEPS, ...OPTIONAL, ...PARTS];
/** Without the step `build`, Playwright's server would replace the build while other steps read it. */
const IMPLIED: Readonly<Record<string, readonly string[]>> = { tabs: ["build"], stories: ["build", "tabs"] };
const RELEASE = "release";
const NO_SKIPS = "--no-skips";
const VERBOSE = "--verbose";
const LOGS = ".cache/test-logs";
/** The published test vectors are not part of the project, so their tests may always be skipped. */
const NEEDS_VECTORS = /\bvectors\./;

const namesOf = (steps: readonly Step[]): string => steps.map(({ name }) => name).join(", ");
const USAGE = helpText("test", "[STEP ...] [options]", [
  ["STEP", `${namesOf(STEPS)} (default: all of these), ${namesOf([...CHECKS, ...OPTIONAL])}`],
  [`${RELEASE} [PART ...]`, `${namesOf(PARTS)} (default: those that have not passed on this code)`],
  [NO_SKIPS, "fail if a test is skipped, for example because it needs a program that is not installed"],
  [VERBOSE, `show all output at once, instead of writing it to ${LOGS}`],
]);

process.exitCode = await runCommand({ usage: USAGE, read: readPlan, run: test });

function readPlan(args: readonly string[]): Result<Plan, string> {
  const names = args.filter((arg) => arg !== NO_SKIPS && arg !== VERBOSE);
  const isRelease = names[0] === RELEASE;
  const steps = isRelease ? readRelease(names.slice(1)) : names.length === 0 ? ok(STEPS) : select(NAMED, names);
  const maySkip = !isRelease && !args.includes(NO_SKIPS);
  return steps.ok ? ok({ steps: steps.value, maySkip, isRelease, isVerbose: args.includes(VERBOSE) }) : steps;
}

/** A part that is named runs even if it has passed. */
function readRelease(names: readonly string[]): Result<readonly Step[], string> {
  const parts = names.length === 0 ? ok(PARTS.filter((part) => !existsSync(markerOf(part)))) : select(PARTS, names);
  if (!parts.ok) return parts;
  console.log(`Parts to run: ${namesOf(parts.value) || "none, because all have passed on this code"}.`);
  return ok([BUILD, ...parts.value]);
}

function select(steps: readonly Step[], names: readonly string[]): Result<readonly Step[], string> {
  const unknown = names.filter((name) => !steps.some((step) => step.name === name));
  if (unknown.length > 0) return err(`Unknown step: ${unknown.join(", ")}.`);
  const implied = names.flatMap((name) => IMPLIED[name] ?? []);
  return ok(steps.filter(({ name }) => names.includes(name) || implied.includes(name)));
}

/** This file exists if the part's last run on the present code has passed. Tests run the programs in the docs, so those count. */
function markerOf({ name }: Step): string {
  return join(ROOT, ".cache/release", codeFingerprint(ROOT, []), name);
}

async function test(plan: Plan): Promise<number> {
  const outcomes: Outcome[] = [];
  const running: Promise<unknown>[] = [];
  try {
    for (const step of plan.steps) {
      // Two runs of Playwright would delete each other's output.
      if (!STEPS.includes(step)) await Promise.all(running);
      if (outcomes.some(({ code }) => code !== 0)) break;
      const done = runStep(step, plan).then((outcome) => outcomes.push(outcome));
      running.push(done);
      // The output of two verbose steps would be mixed.
      if (!step.isBeside || plan.isVerbose) await done;
    }
  } finally {
    // Also after an exception, so that no browser or server outlives the command.
    await Promise.allSettled(running);
  }
  await Promise.all(running);

  const remarks = outcomes.flatMap(({ listed }) => listed);
  const retried = remarks.filter(({ type }) => type === "retried").length;
  const failed = outcomes.find(({ code }) => code !== 0);
  const verdict = failed
    ? `The step ${failed.name} failed. Not run: ${namesOf(plan.steps.slice(running.length)) || "none"}.`
    : `All steps passed in ${process.uptime().toFixed(0)} s. Retried tests: ${retried || "none"}.`;
  console.log(["", ...remarks.map(lineOf), verdict].join("\n"));
  return failed?.code ?? 0;
}

async function runStep(step: Step, plan: Plan): Promise<Outcome> {
  if (!plan.isRelease || step === BUILD) return runLogged(step, plan);
  const marker = markerOf(step);
  removeFileSync(marker);
  const outcome = await runLogged(step, plan);
  if (outcome.code === 0) createEmpty(marker);
  return outcome;
}

function createEmpty(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, "");
}

/** Prints the step's summary. Its whole output comes first if the step has failed, or has retried a test. */
async function runLogged({ name, run }: Step, { maySkip, isVerbose }: Plan): Promise<Outcome> {
  const startedMs = performance.now();
  const TEST_REMARKS = join(ROOT, LOGS, `${name}.ndjson`);
  createEmpty(TEST_REMARKS);
  const log = isVerbose
    ? liveLog({ TEST_REMARKS })
    : openStepLog(name, join(ROOT, LOGS, `${name}.log`), { TEST_REMARKS });
  const exitCode = await run(log);
  const output = log.close();
  const listed = readRemarks(TEST_REMARKS).filter(
    ({ type, file }) => type !== "skipped" || !(maySkip || NEEDS_VECTORS.test(file)),
  );
  const code = exitCode || Number(listed.some(({ type }) => type === "skipped"));
  if (exitCode !== 0 || listed.some(({ type }) => type === "retried")) console.log(output);
  const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
  console.log(`${code === 0 ? "ok  " : "FAIL"}  ${name.padEnd(9)} ${seconds.padStart(7)} s`);
  for (const line of countsIn(output)) console.log(`        ${line}`);
  return { name, code, listed };
}

/** All files but those of the release tier. */
function mainFiles(): readonly string[] {
  const later = Object.values(RELEASE_FILES).flat();
  return sourcePaths(ROOT).filter((path) => !later.includes(path));
}

/** Runs the browser, slow and system tests among the files. A runner that got no file would run all of its tests. */
function testsIn(files: readonly string[], ...playwrightArgs: readonly string[]): Run {
  const specs = files.filter(isSpec);
  const tests = files.filter((path) => tierOf(path) === "slow" || tierOf(path) === "system");
  return inTurn(
    ...(specs.length > 0 ? [playwright("--project=package", "--project=tabs", ...playwrightArgs, ...specs)] : []),
    ...(tests.length > 0 ? [vitest(["slow", "system"], ...tests)] : []),
  );
}

async function announceBrowser(): Promise<number> {
  try {
    console.log(`Browser: ${(await findBrowser()).executablePath}`);
    return 0;
  } catch (failure) {
    console.error(messageOf(failure));
    return 1;
  }
}

/** The linter leaves out the rules that make it read the whole project, which takes ten times as long. */
async function checkChanged(log: StepLog): Promise<number> {
  const changed = changedFiles();
  const config = "--config-path=tools/testing/biome.changed.json";
  const lint = biome(config, "--no-errors-on-unmatched", ...changed.filter(exists));
  return Math.max(await lint(log), await checkTypes(log, projectsAffectedBy(changed)));
}

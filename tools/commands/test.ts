/**
 * `npm test`: runs the checks and tests, cheapest first, and stops at the first step that fails. `npm test -- unit types` runs
 * only the named steps. docs/internals/testing.md describes the steps and their time budgets.
 */
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { err, ok, type Result } from "@/lib/base/result";
import { buildWithOffers } from "@/lib/cli/build/offers";
import { runCommand } from "@/lib/cli/command";
import { ROOT, runScript, runTool } from "@/lib/cli/tools";
import { findBrowser } from "@/tools/browser/browser";
import { codeFingerprint } from "@/tools/campaign/progress";
import { helpText } from "@/tools/help";
import { affectedTests, changedFiles } from "@/tools/testing/affected";
import { RELEASE_FILES } from "@/tools/testing/release";
import { lineOf, type Remark, takeRemarks } from "@/tools/testing/remarks";
import { sourcePaths, type Tier, tierOf } from "@/tools/testing/tiers";

/** Resolves to an exit code. */
type Run = () => Promise<number>;

interface Step {
  readonly name: string;
  readonly run: Run;
}

interface Plan {
  readonly steps: readonly Step[];
  readonly maySkip: boolean;
  /** Records the parts that pass, so that the next run resumes. */
  readonly isRelease: boolean;
}

const vitest = (tiers: readonly Tier[], ...args: readonly string[]): Promise<number> =>
  runTool("vitest", ["run", ...tiers.map((tier) => `--project=${tier}:*`), ...args]);
const biome = (...args: readonly string[]): Promise<number> =>
  runTool("@biomejs/biome", ["check", "--error-on-warnings", ...args]);
const playwright = (...args: readonly string[]): Promise<number> => runTool("@playwright/test", ["test", ...args]);
/** Runs the second also if the first fails, so that one run shows all failures. */
const both = async (first: Run, second: Run): Promise<number> => Math.max(await first(), await second());

const isSpec = (path: string): boolean => path.endsWith(".spec.ts");
const exists = (path: string): boolean => existsSync(join(ROOT, path));

const SAMPLE = "--seeds 8 --changes 8 --windows 2 --envelopes 10 --forgeries 1 --twins 50 --effects 100".split(" ");
/** The chaos tests that kill a gateway, a browser or a tab, and do not depend on the machine's speed. */
const KILLS = ["chaos/gateway", "chaos/killed", "chaos/renderer"];
/** These do not depend on the machine's speed either. */
const OLDER_PROGRAMS = ["chaos/olderPrograms", "chaos/tableLife"];
/** As many as playwright.config.ts runs. */
const PARALLEL = ["--workers=3", "--fully-parallel"];
const chaos = (files: readonly string[]): Promise<number> =>
  playwright("--config=playwright.chaos.config.ts", ...PARALLEL, ...files);

/** An up-to-date build is not rebuilt, because a running server may be using it. */
const BUILD: Step = { name: "build", run: () => buildWithOffers() };

const STEPS: readonly Step[] = [
  { name: "browser", run: announceBrowser },
  { name: "style", run: () => biome() },
  { name: "layers", run: () => runScript("tools/commands/layers.ts", ["--check"]) },
  { name: "types", run: checkTypes },
  { name: "dead", run: () => runTool("knip", ["--no-config-hints"]) },
  { name: "unit", run: () => vitest(["fast"]) },
  { name: "seeds", run: () => runScript("tools/commands/sim.ts", SAMPLE) },
  BUILD,
  {
    name: "stories",
    // The tabs mostly wait for rounds, so the other stories run beside them.
    run: async () => Math.max(...(await Promise.all([vitest(["story"]), playwright("--project=story")]))),
  },
];

/** Steps that run only when they are named. `.ci/run` names `sim` and `system`. */
const OPTIONAL: readonly Step[] = [
  { name: "changed", run: () => biome("--no-errors-on-unmatched", ...changedFiles().filter(exists)) },
  { name: "affected", run: () => vitest(["fast", "slow"], ...affectedTests()) },
  { name: "sim", run: () => runScript("tools/commands/sim.ts") },
  { name: "system", run: () => runFiles(mainFiles(), "--grep-invert=@long") },
  { name: "e2e", run: () => playwright("--grep-invert", "@long") },
  { name: "package", run: () => playwright("--project=package") },
  {
    name: "long",
    run: () =>
      both(
        () => vitest(["slow", "system"], "--tagsFilter", "long"),
        () => playwright("--grep", "@long"),
      ),
  },
];

/** The parts of `.ci/run release`. With `npm test` and `system`, they run every test outside the campaign once. */
const PARTS: readonly Step[] = [
  ...Object.entries(RELEASE_FILES).map(([name, files]) => ({ name, run: () => runFiles(files) })),
  { name: "variants", run: () => runFiles(mainFiles().filter(isSpec), "--grep=@long") },
  { name: "kills", run: () => chaos(KILLS) },
  { name: "older", run: () => chaos(OLDER_PROGRAMS) },
];
const NAMED = [...STEPS, ...OPTIONAL, ...PARTS];
const RELEASE = "release";
const NO_SKIPS = "--no-skips";
/** The published test vectors are not part of the project, so their tests may always be skipped. */
const NEEDS_VECTORS = /\bvectors\./;

const namesOf = (steps: readonly Step[]): string => steps.map(({ name }) => name).join(", ");
const USAGE = helpText("test", "[STEP ...] [options]", [
  ["STEP", `${namesOf(STEPS)} (default: all of these), ${namesOf(OPTIONAL)}`],
  [`${RELEASE} [PART ...]`, `${namesOf(PARTS)} (default: those that have not passed on this code)`],
  [NO_SKIPS, "fail if a test is skipped, for example because it needs a program that is not installed"],
]);

process.exitCode = await runCommand({ usage: USAGE, read: readPlan, run: test });

function readPlan(args: readonly string[]): Result<Plan, string> {
  const names = args.filter((arg) => arg !== NO_SKIPS);
  if (names[0] === RELEASE) return readRelease(names.slice(1));
  const steps = names.length === 0 ? ok(STEPS) : select(NAMED, names);
  return steps.ok ? ok({ steps: steps.value, maySkip: !args.includes(NO_SKIPS), isRelease: false }) : steps;
}

/** A part that is named runs even if it has passed. */
function readRelease(names: readonly string[]): Result<Plan, string> {
  const parts = names.length === 0 ? ok(PARTS.filter((part) => !existsSync(markerOf(part)))) : select(PARTS, names);
  if (!parts.ok) return parts;
  console.log(`Parts to run: ${namesOf(parts.value) || "none, because all have passed on this code"}.`);
  return ok({ steps: [BUILD, ...parts.value], maySkip: false, isRelease: true });
}

function select(steps: readonly Step[], names: readonly string[]): Result<readonly Step[], string> {
  const unknown = names.filter((name) => !steps.some((step) => step.name === name));
  if (unknown.length > 0) return err(`Unknown step: ${unknown.join(", ")}.`);
  return ok(steps.filter((step) => names.includes(step.name)));
}

/** This file exists if the part's last run on the present code has passed. Tests run the programs in the docs, so those count. */
function markerOf({ name }: Step): string {
  return join(ROOT, ".cache/release", codeFingerprint(ROOT, []), name);
}

async function test({ steps, maySkip, isRelease }: Plan): Promise<number> {
  const isListed = ({ type, file }: Remark): boolean => type !== "skipped" || !(maySkip || NEEDS_VECTORS.test(file));
  const rows: string[] = [];
  const remarks: Remark[] = [];
  let code = 0;
  takeRemarks(); // A runner that was started directly has left its own.
  for (const step of steps) {
    console.log(`\n── ${step.name} ${"─".repeat(Math.max(0, 60 - step.name.length))}`);
    const startedMs = performance.now();
    const marker = isRelease && step !== BUILD ? markerOf(step) : null;
    if (marker !== null) rmSync(marker, { force: true });
    code = await step.run();
    const listed = takeRemarks().filter(isListed);
    remarks.push(...listed);
    if (listed.some(({ type }) => type === "skipped")) code ||= 1;
    if (marker !== null && code === 0) {
      mkdirSync(dirname(marker), { recursive: true });
      writeFileSync(marker, "");
    }
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    rows.push(`${code === 0 ? "ok  " : "FAIL"}  ${step.name.padEnd(9)} ${seconds.padStart(7)} s`);
    if (code !== 0) break;
  }
  const left = steps.slice(rows.length).map((step) => `–     ${step.name.padEnd(9)} not run`);
  console.log(["", ...rows, ...left, ...remarks.map(lineOf)].join("\n"));
  return code;
}

/** All files but those of the release tier. */
function mainFiles(): readonly string[] {
  const later = Object.values(RELEASE_FILES).flat();
  return sourcePaths(ROOT).filter((path) => !later.includes(path));
}

/** Runs the browser, slow and system tests among the files. A runner that got no file would run all of its tests. */
function runFiles(files: readonly string[], ...playwrightArgs: readonly string[]): Promise<number> {
  const specs = files.filter(isSpec);
  const tests = files.filter((path) => tierOf(path) === "slow" || tierOf(path) === "system");
  return both(
    async () => (specs.length > 0 ? playwright("--project=package", "--project=tabs", ...playwrightArgs, ...specs) : 0),
    async () => (tests.length > 0 ? vitest(["slow", "system"], ...tests) : 0),
  );
}

async function announceBrowser(): Promise<number> {
  try {
    console.log((await findBrowser()).executablePath);
    return 0;
  } catch (failure) {
    console.error(failure instanceof Error ? failure.message : failure);
    return 1;
  }
}

/** Generates the route types, and then checks the three independent TypeScript projects in parallel. */
async function checkTypes(): Promise<number> {
  const generated = await runTool("next", ["typegen"]);
  if (generated !== 0) return generated;
  const configs = ["tsconfig.core.json", "tsconfig.worker.json", "tsconfig.json"];
  // Each checker resolves the shared types again, so the default of four wastes time on two CPUs.
  const codes = await Promise.all(configs.map((config) => runTool("typescript", ["-p", config, "--checkers", "2"])));
  return Math.max(...codes);
}

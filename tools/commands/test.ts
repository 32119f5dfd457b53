/**
 * `npm test`: runs the checks and tests, cheapest first, and stops at the first step that fails. `npm test -- unit types` runs
 * only the named steps. docs/internals/testing.md describes the steps and their time budgets.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { err, ok, type Result } from "@/lib/base/result";
import { buildWithOffers } from "@/lib/cli/build/offers";
import { runCommand } from "@/lib/cli/command";
import { ROOT, runScript, runTool } from "@/lib/cli/tools";
import { findBrowser } from "@/tools/browser/browser";
import { helpText } from "@/tools/help";
import { affectedTests, changedFiles } from "@/tools/testing/affected";
import { lineOf, type Remark, takeRemarks } from "@/tools/testing/remarks";
import type { Tier } from "@/tools/testing/tiers";

/** Resolves to an exit code. */
type Run = () => Promise<number>;

interface Step {
  readonly name: string;
  readonly run: Run;
}

interface Plan {
  readonly steps: readonly Step[];
  readonly maySkip: boolean;
}

const vitest = (tiers: readonly Tier[], ...args: readonly string[]): Promise<number> =>
  runTool("vitest", ["run", ...tiers.map((tier) => `--project=${tier}:*`), ...args]);
const biome = (...args: readonly string[]): Promise<number> =>
  runTool("@biomejs/biome", ["check", "--error-on-warnings", ...args]);
const playwright = (...args: readonly string[]): Promise<number> => runTool("@playwright/test", ["test", ...args]);
/** Runs the second also if the first fails, so that one run shows all failures. */
const both = async (first: Run, second: Run): Promise<number> => Math.max(await first(), await second());

const exists = (path: string): boolean => existsSync(join(ROOT, path));

const SAMPLE = "--seeds 8 --changes 8 --windows 2 --envelopes 10 --forgeries 1 --twins 50 --effects 100".split(" ");
/** The chaos tests that kill a gateway, a browser or a tab, and do not depend on the machine's speed. */
const KILLS = ["chaos/gateway", "chaos/killed", "chaos/renderer"];
/** These do not depend on the machine's speed either. */
const OLDER_PROGRAMS = process.env.ROUNDTABLE_RELEASE ? ["chaos/olderPrograms", "chaos/tableLife"] : [];
/** As many as playwright.config.ts runs. */
const PARALLEL = ["--workers=3", "--fully-parallel"];

const STEPS: readonly Step[] = [
  { name: "browser", run: announceBrowser },
  { name: "style", run: () => biome() },
  { name: "layers", run: () => runScript("tools/commands/layers.ts", ["--check"]) },
  { name: "types", run: checkTypes },
  { name: "dead", run: () => runTool("knip", ["--no-config-hints"]) },
  { name: "unit", run: () => vitest(["fast"]) },
  { name: "seeds", run: () => runScript("tools/commands/sim.ts", SAMPLE) },
  // An up-to-date build is not rebuilt, because a running server may be using it.
  { name: "build", run: () => buildWithOffers() },
  {
    name: "stories",
    // The tabs mostly wait for rounds, so the other stories run beside them.
    run: async () => Math.max(...(await Promise.all([vitest(["story"]), playwright("--project=story")]))),
  },
];

/** Steps that run only when they are named. `.ci/run` names `system` and `kills`, and then runs the simulator. */
const OPTIONAL: readonly Step[] = [
  { name: "changed", run: () => biome("--no-errors-on-unmatched", ...changedFiles().filter(exists)) },
  { name: "affected", run: () => vitest(["fast"], ...affectedTests()) },
  { name: "sim", run: () => runScript("tools/commands/sim.ts") },
  {
    name: "kills",
    run: () => playwright("--config=playwright.chaos.config.ts", ...PARALLEL, ...KILLS, ...OLDER_PROGRAMS),
  },
  {
    name: "system",
    run: () =>
      both(
        () => playwright("--project=package", "--project=tabs"),
        () => vitest(["slow", "system"]),
      ),
  },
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
const NAMED = [...STEPS, ...OPTIONAL];
const NO_SKIPS = "--no-skips";
/** The published test vectors are not part of the project, so their tests may always be skipped. */
const NEEDS_VECTORS = /\bvectors\./;

const namesOf = (steps: readonly Step[]): string => steps.map(({ name }) => name).join(", ");
const USAGE = helpText("test", "[STEP ...] [options]", [
  ["STEP", `${namesOf(STEPS)} (default: all of these), ${namesOf(OPTIONAL)}`],
  [NO_SKIPS, "fail if a test is skipped, for example because it needs a program that is not installed"],
]);

process.exitCode = await runCommand({ usage: USAGE, read: readPlan, run: test });

function readPlan(args: readonly string[]): Result<Plan, string> {
  const names = args.filter((arg) => arg !== NO_SKIPS);
  const unknown = names.filter((name) => !NAMED.some((step) => step.name === name));
  if (unknown.length > 0) return err(`Unknown step: ${unknown.join(", ")}.`);
  const steps = names.length === 0 ? STEPS : NAMED.filter((step) => names.includes(step.name));
  return ok({ steps, maySkip: !args.includes(NO_SKIPS) });
}

async function test({ steps, maySkip }: Plan): Promise<number> {
  const isListed = ({ type, file }: Remark): boolean => type !== "skipped" || !(maySkip || NEEDS_VECTORS.test(file));
  const rows: string[] = [];
  const remarks: Remark[] = [];
  let code = 0;
  takeRemarks(); // A runner that was started directly has left its own.
  for (const step of steps) {
    console.log(`\n── ${step.name} ${"─".repeat(Math.max(0, 60 - step.name.length))}`);
    const startedMs = performance.now();
    code = await step.run();
    remarks.push(...takeRemarks().filter(isListed));
    if (remarks.some(({ type }) => type === "skipped")) code ||= 1;
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    rows.push(`${code === 0 ? "ok  " : "FAIL"}  ${step.name.padEnd(8)} ${seconds.padStart(7)} s`);
    if (code !== 0) break;
  }
  const left = steps.slice(rows.length).map((step) => `–     ${step.name.padEnd(8)} not run`);
  console.log(["", ...rows, ...left, ...remarks.map(lineOf)].join("\n"));
  return code;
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

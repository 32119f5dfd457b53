/**
 * `npm test`: runs the checks and tests, cheapest first, and stops at the first failure. `npm test -- unit types` runs
 * only the named steps. Each tool's configuration defines what its step checks. Tests with the tag `long` are left to
 * `npm test -- long`, so that `npm test` ends within 20 minutes on two CPUs.
 */
import { err, ok, type Result } from "@/lib/base/result";
import { buildBundle, isBundleFresh } from "@/lib/cli/build/bundle";
import { runCommand } from "@/lib/cli/command";
import { runScript, runTool } from "@/lib/cli/tools";
import { findBrowser } from "@/tools/browser/browser";
import { helpText } from "@/tools/help";

interface Step {
  readonly name: string;
  /** Resolves to an exit code. */
  readonly run: () => Promise<number>;
}

const STEPS: readonly Step[] = [
  { name: "browser", run: announceBrowser },
  { name: "style", run: () => runTool("@biomejs/biome", ["check", "--error-on-warnings"]) },
  { name: "layers", run: () => runScript("tools/commands/layers.ts", ["--check"]) },
  { name: "types", run: checkTypes },
  { name: "dead", run: () => runTool("knip", ["--no-config-hints"]) },
  { name: "unit", run: () => runTool("vitest", ["run", "--tagsFilter", "!long"]) },
  { name: "sim", run: () => runScript("tools/commands/sim.ts") },
  // An up-to-date build is not rebuilt, because a running server may be using it.
  { name: "build", run: async () => (isBundleFresh() ? 0 : buildBundle()) },
  { name: "e2e", run: () => runTool("@playwright/test", ["test", "--grep-invert", "@long"]) },
];

/** Steps that run only when they are named. */
const OPTIONAL: readonly Step[] = [
  { name: "package", run: () => runTool("@playwright/test", ["test", "--project", "package"]) },
  { name: "long", run: runLongTests },
];
const NAMED = [...STEPS, ...OPTIONAL];

const namesOf = (steps: readonly Step[]): string => steps.map(({ name }) => name).join(", ");
const USAGE = helpText("test", "[STEP ...]", [
  ["STEP", `${namesOf(STEPS)} (default: all of these), ${namesOf(OPTIONAL)}`],
]);

process.exitCode = await runCommand({ usage: USAGE, read: readSteps, run: test });

function readSteps(names: readonly string[]): Result<readonly Step[], string> {
  const unknown = names.filter((name) => !NAMED.some((step) => step.name === name));
  if (unknown.length > 0) return err(`Unknown step: ${unknown.join(", ")}.`);
  return ok(names.length === 0 ? STEPS : NAMED.filter((step) => names.includes(step.name)));
}

async function test(chosen: readonly Step[]): Promise<number> {
  const rows: string[] = [];
  let code = 0;
  for (const step of chosen) {
    console.log(`\n── ${step.name} ${"─".repeat(Math.max(0, 60 - step.name.length))}`);
    const startedMs = performance.now();
    if (code === 0) code = await step.run();
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    rows.push(`${code === 0 ? "ok  " : "FAIL"}  ${step.name.padEnd(8)} ${seconds.padStart(7)} s`);
    if (code !== 0) break;
  }
  const left = chosen.slice(rows.length).map((step) => `–     ${step.name.padEnd(8)} not run`);
  console.log(["", ...rows, ...left].join("\n"));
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
  const codes = await Promise.all(configs.map((config) => runTool("typescript", ["-p", config])));
  return Math.max(...codes);
}

/** Runs the tests that the steps `unit` and `e2e` omit. */
async function runLongTests(): Promise<number> {
  const code = await runTool("vitest", ["run", "--tagsFilter", "long"]);
  return code === 0 ? runTool("@playwright/test", ["test", "--grep", "@long"]) : code;
}

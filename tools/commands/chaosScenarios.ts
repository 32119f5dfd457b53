/**
 * `npm run chaos -- scenarios`: runs the lab's scenarios, or only the named ones, on four real tabs. Exit codes: 0 all passed, 1
 * at least one failed, 64 invalid arguments.
 */
import type { StdioOptions } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { removeFileSync } from "@/lib/base/files/rename";
import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import { upperMedian } from "@/lib/base/statistics";
import { runCommand } from "@/lib/cli/command";
import { QUIET_ENV, ROOT, run, toolEntry } from "@/lib/cli/tools";
import { SCENARIOS } from "@/lib/scenarios/all";
import { helpText } from "@/tools/help";

const REPORT = "test-results/scenarios.json";
/** An upper limit that catches typing mistakes. */
const TIMES_MAX = 1_000;
const USAGE = helpText("chaos scenarios", "[SCENARIO ...] [options]", [
  ["SCENARIO", `${SCENARIOS.map(({ id }) => id).join(", ")} (default: all)`],
  ["--times <n>", `runs per scenario (1 to ${TIMES_MAX}; default: 1)`],
  ["--json", "print the results as JSON"],
]);

interface CommandOptions {
  /** The scenarios to run. An empty list means all. */
  readonly ids: readonly string[];
  readonly times: number;
  readonly json: boolean;
}

interface Suite {
  readonly suites?: readonly Suite[];
  readonly specs?: readonly { readonly title: string; readonly ok: boolean; readonly tests: readonly Test[] }[];
}

interface Test {
  readonly results: readonly { readonly duration: number }[];
  readonly annotations: readonly { readonly type: string; readonly description?: string }[];
}

export interface Row {
  readonly id: string;
  passed: number;
  times: number;
  readonly ms: number[];
  /** For each failed round, the time from its deadline until a quorum had nullified it. */
  readonly overMs: number[];
}

/** The part of e2e/helpers/stage.ts's outcome that is reported here. */
interface Outcome {
  readonly ms: number;
  readonly failed: readonly { readonly overMs: number }[];
}

/**
 * On an idle machine, a failed round ends within this time after its deadline. Slower rounds are reported but do not
 * fail the run.
 */
const ROUND_SLACK_MS = 300;

process.exitCode = await runCommand({ usage: USAGE, read: readOptions, run: scenarios });

function readOptions(args: readonly string[]): Result<CommandOptions, string> {
  const at = args.indexOf("--times");
  const times = at < 0 ? 1 : Number(args[at + 1]);
  const ids = args.filter((arg, i) => arg !== "--json" && arg !== "--times" && (at < 0 || i !== at + 1));
  const unknown = ids.filter((id) => !SCENARIOS.some((scenario) => scenario.id === id));
  if (unknown.length > 0) return err(`Unknown scenario: ${unknown.join(", ")}.`);
  if (!Number.isInteger(times) || times < 1 || times > TIMES_MAX)
    return err(`Invalid --times ${args[at + 1]}: expected an integer from 1 to ${TIMES_MAX}.`);
  return ok({ ids, times, json: args.includes("--json") });
}

async function scenarios({ ids, times, json }: CommandOptions): Promise<number> {
  const env = {
    ...QUIET_ENV,
    ROUNDTABLE_SCENARIOS: ids.length === 0 ? "all" : ids.join(","),
    ROUNDTABLE_SCENARIO_TIMES: String(times),
    PLAYWRIGHT_JSON_OUTPUT_FILE: resolve(ROOT, REPORT),
  };
  // Removes the report of an earlier run, in case this one writes none.
  removeFileSync(env.PLAYWRIGHT_JSON_OUTPUT_FILE);
  const reporter = json ? "json" : "list,json";
  // No retries: a scenario that passes only the second time has failed.
  const call = ["test", "e2e/break/scenarios.spec.ts", `--reporter=${reporter}`, "--retries=0"];
  // With --json, stdout contains only the results, so Playwright's progress goes to stderr.
  const stdio: StdioOptions = json ? ["inherit", process.stderr.fd, "inherit"] : "inherit";
  await run(process.execPath, [toolEntry("@playwright/test"), ...call], { env, stdio });
  if (!existsSync(env.PLAYWRIGHT_JSON_OUTPUT_FILE)) {
    console.error("The run was interrupted, so there are no results.");
    return 1;
  }
  const rows = rowsOf(JSON.parse(readFileSync(resolve(ROOT, REPORT), "utf8")) as Suite);
  if (json) console.log(JSON.stringify(rows, null, 1));
  else for (const row of rows) console.log(wordsOf(row));
  return rows.length > 0 && rows.every(({ passed, times: all }) => passed === all) ? 0 : 1;
}

function rowsOf(suite: Suite): Row[] {
  const rows = new Map<string, Row>();
  const visit = ({ suites = [], specs = [] }: Suite): void => {
    for (const { title, ok, tests } of specs) {
      const id = title.slice(0, title.indexOf(":"));
      const row = rows.get(id) ?? { id, passed: 0, times: 0, ms: [], overMs: [] };
      rows.set(id, row);
      row.times++;
      row.passed += Number(ok);
      for (const { annotations } of tests) {
        const outcome = annotations.find(({ type }) => type === "outcome")?.description;
        if (outcome === undefined) continue;
        const { ms, failed } = JSON.parse(outcome) as Outcome;
        row.ms.push(ms);
        row.overMs.push(...failed.map(({ overMs }) => overMs));
      }
    }
    for (const inner of suites) visit(inner);
  };
  visit(suite);
  return [...rows.values()];
}

function wordsOf({ id, passed, times, ms, overMs }: Row): string {
  const plays = `${id.padEnd(18)} ${passed} of ${times}, ${upperMedian(ms) ?? 0} ms`;
  if (overMs.length === 0) return plays;
  const late = overMs.filter((over) => over > ROUND_SLACK_MS).length;
  const most = Math.max(...overMs);
  return `${plays}; ${countOf(overMs.length, "failed round")}, nullified ${upperMedian(overMs)} ms after the deadline (median; maximum ${most} ms; ${late} over ${ROUND_SLACK_MS} ms)`;
}

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { VERSION } from "@/lib/base/version";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { RULES_VERSION } from "@/lib/trace/rules";
import { splitCommand } from "@/tools/help";
import { flagsIn, readHelp } from "@/tools/testing/help";
import { comparableRuns, machineNow, originNow } from "./origin";
import { isOutdated, releaseLabel } from "./runTables";
import { readFigures, sourcesOf, staleResults, staleText } from "./stored";
import { BENCHMARKS, commandsOf, SUITE } from "./suite";

test.each(BENCHMARKS)("every stored result of the benchmark '%s' records a commit and a release", (name) => {
  expect(sourcesOf(name).length).toBeGreaterThan(0);
  for (const { commit, release } of sourcesOf(name))
    expect(`${commit} ${release}`).toMatch(/^[0-9a-f]{7}\S* \d+\.\d+\.\d+$/);
});

test("every stored result of the test campaign records a commit and an existing version of the protocol rules", () => {
  const versions = Array.from({ length: RULES_VERSION }, (_, i) => i + 1);
  for (const { name, commit, rulesVersion } of readFigures("campaign").runs) {
    expect(commit, name).toMatch(/^[0-9a-f]{7}/);
    expect(versions, name).toContain(rulesVersion);
  }
});

test("a new benchmark run is listed only with stored runs of the same release, machine and Node version", () => {
  const [current, old] = [originNow(), { ...originNow(), release: "1.0.0" }];
  const stored = { ...machineNow(), runs: [old, current] };
  expect(comparableRuns(stored)).toEqual([current]);
  expect(comparableRuns({ ...stored, machine: "another" })).toEqual([]);
  expect(comparableRuns({ ...stored, node: "1.0.0" })).toEqual([]);
});

test("the full benchmark suite saves every result and is planned for at most 70 minutes, and its smoke test saves nothing", () => {
  for (const smoke of [false, true])
    for (const command of commandsOf(BENCHMARKS, { smoke })) expect(command.includes("--save"), command).toBe(!smoke);
  expect(BENCHMARKS.reduce((sum, name) => sum + SUITE[name].minutes, 0)).toBeLessThanOrEqual(70);
});

test("every command of the benchmark suite lists the flags that the suite passes in its --help", async () => {
  const help = await readHelp();
  for (const command of [false, true].flatMap((smoke) => commandsOf(BENCHMARKS, { smoke }))) {
    const taken = flagsIn(help.get(splitCommand(command.split(" ")).name) ?? "");
    expect(taken, command).toEqual(expect.arrayContaining([...flagsIn(command)]));
  }
});

test.each([
  ["the current release and protocol rules is not marked as outdated", VERSION, RULES_VERSION, false, VERSION],
  ["older protocol rules is marked as outdated", VERSION, RULES_VERSION - 1, true, `${VERSION} (outdated)`],
  ["an older release is marked as outdated", "1.0.0", RULES_VERSION, true, "1.0.0 (outdated)"],
])("a benchmark result from %s", (_, release, rulesVersion, stale, label) => {
  const run = { commit: "1234567", release, rulesVersion };
  expect([isOutdated(run), releaseLabel(run)]).toEqual([stale, label]);
});

test("a new result has the current release and rules version", () => {
  expect(originNow()).toMatchObject({ release: VERSION, rulesVersion: RULES_VERSION });
});

test("the list of stale results names the file and the command of each, or says that there is none", () => {
  const run = {
    file: "tools/bench/results/a.json",
    command: "npm run a",
    commit: "1234567",
    release: "1.0.0",
    rulesVersion: 8,
  };
  expect(staleText([run])).toMatch(
    /^\| tools\/bench\/results\/a\.json +\| release 1\.0\.0, rules version 8 +\| npm run a +\|$/m,
  );
  expect(staleText([])).toMatch(/^All stored results are current/);
});

test("npm run bench -- --stale prints exactly the stale results", async () => {
  const args = [...programArgs("tools/commands/bench.ts"), "--stale", "--json"];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: ROOT });
  expect(JSON.parse(stdout)).toEqual(staleResults());
});

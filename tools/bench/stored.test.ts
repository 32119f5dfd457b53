import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { RULES_VERSION } from "@/lib/trace/rules";
import { isStale, originNow, rulesLabel } from "./origin";
import { readFigures, staleText, storedResults } from "./stored";

test("every file in bench/ is covered, and every result has a commit and a rules version that exists", () => {
  const results = storedResults();
  const files = readdirSync(resolve(ROOT, "bench")).map((name) => `bench/${name}`);
  const empty = readFigures("api").runs.length === 0 ? ["bench/api.json"] : [];
  expect(new Set([...results.map(({ file }) => file), ...empty])).toEqual(new Set(files));
  const versions = [null, ...Array.from({ length: RULES_VERSION }, (_, i) => i + 1)];
  for (const { command, commit, rulesVersion } of results) {
    expect(commit, command).toMatch(/^[0-9a-f]{7}/);
    expect(versions, command).toContain(rulesVersion);
  }
});

test.each([
  [RULES_VERSION, false, `${RULES_VERSION}`],
  [RULES_VERSION - 1, true, `${RULES_VERSION - 1} (outdated)`],
  [null, true, "unknown (outdated)"],
])("a result with rules version %s is stale: %s", (rulesVersion, stale, label) => {
  const source = { commit: "1234567", rulesVersion };
  expect([isStale(source), rulesLabel(source)]).toEqual([stale, label]);
});

test("a new result has the current rules version", () => {
  expect(originNow().rulesVersion).toBe(RULES_VERSION);
});

test("the list of stale results names the file and the command of each, or says that there is none", () => {
  const result = { file: "bench/long.json", command: "npm run bench:long", commit: "1234567", rulesVersion: 8 };
  expect(staleText([result])).toMatch(/^\| bench\/long\.json +\| 8 +\| npm run bench:long +\|$/m);
  expect(staleText([])).toMatch(/^All stored results were measured with the current rules/);
});

test("npm run bench -- --stale prints exactly the stale results", async () => {
  const args = [...programArgs("tools/commands/bench.ts"), "--stale", "--json"];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: ROOT });
  expect(JSON.parse(stdout)).toEqual(storedResults().filter(({ rulesVersion }) => rulesVersion !== RULES_VERSION));
}, 60_000);

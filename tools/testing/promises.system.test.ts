/** Plants the bug of each promise in a copy of the sources, and runs the file of `npm test` that must find it. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import type { JsonTestResults } from "vitest/node";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT, toolEntry } from "@/lib/cli/tools";
import { startProcess } from "@/tools/harness/process";
import { applyEdits, plant } from "@/tools/sim/overlay";
import { PROMISES } from "./promises";

// All bugs share one copy, so that Vitest compiles the sources once.
const { root, remove } = plant({ name: "no bug", edits: [] });
const copy = (path: string): void => copyTree(join(ROOT, path), join(root, path));
for (const path of ["app", "docs", "e2e", "examples", "public", "vitest.config.ts"]) copy(path);
afterAll(remove);

test("the tests that guard the guarantees of README.md and SECURITY.md pass if no bug is planted", {
  timeout: 900_000,
}, async () => {
  expect(await failuresOf(PROMISES.map((promise) => promise.test))).toEqual([]);
});

test.for(PROMISES.map((promise) => [promise.name, promise] as const))(
  "a test fails if a planted bug breaks the documented guarantee '%s'",
  { retry: 0 },
  async ([, promise]) => {
    onTestFinished(() => {
      for (const { file } of promise.edits) copy(file);
    });
    applyEdits(root, promise);
    expect(await failuresOf([promise.test])).not.toEqual([]);
  },
);

/** The names of the failed tests. A file that does not compile has none. */
async function failuresOf(files: readonly string[]): Promise<readonly string[]> {
  const report = join(root, "report.json");
  rmSync(report, { force: true });
  const args = [toolEntry("vitest"), "run", "--bail=1", "--retry=0", "--reporter=json", `--outputFile=${report}`];
  const run = startProcess(process.execPath, [...args, ...files], { cwd: root, stderr: "ignore", group: true });
  // A bug can make a test loop for ever.
  onTestFinished(async () => void (await run.end("SIGKILL")));
  await run.ended;
  const { testResults }: JsonTestResults = JSON.parse(readFileSync(report, "utf8"));
  const tests = testResults.flatMap((file) => file.assertionResults);
  return tests.filter(({ status }) => status === "failed").map(({ fullName }) => fullName);
}

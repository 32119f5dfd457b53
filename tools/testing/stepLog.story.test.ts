import { join } from "node:path";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { countsIn, openStepLog } from "./stepLog";

test("a test step's log has the stdout and stderr of all its programs, and its summary has only the test counts", async () => {
  const folder = testFolder();
  const log = openStepLog("stories", join(folder, "stories.log"));
  const codes = [
    await log.node(["-p", String.raw`"WARN 3 passed by\n\x1b[2m Tests \x1b[22m 7 passed (7)"`]),
    await log.node(["-e", "console.error('  2 passed (1.5m)'); process.exitCode = 3"]),
  ];
  const output = log.close();
  expect(codes).toEqual([0, 3]);
  expect(output).toBe("WARN 3 passed by\n Tests  7 passed (7)\n  2 passed (1.5m)\n");
  expect(countsIn(output)).toEqual(["Tests  7 passed (7)", "2 passed (1.5m)"]);
});

test("the summary of a simulation has its totals and its verdict, but not its progress", () => {
  const totals = "8 runs in 2.0 s, 0 virtual hours: forks (8)";
  const output = `… 4 runs, 0 violations\n${totals}\n1 run made twice, 0 differed\nNo violation.\n`;
  expect(countsIn(output)).toEqual([totals, "No violation."]);
});

/** A Vitest reporter for the files' times, and the skipped and retried tests. It also prints why the first attempt of a retried test failed. */
import type { Reporter } from "vitest/node";
import { addRemarks } from "./remarks";
import { printTimes } from "./times";

export default class implements Reporter {
  onTestCaseResult: NonNullable<Reporter["onTestCaseResult"]> = (test) => {
    const where = { file: test.module.relativeModuleId, test: test.fullName };
    const { state, errors = [] } = test.result();
    if (state === "skipped") addRemarks([{ type: "skipped", ...where }]);
    if (test.diagnostic()?.flaky !== true) return;
    addRemarks([{ type: "retried", ...where }]);
    for (const { stack, message } of errors) console.error(`First attempt of ${where.test}: ${stack ?? message}`);
  };

  onTestRunEnd: NonNullable<Reporter["onTestRunEnd"]> = (modules) =>
    printTimes(
      modules.map((file) => {
        const { prepareDuration, setupDuration, collectDuration, duration } = file.diagnostic();
        return [file.relativeModuleId, prepareDuration + setupDuration + collectDuration + duration];
      }),
    );
}

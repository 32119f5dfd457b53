/** A Vitest reporter for the files' times, and the failed, skipped and retried tests. It also prints why a first attempt failed. */
import type { Reporter } from "vitest/node";
import { addRemarks } from "./remarks";
import { printTimes } from "./times";

export default class implements Reporter {
  onTestCaseResult: NonNullable<Reporter["onTestCaseResult"]> = (test) => {
    const where = { file: test.module.relativeModuleId, test: test.fullName };
    const { state, errors = [] } = test.result();
    if (state === "skipped") addRemarks([{ type: "skipped", ...where }]);
    if (state === "failed") addRemarks([{ type: "failed", ...where, error: errors.at(-1)?.message }]);
    if (test.diagnostic()?.flaky !== true || test.options.fails) return;
    addRemarks([{ type: "retried", ...where, error: errors[0]?.message }]);
    for (const { stack, message } of errors) console.error(`First attempt of ${where.test}: ${stack ?? message}`);
  };

  onTestRunEnd: NonNullable<Reporter["onTestRunEnd"]> = (modules, unhandled) => {
    const outside = [
      ...modules.flatMap((file) => file.errors().map(({ message }) => [file.relativeModuleId, message] as const)),
      ...unhandled.map(({ message }) => ["any file", message] as const),
    ];
    addRemarks(outside.map(([file, error]) => ({ type: "failed", file, test: "outside a test", error })));
    printTimes(
      modules.map((file) => {
        const { prepareDuration, setupDuration, collectDuration, duration } = file.diagnostic();
        return [file.relativeModuleId, prepareDuration + setupDuration + collectDuration + duration];
      }),
    );
  };
}

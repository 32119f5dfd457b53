/** A Vitest reporter for the skipped and retried tests. It also prints why the first attempt of a retried test failed. */
import type { Reporter } from "vitest/node";
import { addRemarks } from "./remarks";

export default class implements Reporter {
  onTestCaseResult: NonNullable<Reporter["onTestCaseResult"]> = (test) => {
    const where = { file: test.module.relativeModuleId, test: test.fullName };
    const { state, errors = [] } = test.result();
    if (state === "skipped") addRemarks([{ type: "skipped", ...where }]);
    if (test.diagnostic()?.flaky !== true) return;
    addRemarks([{ type: "retried", ...where }]);
    for (const { stack, message } of errors) console.error(`First attempt of ${where.test}: ${stack ?? message}`);
  };
}

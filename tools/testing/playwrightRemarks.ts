/** A Playwright reporter for the files' times, and the failed, skipped and retried tests. */
import { relative } from "node:path";
import type { FullConfig, Reporter, Suite, TestCase, TestResult } from "playwright/types/testReporter";
import { ROOT } from "@/lib/cli/tools";
import { addRemarks } from "./remarks";
import { printTimes, type Timed } from "./times";

export default class implements Reporter {
  private suite: Suite | undefined;
  private readonly times: Timed[] = [];

  onBegin(_: FullConfig, suite: Suite): void {
    this.suite = suite;
  }

  /** The result's own duration leaves out the hooks that open a shared table. */
  onTestEnd({ location }: TestCase, { startTime }: TestResult): void {
    this.times.push([relative(ROOT, location.file), Date.now() - startTime.getTime()]);
  }

  onEnd(): void {
    printTimes(this.times);
    for (const test of this.suite?.allTests() ?? []) {
      const where = { file: relative(ROOT, test.location.file), test: test.title };
      const error = test.results.findLast((result) => result.error)?.error?.message;
      if (test.outcome() === "unexpected") addRemarks([{ type: "failed", ...where, error }]);
      if (test.outcome() === "skipped") addRemarks([{ type: "skipped", ...where }]);
      if (test.outcome() === "flaky") addRemarks([{ type: "retried", ...where, error }]);
    }
  }
}

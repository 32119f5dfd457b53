/** A Playwright reporter for the skipped and retried tests. */
import { relative } from "node:path";
import type { FullConfig, Reporter, Suite } from "playwright/types/testReporter";
import { ROOT } from "@/lib/cli/tools";
import { addRemarks } from "./remarks";

export default class implements Reporter {
  private suite: Suite | undefined;

  onBegin(_: FullConfig, suite: Suite): void {
    this.suite = suite;
  }

  onEnd(): void {
    for (const test of this.suite?.allTests() ?? []) {
      const where = { file: relative(ROOT, test.location.file), test: test.title };
      if (test.outcome() === "skipped") addRemarks([{ type: "skipped", ...where }]);
      if (test.outcome() === "flaky") addRemarks([{ type: "retried", ...where }]);
    }
  }
}

/**
 * `npm run chaos`: runs the long browser tests in e2e/chaos, which `npm test` omits. Arguments are passed to
 * Playwright.
 */
import { ok } from "@/lib/base/result";
import { runCommand } from "@/lib/cli/command";
import { runTool } from "@/lib/cli/tools";
import { helpText } from "@/tools/help";

const USAGE = helpText(
  "chaos",
  "[FILE ...] [options]",
  [["FILE", "run only the files in e2e/chaos whose name contains this text (default: all)"]],
  "Options are passed to Playwright. See `npx playwright test --help`. To run servers.spec.ts, write servers.spec.",
);

process.exitCode = await runCommand({
  usage: USAGE,
  read: ok,
  run: (args: readonly string[]) =>
    runTool("@playwright/test", ["test", "--config", "e2e/chaos/playwright.config.ts", ...args]),
});

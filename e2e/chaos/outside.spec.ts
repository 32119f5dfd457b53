/** Ten thousand transactions from a program that has nothing but the packages, through two ends of the gateway. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "@playwright/test";
import { submitThroughKills } from "@/e2e/package/outside";
import { must, openShell } from "@/e2e/package/people";
import { ROOT } from "@/lib/cli/tools";

test("an external client's 10,000 transactions finalize exactly once, although the gateway is killed", async ({
  context,
}) => {
  test.setTimeout(900_000);
  const packages = mkdtempSync(join(tmpdir(), "roundtable-outside-"));
  try {
    await must(openShell(ROOT), `npm pack --pack-destination "${packages}"`);
    await submitThroughKills({ packages, context, seats: 4, transactions: 10_000 });
  } finally {
    rmSync(packages, { recursive: true, force: true });
  }
});

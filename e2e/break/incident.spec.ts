/**
 * An incident goes from one machine to another: a failing run of the simulator. The other machine is another browser
 * process with a profile of its own; what it decides must come out alike.
 */
import { writeFile } from "node:fs/promises";
import { expect } from "@playwright/test";
import { JOIN_MS } from "@/e2e/helpers/actors";
import { test } from "@/e2e/helpers/ownBrowsers";
import { bar, replay } from "@/e2e/helpers/replay";
import { forkOf } from "@/extras/simulator/campaigns/twins";
import { run } from "@/extras/simulator/run";
import { traceOfFailure } from "@/extras/simulator/traces/traceFile";

/** Deciding some thousand steps again on a machine that does other things as well. */
const PROOF_MS = 60_000;
/** Two twins at a table of four, which bears one: this seed forks. */
const SEED = 3;

test("the replay page reproduces a failed simulator run from its file, and reports a line of the file that was edited", async ({
  page,
}, info) => {
  const config = forkOf(4, SEED);
  const invariant = run(SEED, config).violation?.invariant ?? "none";
  const { text } = traceOfFailure(SEED, config, invariant);
  const path = info.outputPath("run.ndjson");
  await writeFile(path, text);
  await replay(page, "/replay", path);
  await expect(bar(page)).toContainText(`Simulated run, seed ${SEED}`);
  await expect(bar(page)).toContainText(invariant);
  await expect(bar(page)).toContainText("the results match", { timeout: PROOF_MS });
  await bar(page).getByLabel("Seen by").selectOption({ index: 1 });
  await expect(page.getByRole("group", { name: "Validators" }).getByRole("button").first()).toBeVisible({
    timeout: JOIN_MS,
  });

  const lines = text.split("\n");
  const at = lines.findLastIndex((line) => line.includes('"type":"host"')) - 5;
  await writeFile(
    path,
    lines.map((line, i) => (i === at ? line.replace(/"atMs":(\d)/, '"atMs":1$1') : line)).join("\n"),
  );
  await replay(page, "/replay", path);
  await expect(bar(page).getByRole("alert")).toContainText(`first at line ${at + 1}`, { timeout: PROOF_MS });
});

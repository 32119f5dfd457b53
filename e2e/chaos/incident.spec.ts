/** What one browser has recorded, another one decides again; a link makes the same moment of a sandbox there. */
import { readFile } from "node:fs/promises";
import { expect } from "@playwright/test";
import { type Actor, createNetwork, expectBlocks, JOIN_MS } from "@/e2e/helpers/actors";
import { test } from "@/e2e/helpers/ownBrowsers";
import { bar, replay } from "@/e2e/helpers/replay";

/** Deciding some thousand steps again on a machine that does other things as well. */
const PROOF_MS = 60_000;

test("replaying a tab's exported event history in another browser gives the same results and the same digest", async ({
  network,
  startBrowser,
  baseURL,
}, info) => {
  const [ada] = (await network.open(4)) as [Actor];
  await expectBlocks(ada, 4);
  const path = info.outputPath("trace.ndjson");
  await ada.page
    .getByRole("navigation", { name: "Views" })
    .getByRole("button", { name: "Events", exact: true })
    .click();
  const [download] = await Promise.all([
    ada.page.waitForEvent("download"),
    ada.page.getByRole("button", { name: "Export" }).click(),
  ]);
  await download.saveAs(path);
  const digest = /"digest":"([0-9a-f]+)"/.exec((await readFile(path, "utf8")).trimEnd().split("\n").at(-2) ?? "")?.[1];
  expect(digest).toMatch(/^[0-9a-f]{8,}$/);
  const { context } = await startBrowser();
  const other = await context.newPage();
  await replay(other, `${baseURL}/replay`, path);
  await expect(bar(other)).toContainText(/Re-ran \d+ steps: the results match/, { timeout: PROOF_MS });
  await expect(bar(other)).toContainText(`digest ${digest}`);
});

test("a sandbox URL reproduces the same state in another browser", async ({ page, startBrowser, baseURL }) => {
  const deeds = JSON.stringify([
    [300, 1_000, { type: "inject", seat: 1, fault: { type: "withhold", what: "proposal", rounds: null } }],
    [700, 2_400, { type: "submit", seat: 2, text: "hello" }],
    [900, 3_000, { type: "network", delayMs: 80, lossPercent: 10 }],
  ]);
  const address = `${baseURL}/sandbox?${new URLSearchParams({ x: "2", seats: "7", seed: "9", deeds, events: "4000" })}`;
  const { context } = await startBrowser();
  const digests: (string | null)[] = [];
  for (const each of [page, await context.newPage()]) {
    const network = createNetwork(each.context(), baseURL ?? "");
    network.adopt(each);
    await each.goto(address);
    const clock = each.getByRole("region", { name: "Sandbox clock" });
    await expect(clock.getByRole("textbox", { name: "Event" })).toHaveValue("4000", { timeout: JOIN_MS });
    digests.push(await clock.locator("[data-digest]").getAttribute("data-digest"));
    expect(network.mishaps).toEqual([]);
  }
  expect(digests[0]).toMatch(/^[0-9a-f]{16}$/);
  expect(digests[1]).toBe(digests[0]);
});

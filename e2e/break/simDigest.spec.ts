/** S12: a seed of the simulator is the same run in Node and in a real browser, event by event. */
import { expect, test } from "@playwright/test";
import { askWorker } from "@/e2e/helpers/pageProgram";
import { configOf } from "@/extras/simulator/faults/swarm";
import { run } from "@/extras/simulator/run";

/** Short runs, among them every kind of delay, messages through the codec, and tables of several sizes. */
const SEEDS = [3, 4, 6, 10, 13];

/** That a page runs a script of ours as a worker is this test's doing, whatever the page's own policy is. */
test.use({ bypassCSP: true });

test("seeded simulator runs give the same digests in Node and in Chromium", { tag: "@long" }, async ({ page }) => {
  const config = SEEDS.map((seed) => configOf(seed));
  expect(new Set(config.map(({ network }) => network.delay.kind)).size).toBe(4);
  expect(new Set(config.map(({ tier }) => tier)).size).toBe(2);
  await page.goto("/icon.svg");
  const inChromium = await askWorker<readonly number[], string[]>(page, "e2e/helpers/simDigest.page.ts", SEEDS);
  expect(inChromium).toEqual(SEEDS.map((seed) => run(seed).digest));
  expect(new Set(inChromium).size).toBe(SEEDS.length);
});

/** A table with a past: who comes sees its newest blocks before all those that have to be fetched. */
import { expect } from "@playwright/test";
import { expectOnline, expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { runInPage } from "@/e2e/helpers/pageProgram";

/** More than a newcomer may ask for at once (P22). */
const BLOCKS = 2_500;

test("a non-voting tab that syncs a long chain reports how far behind it is, and gets the newest blocks first", {
  tag: "@long",
}, async ({ network, baseURL }) => {
  const page = await network.context.newPage();
  await page.goto(`${baseURL}/no-table-here`);
  await runInPage(page, "tools/bench/long/store.page.ts");
  const networkId = await page.evaluate((blocks) => window.longStore.fill("PAST2500", blocks), BLOCKS);
  // The seat that was filled is free: this tab takes it, and tells the server of the table (P25).
  const ada = await network.visit(page, "PAST2500", `#${networkId}`);
  await expectRole(ada, "validating");
  await expectOnline([ada], true);
  expect((await ada.status()).tip.height).toBeGreaterThanOrEqual(BLOCKS);

  const ben = await network.tab("PAST2500", `?watch#${networkId}`);
  await expect.poll(async () => (await ben.status()).tip.height, { timeout: JOIN_MS }).toBeGreaterThanOrEqual(BLOCKS);
  const [behind] = await ben.trace("behind");
  expect(behind?.by).toBeGreaterThanOrEqual(BLOCKS);
  const [first] = await ben.trace("newest", "final");
  expect(first?.type).toBe("newest");
  const newest = first?.type === "newest" ? first.blocks : [];
  expect(newest).toHaveLength(24);
  expect(newest.at(-1)?.height).toBeGreaterThanOrEqual(BLOCKS);
  expect(newest.map(({ id }) => id)).toEqual(await Promise.all(newest.map(({ height }) => ben.blockId(height))));
});

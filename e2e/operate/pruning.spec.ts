/** A table of genesis version 3: a tab prunes its store, and a newcomer joins at an anchor. */
import { expect } from "@playwright/test";
import { type Actor, expectFinal, expectRole, JOIN_MS, openView, test } from "@/e2e/helpers/actors";
import { fillWindows, firstBlockError, keepRecentOnly, WINDOW } from "@/e2e/helpers/pruning";
import { bar, replay } from "@/e2e/helpers/replay";
import type { RoundtableApi } from "@/lib/validator/session/api";

/** The number of final blocks in the IndexedDB databases of this tab's browser. */
const storedBlocks = ({ page }: Actor): Promise<number> =>
  page.evaluate(async () => {
    const done = <T>(request: IDBRequest<T>) =>
      new Promise<T>((resolve, reject) => {
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
      });
    let count = 0;
    for (const { name = "" } of await indexedDB.databases()) {
      const database = await done(indexedDB.open(name));
      if (database.objectStoreNames.contains("blocks"))
        count += await done(database.transaction("blocks").objectStore("blocks").count());
      database.close();
    }
    return count;
  });

test("a validator keeps voting after pruning old blocks, and a new tab syncs the remaining blocks and replaces that validator", {
  tag: "@long",
}, async ({ network, browser }) => {
  const [ada] = (await network.open(1, { params: { dedupWindow: WINDOW } })) as [Actor];
  const old = await ada.submit("an early payment");
  await expectFinal(ada, old.id);
  await keepRecentOnly(ada);
  await fillWindows(ada, 3);
  await expect.poll(() => firstBlockError(ada)).toMatchObject({ code: "pruned" });
  expect(await storedBlocks(ada)).toBeLessThan((await ada.status()).tip.height - 2);
  await ada.reload();
  await expectRole(ada, "validating");
  const recent = await ada.submit("a recent payment");
  await expectFinal(ada, recent.id);

  const { room } = await ada.status();
  const elsewhere = await browser.newContext({ reducedMotion: "reduce" });
  const ben = await network.tab(room, "", elsewhere);
  const { page } = ben;
  await expectFinal(ben, recent.id);
  const error = await firstBlockError(ben);
  expect(error?.code).toBe("pruned");
  const first = error?.first ?? 0;
  expect([await ben.blockId(first), first > 1]).toEqual([await ada.blockId(first), true]);
  const prunedText = `The blocks before #${first} are pruned`;

  await openView(page, "Chain");
  await expect(page.getByText(prunedText)).toBeVisible();
  // The list renders only the rows near its viewport, and the first kept block is the last row.
  const list = page.getByRole("region", { name: "Final blocks" });
  await list.evaluate((element) => element.scrollTo({ top: element.scrollHeight }));
  // The first kept block has no parent in this tab.
  await list.getByText(`#${first}`, { exact: true }).click();
  await expect(page.getByRole("heading", { name: `Block #${first}` }).first()).toBeVisible();
  await page.getByRole("button", { name: "Verify in this tab" }).click();
  await expect(page.getByText(/Verified in this tab in/)).toBeVisible({ timeout: JOIN_MS });
  await page.keyboard.press("/");
  const search = page.getByRole("dialog").getByRole("combobox");
  await search.fill("an early payment");
  await expect(page.getByRole("dialog").getByText(prunedText)).toBeVisible();
  await search.fill("a recent payment");
  await page.getByRole("option", { name: /a recent payment/ }).click();
  await expect(page.getByRole("button", { name: "Download" })).toBeVisible();
  await expect(page.getByText(/Verified in this tab in/)).toBeVisible({ timeout: JOIN_MS });

  await page.getByRole("button", { name: "Stand in" }).click();
  await expect(ada.page.getByText(/is waiting for a seat/)).toBeVisible({ timeout: JOIN_MS });
  await ada.page.getByRole("button", { name: /^You/ }).click();
  await ada.page.getByRole("button", { name: "Leave the network" }).click();
  await ada.page.getByRole("button", { name: "Leave for good" }).click();
  await expectRole(ben, "validating");
  await expectFinal(ben, (await ben.submit("by the newcomer")).id);
  const receipt = await page.evaluate((id) => (window.roundtable as RoundtableApi).receipt(id), recent.id);
  expect(receipt).toContain(recent.id);

  await openView(page, "Events");
  const downloading = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export", exact: true }).click();
  const trace = await (await downloading).path();

  await page.goto(new URL(`/r/${room}/block/1`, page.url()).href);
  await expect(page.getByText(`Block 1 is pruned. This tab has the blocks from`)).toBeVisible({ timeout: JOIN_MS });
  await ada.page.goto(new URL(`/r/${room}/tx/${old.id}`, page.url()).href);
  await expect(ada.page.getByText(/not in any block that this tab has. The blocks before #\d+ are pruned/)).toBeVisible(
    { timeout: JOIN_MS },
  );

  await replay(page, new URL("/replay", page.url()).href, trace);
  await expect(bar(page)).toContainText("the results match", { timeout: JOIN_MS });
  await elsewhere.close();
});

/** The seats that earlier releases have stored in a browser open whole, at a web server that has never seen their table. */
import { expect } from "@playwright/test";
import { expectAllFinal, expectRole, test } from "@/e2e/helpers/actors";
import { restoreBrowser, storedBrowser } from "@/e2e/helpers/storedBrowser";

for (const [release, version] of [
  ["0.1.0", 1],
  ["1.0.0", 2],
] as const)
  test(`two seats of genesis version ${version}, stored by release ${release}, keep their chain and finalize again`, async ({
    network,
  }) => {
    const stored = storedBrowser(release);
    const { room, networkId, tip, order } = stored;
    await restoreBrowser(network.context, network.origin, stored);

    // The first tab is alone, so its blocks come from its own store. With release 1.0.0, the newest are only in the journal.
    const first = await network.tab(room);
    await expectAllFinal(first, order);
    expect(await first.blockId(tip.height)).toBe(tip.id);
    expect(await first.order(tip.height)).toEqual(order);

    // A quorum needs both stored keys.
    const tabs = [first, await network.tab(room)];
    for (const tab of tabs) await expectRole(tab, "validating");
    const { id } = await first.submit("after the upgrade");
    for (const tab of tabs) {
      expect(await tab.order(await expectAllFinal(tab, [id]))).toEqual([...order, id]);
      expect(await tab.status()).toMatchObject({ networkId, trouble: null });
    }
  });

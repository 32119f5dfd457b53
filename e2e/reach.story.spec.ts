/** People whose WebSockets reach the server can join the table, whatever their network does to WebRTC. */

import { test as base, SERVER } from "@/e2e/helpers/story";
import { expectRelayed, withoutUdp } from "@/e2e/helpers/walls";
import { openTunnel } from "@/lib/network/testing/tunnel";
import { expect } from "@/lib/playwright/index";

const test = base.extend({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
  async roundtableServer({}, use) {
    const tunnel = await openTunnel(SERVER, { holdsBack: true, rewrites: ["host", "origin"] });
    await use(tunnel.origin);
    await tunnel.close();
  },
});

test("four tabs without UDP, behind a tunnel, finalize transactions before, during and after one validator's pause", async ({
  roundtableContext,
  roundtable,
}) => {
  await withoutUdp(roundtableContext);
  const tabs = await roundtable.open(4);
  const [ada, ben, , dee] = tabs;
  for (const tab of tabs) await expectRelayed(tab, 3);

  const before = await ada.submit("before the pause");
  await expect(dee).toFinalize(before.id);
  await dee.pause();
  const during = await ben.submit("during the pause");
  await expect(ada).toFinalize(during.id);
  await dee.resume();
  const after = await dee.submit("after the pause");
  await expect(tabs).toFinalize(after.id);
  await expect(tabs).toAgree();
  await expect.poll(async () => dee.order((await dee.status()).tip.height)).toEqual([before.id, during.id, after.id]);

  const notice = ada.page.getByText("Your links go through the server");
  await expect(notice).toBeVisible();
  await ada.page.getByRole("button", { name: "Dismiss" }).click();
  await ada.reload();
  expect((await ada.status()).role).toBe("validating");
  await expect(ada.page.getByRole("button", { name: /^Seat \d.*through the server/ }).first()).toBeVisible();
  await expect(notice, "a person is told once").toBeHidden();
});

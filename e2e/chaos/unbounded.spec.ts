/** What the page of a version 3 table says about transactions that have expired or may not be submitted. */
import { expect } from "@playwright/test";
import { type Actor, expectFinal, expectGuest, expectRole, JOIN_MS, openView, test } from "@/e2e/helpers/actors";
import { fillWindows, keepRecentOnly, WINDOW } from "@/e2e/helpers/pruning";
import type { RoundtableApi } from "@/lib/validator/session/api";

test("a tab that was offline beyond the deduplication window shows its pending transaction as expired", async ({
  network,
  browser,
}) => {
  const [ada] = (await network.open(1, { params: { dedupWindow: WINDOW } })) as [Actor];
  await keepRecentOnly(ada);
  const { room } = await ada.status();
  const elsewhere = await browser.newContext({ reducedMotion: "reduce" });
  const leaving = await network.tab(room, "?watch", elsewhere);
  await expectFinal(leaving, (await ada.submit("before the absence")).id);

  // The only validator reads no message while it is paused, so the transaction stays pending.
  await ada.pause();
  const { id } = await leaving.submit("pending for too long");
  await leaving.page.close();
  // The reload discards the messages that the validator has not read.
  await ada.reload();
  await expectRole(ada, "validating");
  await fillWindows(ada, 3);

  const back = await network.tab(room, "?watch", elsewhere);
  const words = /expired while this tab was away, but may be final. Look it up at a gateway/i;
  await expect(back.page.getByText(words).filter({ visible: true })).toBeVisible({ timeout: JOIN_MS });
  const status = await back.page.evaluate((txId) => (window.roundtable as RoundtableApi).transaction(txId), id);
  expect(status).toMatchObject({ type: "refused", code: "expired" });
  await back.reload();
  await openView(back.page, "Pool");
  await expect(back.page.getByText(words).filter({ visible: true })).toBeVisible({ timeout: JOIN_MS });
  await expectFinal(ada, (await back.submit("pending for too long")).id);
  await expect(
    back.page
      .getByText(/^Final in #/)
      .filter({ visible: true })
      .first(),
  ).toBeVisible();
  await expect(back.page.getByText(words).filter({ visible: true })).toBeHidden();
  await elsewhere.close();
});

test("if a table has an allowlist of submitters, submitting is disabled in a non-voting tab that is not on the list", async ({
  network,
  browser,
}) => {
  const [ada] = (await network.open(1, { params: { dedupWindow: WINDOW, submitters: [] } })) as [Actor];
  const elsewhere = await browser.newContext({ reducedMotion: "reduce" });
  const observer = await network.tab((await ada.status()).room, "?watch", elsewhere);
  await expectGuest(observer);
  const { page } = observer;
  await expect(
    page.getByText("only from its validators and its listed submitters").filter({ visible: true }),
  ).toBeVisible();
  await expect(page.getByPlaceholder("You need a seat to submit here").filter({ visible: true })).toBeDisabled();
  await openView(page, "Pool");
  await expect(page.getByRole("button", { name: /^Burst/ })).toBeDisabled();
  await expect(page.getByLabel("Payload")).toHaveAttribute("placeholder", "You need a seat to submit here");
  const code = await page.evaluate(() => (window.roundtable as RoundtableApi).submit("no").catch(({ code }) => code));
  expect(code).toBe("not-submitter");

  await ada.page.getByLabel("A transaction", { exact: true }).filter({ visible: true }).fill("from a validator");
  await ada.page.keyboard.press("Enter");
  await expect(ada.page.getByText(/^Final in #/).filter({ visible: true })).toBeVisible();
  await elsewhere.close();
});

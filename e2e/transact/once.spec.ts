/** Nobody pays twice by accident: one gesture acts once, and a waiting transaction outlives its page. */
import { expect, type Page } from "@playwright/test";
import { type Actor, expectRole, JOIN_MS, openView, test } from "@/e2e/helpers/actors";
import { openFour, quarter, rowOf, tileOf, typeIn } from "@/e2e/helpers/four";

const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true }).first();
const ownCount = (page: Page) => page.evaluate(() => window.roundtable?.view().pool.own);

test("a double click or a held Enter submits once, and a reloaded tab follows what waits until it is final", async ({
  network,
}) => {
  const [ada, , ...away] = (await network.open(4, { params: { sealedMax: 64 } })) as [Actor, ...Actor[]];
  const { page } = ada;
  const { room } = await ada.status();
  for (const actor of away) await actor.page.close();
  await page.bringToFront();

  const field = page.getByRole("textbox", { name: "A transaction" });
  await field.fill("rent 500");
  for (let repeat = 0; repeat < 5; repeat++) await page.keyboard.down("Enter");
  await page.keyboard.up("Enter");
  await expect(field).toHaveValue("");
  await field.fill("rent 500");
  await button(page, "Submit").dblclick();
  await expect(field).toHaveValue("");

  await openView(page, "Pool");
  const pool = page.getByRole("region", { name: "Pool", exact: true });
  await pool.getByLabel("Payload").fill("bid 42");
  await pool.getByRole("switch", { name: "Seal" }).dblclick({ delay: 75 });
  await expect(pool.getByRole("switch", { name: "Seal" })).toBeChecked();
  await button(page, "Submit").evaluate((submit: HTMLElement) => [submit.click(), submit.click()]);
  await expect(pool.getByLabel("Payload")).toHaveValue("");
  await expect.poll(() => ownCount(page)).toBe(3);

  page.on("dialog", (dialog) => void dialog.accept());
  await page.reload();
  await expect(pool.getByText("rent 500")).toHaveCount(2, { timeout: JOIN_MS });
  await expect(pool.getByText("Sealed transaction", { exact: true })).toBeVisible();
  await button(page, "Search").click();
  await page.getByRole("dialog").getByRole("combobox").fill("rent");
  await expect(page.getByRole("option", { name: /rent 500/ })).toHaveCount(2);
  await page.keyboard.press("Escape");
  const status = await page.evaluate(() =>
    window.roundtable?.transaction(window.roundtable.view().transactions[0]?.id ?? ""),
  );
  expect(status?.type).toMatch(/^(pooled|proposed)$/);
  const trace = await page.evaluate(() => window.roundtable?.exportTrace());

  await expectRole(await network.tab(room), "validating");
  await page.bringToFront();
  await expect(pool.getByText(/^Final in #/)).toHaveCount(3, { timeout: JOIN_MS });
  await expect(pool.getByText("bid 42")).toBeVisible({ timeout: JOIN_MS });

  // Stop takes the place of Start, and must not get the second click.
  await button(page, "Start").dblclick({ delay: 75 });
  await expect(button(page, "Stop")).toBeVisible();

  // The recording began after the reload, and ends while the transactions wait.
  await page.goto("/replay");
  const file = { name: "table.ndjson", mimeType: "application/x-ndjson", buffer: Buffer.from(String(trace)) };
  await page.getByLabel("Trace file").setInputFiles(file);
  await expect(page.getByText(/the results match/)).toBeVisible();
  await page.getByRole("slider", { name: "Moment" }).press("End");
  await openView(page, "Pool");
  await expect(page.getByRole("list", { name: "Progress" })).toHaveCount(3);
});

test("a quarter that is closed and reopened still shows its waiting transaction", async ({ network }) => {
  const { page } = await openFour(network);
  await button(page, /^Split/).dblclick({ delay: 75 });
  await expect(button(page, /^Heal/)).toBeVisible();
  await button(page, /^Heal/).click();
  for (const index of [2, 3]) await tileOf(page, index).getByRole("button", { name: "Close", exact: true }).click();
  await typeIn(page, 1, "Uma pays Vic 1");
  await expect(rowOf(page, 1)).toContainText("Uma pays Vic 1");
  await tileOf(page, 1).getByRole("button", { name: "Close", exact: true }).click();
  await quarter(page, 1)
    .getByRole("button", { name: /^Reopen/ })
    .click();
  await expect(rowOf(page, 1)).toContainText("Uma pays Vic 1", { timeout: JOIN_MS });
  await quarter(page, 2)
    .getByRole("button", { name: /^Reopen/ })
    .click();
  await expect(tileOf(page, 1).getByRole("button", { name: /Uma pays Vic 1.*Final in #/ })).toBeVisible({
    timeout: JOIN_MS,
  });
});

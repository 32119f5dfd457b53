/** Sealed transactions in the page: on a table from the form, from the switch to a verified receipt. */
import { readFile } from "node:fs/promises";
import { expect, type Page } from "@playwright/test";
import { type Actor, expectFinal, expectRole, JOIN_MS, type Network, openView, test } from "@/e2e/helpers/actors";
import type { RoundtableApi } from "@/lib/validator/session/api";

const SECRET = "<b>Ada bids 42</b>";
const sealSwitch = (page: Page) => page.getByRole("switch", { name: "Seal" });
const stages = (page: Page) => page.getByRole("list", { name: "Progress" }).first();

async function startFromForm(network: Network, page: Page): Promise<Actor> {
  const actor = network.adopt(page);
  await page.goto("/");
  const name = page.getByRole("textbox", { name: "Name", exact: true });
  await name.fill("x".repeat(41));
  await expect(name).toHaveAttribute("aria-invalid", "true");
  await name.fill("Auction");
  await page.getByRole("button", { name: "Start a table" }).click();
  await expect(page.getByText("1/4").first()).toBeVisible({ timeout: JOIN_MS });
  return actor;
}

/** The trace and the view of a tab, with bytes as text. */
const heldBy = (page: Page): Promise<string> =>
  page.evaluate(async () => {
    const api = window.roundtable as RoundtableApi;
    const asText = (_: string, value: unknown) =>
      value instanceof Uint8Array ? new TextDecoder().decode(value) : value;
    return JSON.stringify([await api.trace(), api.view()], asText);
  });

/** The content of the browser storage of this origin, which holds the stores of all four validators, as text. */
const storedBytes = (page: Page): Promise<string> =>
  page.evaluate(async () => {
    const texts: string[] = [];
    const collect = (value: unknown): void => {
      if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) texts.push(new TextDecoder().decode(value));
      else if (typeof value === "string") texts.push(value);
      else if (typeof value === "object" && value !== null) for (const part of Object.values(value)) collect(part);
    };
    const done = <T>(request: IDBRequest<T>) =>
      new Promise<T>((resolve, reject) => {
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
      });
    for (const { name = "" } of await indexedDB.databases()) {
      const database = await done(indexedDB.open(name));
      for (const store of Array.from(database.objectStoreNames))
        collect(await done(database.transaction(store).objectStore(store).getAll()));
      database.close();
    }
    collect([{ ...localStorage }, { ...sessionStorage }]);
    return texts.join("\n");
  });

test("a sealed transaction is unreadable until it is final; then another tab reads its text and exports a valid proof", async ({
  page,
  network,
}) => {
  const ada = await startFromForm(network, page);
  const ben = await network.tab((await ada.status()).room, "?new");
  await expect(page.getByText("2/4").first()).toBeVisible({ timeout: JOIN_MS });
  await page.getByRole("button", { name: /^Fill with/ }).click();
  for (const actor of [ada, ben]) await expectRole(actor, "validating");

  await ben.page.bringToFront();
  await openView(ben.page, "Pool");
  const pool = ben.page.getByRole("region", { name: "Pool", exact: true });
  await pool.getByLabel("Payload").fill("junk");
  await pool.getByLabel("Namespace").fill("4294967294");
  await pool.getByRole("button", { name: "Submit", exact: true }).click();
  await expect(ben.page.getByText(/^Not submitted: .* reserved for the validators' answers/)).toBeVisible();
  await page.bringToFront();

  // Two paused seats of four stop the table, while transactions still reach Ben.
  await expect.poll(() => page.evaluate(() => window.roundtable?.faults.practiceSeats().length)).toBe(2);
  await page.evaluate(async () => {
    const { faults } = window.roundtable as RoundtableApi;
    for (const seat of faults.practiceSeats()) await faults.inject({ type: "pause" }, seat);
  });
  await ada.submit("an open bid");
  await sealSwitch(page).click();
  await page.getByRole("textbox", { name: "A transaction" }).fill(SECRET);
  await page.getByRole("button", { name: "Submit", exact: true }).click();
  await expect(stages(page).locator("[aria-current]")).toContainText("Sealed");
  await expect.poll(async () => (await ben.status()).pool, { timeout: JOIN_MS }).toBe(2);
  // The worker updates the view in batches.
  await expect.poll(() => page.evaluate(() => window.roundtable?.view().transactions.length)).toBeGreaterThan(1);
  const id = await page.evaluate(() => window.roundtable?.view().transactions.at(-1)?.id ?? "");

  await ben.page.bringToFront();
  await openView(ben.page, "Pool");
  await expect(ben.page.getByRole("img", { name: /2 waiting transactions, 1 of them sealed/ })).toBeVisible();
  await page.bringToFront();

  // A write reaches IndexedDB some time after the journal.
  await expect.poll(() => storedBytes(ben.page), "the search finds an unsealed payload").toContain("an open bid");
  for (const held of [await storedBytes(ben.page), await heldBy(ben.page), await heldBy(page)])
    expect(held).not.toContain("bids 42");

  await page.evaluate(() => window.roundtable?.faults.healAll());
  await expect(stages(page).locator("[aria-current]")).toContainText("Opened", { timeout: JOIN_MS });
  await expect(stages(page)).toContainText(/Sealed.*Final in #\d+.*Shares 2 of 2.*Opened/);

  await expectFinal(ben, id);
  const read = await ben.page.evaluate(async (txId) => {
    const opening = await (window.roundtable as RoundtableApi).opening(txId);
    return opening.state === "opened" ? { text: new TextDecoder().decode(opening.payload), by: opening.answers } : null;
  }, id);
  expect(read?.text).toBe(SECRET);

  await ben.page.bringToFront();
  await openView(ben.page, "Live");
  await expect(ben.page.getByLabel("Newest blocks")).toContainText(SECRET);
  await ben.page.keyboard.press("/");
  await ben.page.getByRole("combobox").fill("bids 42");
  await expect(ben.page.getByRole("option", { name: /bids 42/ })).toBeVisible();
  await ben.page.keyboard.press("Escape");
  await showTransaction(ben.page, read?.by[0] ?? "");
  await expect(ben.page.getByText(/shares of seat \d for block \d+/).first()).toBeVisible();
  await showTransaction(ben.page, id);
  await expect(ben.page.getByRole("main")).toContainText("This transaction was sealed until its place was final.");
  await expect(ben.page.getByText(SECRET).first()).toBeVisible();
  const download = ben.page.waitForEvent("download");
  await ben.page.getByRole("button", { name: "Download" }).click();
  const receipt = await readFile(await (await download).path(), "utf8");

  await page.bringToFront();
  await openView(page, "Chain");
  await page.getByRole("button", { name: "Check a proof" }).click();
  await page.getByLabel("Proof file").fill(receipt);
  const check = page.getByRole("region", { name: "Check a proof" });
  await expect(check).toContainText("Verified in this tab");
  await expect(check.getByText(SECRET, { exact: true })).toBeVisible();

  await openView(page, "Live");
  await expect(sealSwitch(page), "after a change of view").toBeChecked();
  await ada.reload();
  await expect(sealSwitch(page), "after a reload").toBeChecked({ timeout: JOIN_MS });
});

/** Opens a transaction's page through the search. */
async function showTransaction(page: Page, id: string): Promise<void> {
  await page.keyboard.press("/");
  await page.getByRole("combobox").fill(id);
  await page
    .getByRole("option", { name: new RegExp(id.slice(0, 4)) })
    .first()
    .click();
}

test("a table that starts with one seat disables sealed transactions, and the page says why", async ({
  page,
  network,
}) => {
  const ada = await startFromForm(network, page);
  await expect(page.getByText("With so few seats, the table has no sealed transactions.")).toBeVisible();
  await page.getByRole("button", { name: "Start now with 1 seat" }).click();
  await expectRole(ada, "validating");
  await expect(sealSwitch(page)).toBeDisabled();
  await expect(sealSwitch(page)).toHaveAccessibleDescription(/at least 4 seats/);
  const code = await page.evaluate(() => window.roundtable?.submitSealed("bid").catch((error) => error.code));
  expect(code).toBe("sealing-off");
});

/** P40 to P43: what operators press to amend a table, remove a member, admit a reader and revive a table. */
import { expect, type Page } from "@playwright/test";
import {
  type Actor,
  expectBlocks,
  expectFinal,
  expectRole,
  JOIN_MS,
  openBlock,
  openView,
  test,
} from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";

const notices = (page: Page) => page.getByRole("region", { name: "Notices" });
const press = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true }).click();

async function openAmendments(page: Page): Promise<void> {
  await openView(page, "Validators");
  await page.getByRole("tab", { name: /^Amendments/ }).click();
}

async function proposeRemoval(page: Page): Promise<void> {
  await press(page, "Remove a validator");
  await page.getByRole("dialog").getByRole("radio").first().check();
  await expectAccessible(page, "the question before a removal");
  await press(page, "Propose the removal");
}

test("a user amends a table of in-page validators to enable sealed transactions, and then removes a validator", async ({
  network,
}) => {
  const ada = await network.tab(await network.room({ seats: 5, params: { sealedMax: 0 } }));
  const { page } = ada;
  await press(page, "Fill with 4 practice validators");
  await expectRole(ada, "validating");
  await openAmendments(page);
  await press(page, "Propose an amendment");
  const dialog = page.getByRole("dialog");
  await dialog.getByText("Lecture", { exact: true }).click();
  await expect(dialog.getByRole("region", { name: "Changes" })).toContainText(/roundMs\s*3000\s*8000/);
  await dialog.getByText("All parameters").click();
  for (const [name, value] of Object.entries({ roundMs: "3000", clearingMs: "0", idleMs: "2000" }))
    await dialog.getByLabel(name).fill(value);
  await dialog.getByLabel("maxTxBytes").fill("8192");
  await expect(dialog.getByRole("alert")).toContainText("want at least 65536");
  await dialog.getByLabel("maxTxBytes").fill("65536");
  await dialog.getByLabel("sealedMax").fill("16");
  await expect(dialog).toContainText("this cannot be undone: sealing stays on");
  await expectAccessible(page, "the form of an amendment");
  await press(page, "Propose");
  await expect(page.getByRole("article")).toContainText("1 of the 4 needed");
  await expectAccessible(page, "a pending amendment");
  await press(page, "Approve as 4 practice validators");
  await expect(page.getByText("No amendment or removal is pending.")).toBeVisible({ timeout: JOIN_MS });

  const from = await page.evaluate(() => window.roundtable?.view().seatedFrom ?? 0);
  await openView(page, "Live");
  await expect(notices(page)).toContainText(`The table is amended from #${from}`);
  await expect(page.getByRole("switch", { name: /Seal/ })).toBeEnabled();
  await openView(page, "Events");
  await page.getByLabel("Query").fill("type:seated");
  await expect(page.getByText(`Amendment from height ${from}: sealedMax: 0 → 16`)).toBeVisible();
  await openBlock(page, from - 1);
  await expect(page.getByText(`This block amends the table from block ${from}`)).toBeVisible();
  await page.getByRole("tab", { name: /^\d transactions?$/ }).click();
  await expect(page.getByRole("button", { name: /amendment sealedMax = 16/ }).first()).toBeVisible();

  const firstBlock = async () => {
    await openBlock(page, 1);
    const headings = page.getByRole("main").getByRole("heading", { name: /^(The draw|Finality certificate)/ });
    await expect(headings.first()).toBeVisible();
    return headings.locator("..").allInnerTexts();
  };
  const amongFive = await firstBlock();
  expect(amongFive.join()).toContain("mod 5");

  await openAmendments(page);
  await proposeRemoval(page);
  await press(page, "Approve as 4 practice validators");
  await expect(page.getByRole("heading", { name: /^4 of 4 voting/ })).toBeVisible({ timeout: JOIN_MS });
  await expectFinal(ada, (await ada.submit("among four")).id);
  await expect(page.getByText("No validator can be removed, because sealed transactions need 4 seats.")).toBeVisible();
  await expect(page.getByRole("button", { name: "Remove a validator" })).toBeHidden();
  expect(await firstBlock(), "an old block is read with its own validators").toEqual(amongFive);
});

test("two operators restrict read access to an allowlist, then grant access to a tab that was refused", async ({
  network,
  browser,
}) => {
  const [ada, ben] = (await network.open(2)) as [Actor, Actor];
  await openAmendments(ada.page);
  await press(ada.page, "Propose an amendment");
  await ada.page.getByText("All parameters").click();
  await ada.page.getByLabel("readers", { exact: true }).selectOption("listed");
  await press(ada.page, "Propose");
  await expect(notices(ben.page)).toContainText("proposes an amendment");
  await press(ben.page, "Review");
  await expect(ben.page.getByRole("article")).toContainText(/readers\s*any\s*listed/);
  await press(ben.page, "Approve");
  await expect(ada.page.getByRole("article")).toHaveCount(0, { timeout: JOIN_MS });

  const cai = await network.tab((await ada.status()).room, "", await browser.newContext({ reducedMotion: "reduce" }));
  await expect(notices(cai.page)).toContainText("Only listed readers can follow this table", { timeout: JOIN_MS });
  await press(cai.page, "Ask for access");
  await expect(notices(cai.page)).toContainText(/lists it: [0-9a-f]{64}/, { timeout: JOIN_MS });
  await expectAccessible(cai.page, "a tab that is turned away");
  expect((await cai.status()).tip.height).toBe(0);
  await expect(notices(ada.page)).toContainText("asks for access");
  await press(ada.page, "Review");
  await ben.page.getByRole("tab", { name: "Validators" }).click();
  await expect(ada.page.getByRole("heading", { name: "Asking for access" })).toBeVisible();
  await expectAccessible(ada.page, "a request for access");

  await press(ben.page, /^Vouch for a handover/);
  await expectFinal(cai, (await ada.submit("after one vouch")).id);
  await expect(notices(cai.page)).not.toContainText("Only listed readers");
  await ben.page.getByRole("tab", { name: "Amendments" }).click();
  await expect(ben.page.getByText(/^Vouch for key .*Expires/)).toBeVisible();
  await press(ben.page, /^Withdraw: Vouch/);

  await press(ada.page, /^Propose as a reader/);
  await press(ada.page, "Withdraw");
  await expect(ben.page.getByRole("article")).toHaveCount(0);
  await ada.page.getByRole("tab", { name: "Validators" }).click();
  await press(ada.page, /^Propose as a reader/);
  await press(ben.page, "Approve");
  await expect(ada.page.getByRole("article")).toHaveCount(0, { timeout: JOIN_MS });
  await expectFinal(cai, (await ada.submit("for a listed reader")).id);
  await cai.page.close();
  const again = await network.tab((await ada.status()).room, "", cai.page.context());
  await expectFinal(again, (await ada.submit("in a new tab of that browser")).id);
});

test("a table halted by a corrupt store shows a notice, and resumes when both operators revive it", async ({
  network,
  browser,
}) => {
  const code = await network.room({ seats: 2 });
  const ada = await network.tab(code);
  const ben = await network.tab(code, "", await browser.newContext({ reducedMotion: "reduce" }));
  await expectRole(ada, "validating");
  const { id } = await ada.submit("before the damage");
  await expectFinal(ben, id);
  const link = ben.page.url();
  await ben.page.goto(new URL("/", link).href);
  await ben.page.evaluate(damageStore);
  await ben.page.goto(link);

  await expect(notices(ada.page)).toContainText(/The table is stuck after block \d+ .* has lost its store/, {
    timeout: JOIN_MS,
  });
  await press(ada.page, "Revive");
  await expect(ada.page.getByRole("dialog")).toContainText("The table continues from block");
  await expectAccessible(ada.page, "the question before a revival");
  await expect(ada.page.getByRole("checkbox"), "enough stores survive").toHaveCount(0);
  await press(ada.page, /^Revive from block \d+$/);
  await expect(notices(ada.page)).toContainText("You have asked to revive it. Waiting for");
  await expect(notices(ben.page)).toContainText("has asked to revive it");
  await press(ben.page, "Revive");
  await press(ben.page, /^Revive from block \d+$/);
  await expectRole(ben, "validating");
  await expectBlocks(ada, 2);
  await expectFinal(ben, id);
  await expect(notices(ada.page)).not.toContainText("stuck");
});

test("if no store survives, the page revives the table only after its operator has accepted the loss", async ({
  network,
}) => {
  const ada = await network.tab(await network.room({ seats: 1 }));
  await expectRole(ada, "validating");
  await expectFinal(ada, (await ada.submit("before the damage")).id);
  const link = ada.page.url();
  await ada.page.goto(new URL("/", link).href);
  await ada.page.evaluate(damageStore);
  await ada.page.goto(link);

  await expect(notices(ada.page)).toContainText("The table is stuck", { timeout: JOIN_MS });
  await press(ada.page, "Revive");
  await expect(ada.page.getByRole("button", { name: /^Revive from block \d+$/ })).toBeDisabled();
  await ada.page.getByRole("checkbox", { name: /final transactions after block \d+ may be undone/ }).check();
  await expectAccessible(ada.page, "the question before a revival with a loss");
  await press(ada.page, /^Revive from block \d+$/);
  await expectRole(ada, "validating");
});

/** Runs in a page of the table's origin. P17: a validator has lost memory if a record of its promises fails its checksum. */
async function damageStore(): Promise<void> {
  const done = <T>(request: IDBRequest<T>) =>
    new Promise<T>((resolve) => request.addEventListener("success", () => resolve(request.result)));
  for (const { name = "" } of await indexedDB.databases()) {
    const database = await done(indexedDB.open(name));
    if (database.objectStoreNames.contains("marks"))
      await done(database.transaction("marks", "readwrite").objectStore("marks").put(new Uint8Array(16), "revival"));
    database.close();
  }
}

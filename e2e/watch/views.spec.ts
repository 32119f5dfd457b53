/** The views of a table, as people use them: over real tabs, by what can be read and pressed. */
import { readFile } from "node:fs/promises";
import { expect } from "@playwright/test";
import { type Actor, expectBlocks, expectFinal, JOIN_MS, openBlock, openView, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { openOneTable } from "@/e2e/helpers/oneTable";
import { receiptToText } from "@/lib/protocol/lightClient/receipt";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { receiptOf } from "@/lib/protocol/lightClient/testing/receipts";
import type { RoundtableApi } from "@/lib/validator/session/api";

/** A check of a whole block or proof, on processors that other tabs use too. */
const CHECK_MS = 15_000;

/** One picture out of three, by joiners that nobody sees. */
const FAMILY = "\u{1F468}\u200D\u{1F469}\u200D\u{1F467}";

/** A tab with one final transaction, at the page of its block. */
async function openBlockOf(actor: Actor, text: string): Promise<number> {
  const { page } = actor;
  const height = await expectFinal(actor, (await actor.submit(text)).id);
  await openBlock(page, height);
  return height;
}

test.describe("on a table with two validators", () => {
  const table = openOneTable(2);

  test("a tab verifies a block and a Merkle proof that the transaction history only grew, and rejects tampered copies", async () => {
    const [ada, ben] = (await table.begin()).actors as [Actor, Actor];
    const { page } = ada;
    await openBlockOf(ada, "to be verified");
    const steps = page.getByRole("list", { name: "Verification of the block" });
    await page.getByRole("button", { name: "Verify in this tab" }).click();
    await expect(page.getByText(/Verified in this tab in \d+ ms/)).toBeVisible({ timeout: CHECK_MS });
    await expect(steps.getByRole("img", { name: "holds" })).toHaveCount(8);
    await expect(steps.getByText(/mod 2 = [01]/)).toBeVisible();
    for (const [change, caught] of [
      ["signature", "Signatures"],
      ["vrf proof", "VRF proof"],
      ["transaction", "Log root"],
    ] as const) {
      await page.getByLabel("after changing").selectOption(change);
      await page.getByRole("button", { name: "Verify in this tab" }).click();
      await expect(page.getByText(`Not valid: the check failed at “${caught}”`)).toBeVisible({ timeout: CHECK_MS });
      await expect(steps.getByRole("listitem").last()).toContainText(caught);
      await expect(steps.getByRole("img", { name: "fails" })).toHaveCount(1);
    }

    const after = await expectFinal(ada, (await ben.submit("after it")).id);
    const growth = page.getByRole("list", { name: "The log only grew" });
    // The page draws a moment later than the validator answers.
    const compare = page.getByRole("button", { name: /^Compare with #\d+$/ });
    await expect.poll(async () => Number((await compare.textContent())?.split("#")[1])).toBeGreaterThanOrEqual(after);
    await compare.click();
    await expect(growth.getByText(/^the first 1 of [2-9] entries are unchanged, proven by [1-9] hash/)).toBeVisible({
      timeout: CHECK_MS,
    });
    await expect(growth.getByRole("img", { name: "holds" })).toHaveCount(4);
    await page.getByRole("button", { name: "Tamper: flip a bit of the proof" }).click();
    await expect(growth.getByRole("img", { name: "fails" })).toHaveCount(1, { timeout: CHECK_MS });
    await expect(growth.getByRole("listitem").last()).toContainText("prefix of the newer one");
  });

  test("an inclusion proof is shown, fails if tampered with, and verifies at another table only on request", async ({
    network,
    browser,
  }) => {
    const [ada, ben] = (await table.begin()).actors as [Actor, Actor];
    await expectFinal(ada, (await ben.submit("before it")).id);
    await openBlockOf(ada, "to be proven");
    const { page } = ada;
    await page.getByRole("tab", { name: /transaction/ }).click();
    await page.getByRole("button", { name: "Proof", exact: true }).first().click();
    await expect(page.getByText(/Verified in this tab in/)).toBeVisible({ timeout: CHECK_MS });
    await expect(page.getByText("The root matches the one that the validators signed.")).toBeVisible();
    await page.getByRole("button", { name: "Tamper: flip a bit of the transaction" }).click();
    await expect(page.getByText("The root differs from the one that the validators signed.")).toBeVisible();
    await expect(page.getByRole("list", { name: "Inclusion proof" }).getByText("✕ wrong").first()).toBeVisible();

    const downloading = page.waitForEvent("download");
    await page.getByRole("button", { name: "Download" }).click();
    const file = await readFile(await (await downloading).path(), "utf8");

    // Somebody at another table, who has never heard of this one.
    const elsewhere = await browser.newContext();
    const stranger = await network.tab(await network.room({ seats: 1 }), "?new", elsewhere);
    await expect(stranger.page.getByRole("navigation", { name: "Views" })).toBeVisible({ timeout: JOIN_MS });
    await openView(stranger.page, "Chain");
    await stranger.page.getByRole("button", { name: "Check a proof" }).click();
    const box = stranger.page.getByLabel("Proof file", { exact: true });
    await box.fill(file);
    // Whole, without scrolling.
    const inSight = { ratio: 1, timeout: CHECK_MS };
    await expect(stranger.page.getByText("Not valid: the check failed at “Belongs to this table”")).toBeInViewport(
      inSight,
    );
    await stranger.page.getByRole("button", { name: "Allow an unknown network" }).click();
    await expect(stranger.page.getByText(/Verified in this tab in/)).toBeInViewport(inSight);
    await expect(stranger.page.getByText(/: a different table/)).toBeVisible();
    await box.fill(file.replace(/[0-9a-f]"\}\}$/, (end) => `${end.startsWith("0") ? "1" : "0"}"}}`));
    await expect(stranger.page.getByText(/^Not valid: the check failed at “/)).toBeInViewport(inSight);
    await box.fill('{"format":"something else"}');
    await expect(
      stranger.page.getByText("got format something else, want roundtable-receipt/3 or roundtable-proof/2"),
    ).toBeVisible();
    // A receipt, in the encoding in which some shells on Windows save what a program prints.
    const chain = await growingChain();
    await chain.add([txOf("rent"), txOf("pay ada 5")]);
    const receipt = Buffer.from(`\uFEFF${receiptToText(receiptOf(chain, 1, 1))}`, "utf16le");
    const chosen = { name: "receipt.json", mimeType: "application/json", buffer: receipt };
    await stranger.page.getByLabel("Choose a file").setInputFiles(chosen);
    await expect(stranger.page.getByText("transaction 1 of 2 in block 1")).toBeVisible({ timeout: CHECK_MS });
    await stranger.page.getByRole("button", { name: "Allow an unknown network" }).click();
    await expect(stranger.page.getByText(/Verified in this tab in/)).toBeVisible({ timeout: CHECK_MS });
    // The limit is that of the largest proof, a receipt with an opened payload.
    await stranger.page.getByLabel("Choose a file").setInputFiles({ ...chosen, buffer: Buffer.alloc(4 * 2 ** 20 + 1) });
    await expect(stranger.page.getByText("want a file of 1 to 4194304 bytes")).toBeVisible();
    await elsewhere.close();
  });

  test("the Pool view tracks a typed transaction to its block, and generated load is finalized", async () => {
    const [ada, ben] = (await table.begin()).actors as [Actor, Actor];
    const { page } = ada;
    await openView(page, "Pool");
    const pool = page.getByRole("region", { name: "Pool", exact: true });
    await expect(page.getByRole("img", { name: /over two minutes$/ }).locator("canvas")).toHaveCount(2);
    await pool.getByText("Hex", { exact: true }).click();
    await pool.getByLabel("Payload").fill("abc");
    await expect(pool.getByText("Two digits for each byte, at least one byte.")).toBeVisible();
    await pool.getByText("JSON", { exact: true }).click();
    const typed = '{ "wei": 12345678901234567890,\n"to": "ben", "to": "cai" }';
    await pool.getByLabel("Payload").fill(typed);
    await pool.getByLabel("Namespace").fill(" 4 294 967 295");
    const id = (await pool.getByText(/^id [0-9a-f]{64}/).textContent())?.slice(3, 67) ?? "";
    await pool.getByRole("button", { name: "Submit", exact: true }).click();
    const height = await expectFinal(ben, id);
    const sequenced = await ben.page.evaluate(async (at) => {
      const block = await (window.roundtable as RoundtableApi).block(at);
      return block?.body?.map(({ namespace, payload }) => [namespace, new TextDecoder().decode(payload)]);
    }, height);
    expect(sequenced).toEqual([[0xffffffff, typed]]);
    await expect(pool.getByRole("list", { name: "Progress" }).first()).toContainText(`Final in #${height}`, {
      timeout: JOIN_MS,
    });
    const before = (await ada.status()).final;
    await pool.getByRole("slider", { name: "Rate" }).fill("150");
    await expect(pool.getByRole("slider", { name: "Rate" })).toHaveAttribute("aria-valuetext", "100 tx/s");
    await pool.getByRole("button", { name: "Start" }).click();
    await expect.poll(async () => (await ben.status()).final, { timeout: JOIN_MS }).toBeGreaterThan(before + 20);
    await pool.getByRole("button", { name: "Stop", exact: true }).click();
    await expect(pool.getByText(/\d+ generated, \d+ accepted$/)).toBeVisible();
    await expect.poll(async () => (await ada.status()).pool, { timeout: JOIN_MS }).toBe(0);
    await expect(pool.getByRole("heading", { name: "The mempool is empty" })).toBeVisible();
  });
});

test("a user searches for a transaction, verifies its proof, goes back, and opens a block in a new tab", async ({
  network,
}) => {
  const [ada] = (await network.open(1)) as [Actor];
  const { page } = ada;
  const field = page.getByRole("textbox", { name: "A transaction" });
  await field.fill("pay ben 5");
  await field.press("Shift+Enter");
  await field.pressSequentially("lemons for the ");
  await page.keyboard.insertText(FAMILY);
  await field.press("Enter");
  await expect.poll(async () => (await ada.status()).final).toBe(1);
  await page.keyboard.press("Escape");
  await page.keyboard.press("/");
  await page.keyboard.type("lemons");
  await expect(page.getByRole("option", { name: `pay ben 5 lemons for the ${FAMILY}` })).toHaveAttribute(
    "aria-selected",
    "true",
  );
  await page.keyboard.press("Enter");
  const details = page.getByRole("complementary", { name: "Details" });
  await expect(details.locator("pre")).toHaveText(`pay ben 5\nlemons for the ${FAMILY}`, { useInnerText: true });
  await details.getByRole("button", { name: "Proof" }).click();
  const chain = page.getByRole("main", { name: "Chain" });
  await expect(chain.getByText(/Verified in this tab in/)).toBeVisible({ timeout: CHECK_MS });

  // The list stands still under the pointer, and what is clicked is what was aimed at.
  const lines = chain.getByRole("button", { name: /^#\d+ / });
  const newest = lines.first().getByText(/^#\d+$/);
  await lines.first().hover();
  const aimedAt = await newest.textContent();
  await expect(chain.getByRole("button", { name: /^\d+ new$/ })).toBeVisible();
  expect(await newest.textContent()).toBe(aimedAt);
  await lines.first().click();
  await expect(chain.getByRole("heading", { name: `Block ${aimedAt}`, exact: true })).toBeVisible();
  await page.goBack();
  await expect(chain.getByRole("heading", { name: "Inclusion proof" })).toBeVisible();

  const [beside] = await Promise.all([
    network.context.waitForEvent("page"),
    lines.first().click({ modifiers: ["ControlOrMeta"] }),
  ]);
  await expect(beside.getByRole("heading", { name: /^Block #\d+$/ })).toBeVisible({ timeout: JOIN_MS });
  expect(await network.adopt(beside).status()).toMatchObject({ role: "observing", why: "asked" });
  expect((await ada.status()).role).toBe("validating");
});

test("the browser's Back button returns to the previous view, and the URL matches the displayed state", {
  tag: "@long",
}, async ({ network }) => {
  const [ada] = (await network.open(1, { preset: "live" })) as [Actor];
  const { page } = ada;
  const view = (label: string) => page.getByRole("main", { name: label });
  await openView(page, "Chain");
  await openView(page, "Lab");
  // Where one is already is no place of its own.
  await openView(page, "Lab");
  await view("Lab").focus();
  await page.keyboard.press("Space");
  await expect(page).toHaveURL(/v=lab&at=\d+/);
  await page.goBack();
  await expect(view("Chain")).toBeFocused();
  await expect(page).toHaveURL(/v=chain&at=\d+/);
  await page.getByRole("button", { name: "Go live" }).click();
  await page.goForward();
  await expect(view("Lab")).toBeVisible();
  await expect(page).not.toHaveURL(/[?&]at=/);
  await page.goBack();
  await page.goBack();
  await expect(view("Live")).toBeVisible();
  await expectBlocks(ada, 1);
});

test("views pass the accessibility checks, and a frozen view does not update", async ({ network }) => {
  // One seat is enough to look at.
  const [ada] = (await network.open(1)) as [Actor];
  const { page } = ada;
  await openBlockOf(ada, "something to see");
  await page.getByRole("button", { name: "Verify in this tab" }).click();
  await expect(page.getByText(/Verified in this tab in/)).toBeVisible({ timeout: CHECK_MS });
  await expectAccessible(page, "chain");
  for (const name of ["Pool", "Validators", "Learn"]) {
    await openView(page, name);
    await expect(page.getByRole("region", { name, exact: true }).first()).toBeVisible();
    await expectAccessible(page, name);
  }
  const phases = page.getByRole("list", { name: "Phases of a round" });
  await expect(phases.getByRole("listitem")).toHaveCount(5);
  await page.getByText("Technical", { exact: true }).click();
  await expect(page.getByText(/leader-election VRF/)).toBeVisible();
  const draws = page.locator("dd", { has: page.getByRole("img", { name: "verified by this tab" }) }).nth(2);
  await page.getByRole("button", { name: "Freeze the view" }).first().click();
  await expect(page.getByText("View frozen").first()).toBeVisible();
  const then = await draws.textContent();
  // Blocks come by themselves too, but after a quiet minute only one in a minute.
  const { id } = await ada.submit("meanwhile");
  await expectFinal(ada, id);
  expect(await draws.textContent()).toBe(then);
});

/** Finding things at a table, and sending others to them. */

import { expect } from "@playwright/test";
import {
  type Actor,
  expectBlocks,
  expectFinal,
  expectRole,
  expectViews,
  JOIN_MS,
  openView,
  test,
} from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { press } from "@/e2e/helpers/visitor";
import { nameParts } from "@/lib/trace/selectors/names";

/** A check of a whole proof, on processors that other tabs use too. */
const CHECK_MS = 15_000;

test("a user finds a transaction by its text, and a second user opens the transaction's URL without becoming a validator", async ({
  network,
  browser,
}) => {
  const room = await network.room({ seats: 2, preset: "live" });
  const [ada, ben] = [await network.tab(room, "?new"), await network.tab(room, "?new")];
  await expectRole(ada, "validating");
  const { id } = await ben.submit('{"to": "cai", "lemons": 5}');
  const height = await expectFinal(ada, id);
  const { page } = ada;
  await expectViews(ada);
  await page.keyboard.press("/");
  await page.keyboard.type('"lemons":5');
  await expect(page.getByRole("option", { name: /lemons/ })).toHaveAttribute("aria-selected", "true");
  await page.keyboard.press("Enter");
  const chain = page.getByRole("main", { name: "Chain" });
  await expect(chain.getByRole("heading", { name: `Transaction ${id.slice(0, 4)}` })).toBeVisible();
  await expect(page).toHaveURL(new RegExp(`/r/${room}/tx/${id}`));
  await expect(chain.getByText(`final, position 0 in the log`)).toBeVisible();
  await expect(chain.getByRole("list", { name: "Stages" }).getByRole("listitem")).toHaveCount(4);
  await expect(chain.getByText(/Verified in this tab in/)).toBeVisible({ timeout: CHECK_MS });
  await expectAccessible(page, "a transaction");
  await chain.getByRole("group", { name: "Show the payload as" }).getByText("Hex").click();
  await expect(chain.locator("pre").first()).toHaveText(/^7b22746f22/);

  await ada.page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await chain.getByRole("button", { name: "Copy link", exact: true }).click();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  await page.keyboard.press("s");
  const sharing = page.getByRole("dialog", { name: "Share this table" });
  await sharing.getByRole("button", { name: "Copy link to what you see" }).click();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toContain(`/r/${room}/tx/${id}`);
  await page.keyboard.press("Escape");
  const elsewhere = await browser.newContext();
  const friend = network.adopt(await elsewhere.newPage());
  await friend.page.goto(link);
  await expect(friend.page.getByText("final, position 0 in the log").first()).toBeVisible({ timeout: JOIN_MS });
  await expect(friend.page.locator("pre").first()).toContainText('"lemons": 5');
  expect(await friend.status()).toMatchObject({ role: "observing", why: "asked", seat: null });

  // Loaded again, the friend goes on watching, and the one who has a seat keeps it.
  await friend.page
    .getByRole("button", { name: `Block #${height}` })
    .first()
    .click();
  await expect(friend.page).toHaveURL(new RegExp(`/r/${room}/block/${height}`));
  await friend.reload();
  await expectRole(friend, "observing");
  await ada.reload();
  await expectRole(ada, "validating");
  await elsewhere.close();
});

test("a URL with a block height or a shortened transaction ID shows that item, and a tab can mirror a peer's screen", {
  tag: "@long",
}, async ({ network }) => {
  const room = await network.room({ seats: 2 });
  const early = await network.tab(room, "/block/1");
  const [ada, ben] = [await network.tab(room, "?new"), await network.tab(room, "?new")];
  await expectRole(ada, "validating");
  await expectRole(ben, "validating");
  await expectRole(early, "observing");
  await expectBlocks(early, 1);
  await expect(early.page.getByRole("heading", { name: "Block #1", exact: true }).first()).toBeVisible();
  const { id } = await ada.submit("to be completed");
  await expectFinal(ada, id);
  const cut = await network.tab(room, `/tx/${id.slice(0, 9)}`);
  await expect(cut.page.getByRole("complementary", { name: "Details" })).toBeVisible({ timeout: JOIN_MS });
  await expect(cut.page).toHaveURL(new RegExp(`/tx/${id}`), { timeout: JOIN_MS });

  const { seat } = await ada.status();
  await ben.page.getByRole("button", { name: new RegExp(`^Seat ${seat}, `) }).click();
  await ben.page.getByRole("button", { name: /^Follow / }).click();
  await expect(ada.page.getByText(/ follows you$/)).toBeVisible();
  await openView(ada.page, "Lab");
  await expect(ben.page.getByRole("main", { name: "Lab" })).toBeVisible();
  await ben.page.getByRole("button", { name: "Stop following" }).click();
  await expect(ben.page.getByText(/^Following /)).toHaveCount(0);

  // What arrived at another seat is shown if its own people agree, and opens beside the table.
  await ben.page.keyboard.press(`${(seat ?? 0) + 1}`);
  await ben.page.getByRole("button", { name: "Ask for this seat's view" }).click();
  await ada.page.getByRole("button", { name: "Show it" }).click();
  const [beside] = await Promise.all([
    network.context.waitForEvent("page"),
    ben.page.getByRole("link", { name: "Open in a new tab" }).click(),
  ]);
  await expect(beside.getByText(new RegExp(`seen by .*seat ${seat}`))).toBeVisible({ timeout: JOIN_MS });
});

test("a validator's name leads to its details, and only a typed verb pauses it", async ({ network }) => {
  const ada = await network.tab(await network.room({ seats: 2 }));
  const { page } = ada;
  await press(page, /^Fill with/);
  await expectRole(ada, "validating");
  await expectViews(ada);
  const name = await page.evaluate(() => window.roundtable?.view().table?.validators[1]?.name ?? "");
  const resume = page.getByRole("button", { name: /^Resume/ }).first();
  async function search(text: string): Promise<void> {
    await page.keyboard.press("/");
    await page.getByRole("dialog").getByRole("combobox").fill(text);
    await page.keyboard.press("Enter");
    await expect(page.getByRole("combobox")).toBeHidden();
  }
  await search(nameParts(name).short);
  await expect(page).toHaveURL(/sel=/);
  await expectBlocks(ada, 1);
  await expect(resume).toBeHidden();
  await search(`Pause ${nameParts(name).short}`);
  await expect(resume).toBeVisible();
});

test("on a phone, a view opens at its top", async ({ network }) => {
  const [{ page }] = (await network.open(1)) as [Actor];
  await page.setViewportSize({ width: 390, height: 844 });
  await page.keyboard.type("gv");
  await expect(page.getByRole("main", { name: "Validators" })).toBeVisible();
  await page.evaluate(() => document.body.style.setProperty("min-height", "3000px"));
  await page.evaluate(() => window.scrollTo(0, 500));
  await page.keyboard.type("gc");
  await expect(page.getByRole("main", { name: "Chain" })).toBeVisible();
  await expect.poll(() => page.evaluate(() => window.scrollY)).toBe(0);
});

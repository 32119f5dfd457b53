/** "Four side by side": its bar, the buttons of a quarter, its address, and what its frames share. */
import { expect, type Frame, type Page } from "@playwright/test";
import { createNetwork, expectRole, JOIN_MS } from "@/e2e/helpers/actors";
import {
  expectHeld,
  expectSeats,
  frameOf,
  openFour,
  QUARTERS,
  quarter,
  rowOf,
  SCREENS,
  sentenceOf,
  tileOf,
  typeIn,
} from "@/e2e/helpers/four";
import { layoutProblems, stateProblems } from "@/e2e/helpers/layout";
import { shareTable } from "@/e2e/helpers/oneTable";
import { test } from "@/e2e/helpers/ownBrowsers";
import { button, EDGE_CASES, notices, press } from "@/e2e/helpers/visitor";
import { STEADY_BLOCK_MS, WEAKENED_BLOCK_MS } from "@/e2e/helpers/waits";

const payments = (page: Page) => page.getByRole("switch", { name: "Sample payments" });

test("the sample payments of a split do not become the presenter's own at a reload", { tag: "@long" }, async ({
  network,
}) => {
  const { page, seats } = await openFour(network);
  await press(page, "Split");
  const waiting = rowOf(page, 0)
    .getByLabel(/^Waiting: /)
    .last();
  const text = (await waiting.getAttribute("aria-label"))?.replace("Waiting: ", "") ?? "";
  await page.reload();
  await expectSeats(page, seats);
  await expect(rowOf(page, 0).getByRole("button").getByText(text)).toBeVisible({ timeout: WEAKENED_BLOCK_MS });
  for (const index of QUARTERS) await expect(tileOf(page, index).getByText(/^Final in #/)).toHaveCount(0);
});

test.describe("at one table", () => {
  const table = shareTable(async ({ network }) => ({ network, ...(await openFour(network)) }));

  test("sample payments enter at every validator, stop at the person's own transaction, and have a switch", async () => {
    const { page, seats } = table();
    for (const index of QUARTERS) {
      const frame = await frameOf(page, index);
      const accepted = () => frame.evaluate(() => window.roundtable?.view().transactions.length);
      await expect.poll(accepted, { timeout: JOIN_MS }).toBeGreaterThan(0);
      await expect(frame.getByLabel("Newest blocks")).toContainText(/\w+ pays \w+ \d+/);
    }
    await typeIn(page, 1, "my own");
    await expect(payments(page)).not.toBeChecked();
    const newest = tileOf(page, 0).getByLabel("Newest blocks").getByRole("button").last();
    await expect(newest).toContainText("empty", { timeout: STEADY_BLOCK_MS });
    await page.reload();
    await expectSeats(page, seats);
    await expect(payments(page)).not.toBeChecked();
    await payments(page).click();
    await expect(newest).toContainText(" pays ", { timeout: WEAKENED_BLOCK_MS });
  });

  test("the edge cases and the invitation stand once, above the four, and the link lets a visitor watch", async ({
    browser,
  }) => {
    const { page } = table();
    const [{ label, says }] = EDGE_CASES;
    for (const index of QUARTERS) await expect(button(tileOf(page, index), label)).toHaveCount(0);
    await press(page, label);
    await expectHeld(page);
    await press(page, "Next");
    await expect(sentenceOf(page)).toContainText(says);
    for (const index of QUARTERS)
      await expect(button(tileOf(page, index), /^(Next|Go live|Table menu)$/)).toHaveCount(0);
    await press(page, "Go live");

    await button(tileOf(page, 1), "Enlarge").press("s");
    await expect(button(page.getByRole("dialog"), "Copy a link to watch")).toBeVisible();
    await expect(tileOf(page, 1).getByRole("dialog")).toHaveCount(0);
    await page.keyboard.press("Escape");
    // The page's own address does the same in a browser without the seats.
    const visitor = createNetwork(await browser.newContext(), "");
    const guest = visitor.adopt(await visitor.context.newPage());
    await guest.page.goto(page.url());
    await guest.page.waitForURL(/\/r\//);
    await expectRole(guest, "observing");
    const offered = guest.page.getByRole("group", { name: "Edge cases" });
    await expect(offered.getByRole("button", { disabled: false })).not.toHaveCount(0);
    await expect(offered.getByRole("button", { disabled: true }), "a watcher can play all that it sees").toHaveCount(0);
    await visitor.context.close();
  });

  test("Enlarge shows the full dashboard without a reload, and keys reach only the quarter in use", async () => {
    const { page, seats } = table();
    const field = tileOf(page, 1).getByRole("textbox", { name: "A transaction" });
    await field.fill("a draft");
    await press(tileOf(page, 1), "Enlarge");
    await expect(tileOf(page, 1).getByRole("group", { name: "Edge cases" })).toBeInViewport();
    await expect(quarter(page, 0)).toBeHidden();
    await expect(field).toHaveValue("a draft");
    await press(tileOf(page, 1), "All four");
    await expect(quarter(page, 0)).toBeInViewport({ ratio: 1 });
    await field.clear();

    await field.press("Escape");
    await page.keyboard.type("gc");
    await expect(tileOf(page, 1).getByRole("main", { name: "Chain" })).toBeVisible();
    await press(tileOf(page, 1), "All four");
    for (const index of QUARTERS) await expect(tileOf(page, index).getByRole("main", { name: "Live" })).toBeVisible();
    await expect(field).toBeVisible();
    await expectSeats(page, seats);
  });

  test("a seat moves to a tab, stays there through a reload of the page, and is taken back", async () => {
    const { network, page, seats } = table();
    const [opened] = await Promise.all([network.context.waitForEvent("page"), press(tileOf(page, 2), "Move to a tab")]);
    const tab = network.adopt(opened);
    await expectRole(tab, "validating");
    expect((await tab.status()).seat).toBe(seats[2]);
    await page.reload();
    await expectSeats(page, seats.toSpliced(2, 1));
    await press(quarter(page, 2), "Take it back");
    await expectSeats(page, seats);
    await expect(notices(opened)).toContainText("You have left the table");
    await opened.close();
  });

  test("Present fits an enlarged quarter", async () => {
    const { page } = table();
    const frame = await frameOf(page, 1);
    await payments(page).uncheck();
    await press(tileOf(page, 1), "Enlarge");
    await press(tileOf(page, 1), "Present");
    await expect(frame.getByRole("region", { name: "Presenting" })).toBeVisible();
    for (const screen of [...SCREENS, SCREENS[1]]) {
      await page.setViewportSize(screen);
      // The longest sentence of a round.
      await expect(frame.getByText(/waits for a transaction/)).toBeVisible({ timeout: WEAKENED_BLOCK_MS });
      expect(await stateProblems(frame), `at ${screen.width}`).toEqual([]);
    }
    await press(tileOf(page, 1), "All four");
    await expect(frame.getByRole("region", { name: "Presenting" })).toBeHidden();
  });

  test("only one quarter speaks to a screen reader, and Dark Reader is told to leave the colours", async () => {
    const { page } = table();
    const frames = await Promise.all(QUARTERS.map((index) => frameOf(page, index)));
    const news = (frame: Frame) => frame.locator("p.sr-only[aria-live=polite]").first().textContent();
    const speakers = async () => (await Promise.all(frames.map(news))).filter(Boolean).length;
    await expect.poll(speakers, { timeout: STEADY_BLOCK_MS }).toBe(1);
    for (const each of [page, ...frames]) await expect(each.locator("meta[name=darkreader-lock]")).toHaveCount(1);
  });

  test("Reopen in a tile restores the quorum in the closed quarter, and opens no tab", async () => {
    const { network, page, seats } = table();
    for (const index of [2, 3]) await press(tileOf(page, index), "Close");
    await expect(button(quarter(page, 3), "Reopen")).toBeFocused();
    await press(tileOf(page, 0).getByRole("region", { name: "Notices" }), "Reopen");
    await expect(page.locator("iframe")).toHaveCount(3);
    await button(page, "Reopen").press("Space");
    await expectSeats(page, seats);
    await expect(button(page, "Freeze"), "Space has not frozen the table").toBeVisible();
    expect(network.context.pages()).toEqual([page]);
  });

  test("Back leaves the page in one step, and the start page leads back to the four seats", async () => {
    const { network, page, seats } = table();
    // In a tab, the view and the block are two entries of the history.
    const frame = await frameOf(page, 0);
    await press(tileOf(page, 0), "Enlarge");
    await press(frame.getByRole("navigation", { name: "Views" }), "Chain");
    await button(frame.getByRole("main", { name: "Chain" }), /^#\d+/)
      .first()
      .click();
    await expect.poll(() => frame.url()).toContain("/block/");
    await page.goBack();
    await expect(page).toHaveURL(`${network.origin}/`);
    await expect(button(page, "Four side by side")).toBeEnabled();
    await page.getByRole("link", { name: /side by side/ }).click();
    await expectSeats(page, seats);
  });
});

test("a frame that a proxy's header blocks says so, and loads when the header is gone", async ({ page }) => {
  const isTable = ({ pathname }: URL) => pathname.startsWith("/r/");
  await page.route(isTable, async (route) => {
    const response = await route.fetch();
    const headers = { ...response.headers(), "content-security-policy": "frame-ancestors 'none'" };
    await route.fulfill({ response, headers });
  });
  await page.setViewportSize(SCREENS[2]);
  await page.goto("/");
  await press(page, "Four side by side");
  for (const index of QUARTERS)
    await expect(quarter(page, index)).toContainText("frame-ancestors", { timeout: JOIN_MS });
  await expect(page.getByRole("banner")).toContainText("could not load");
  expect(await layoutProblems(page)).toEqual([]);
  await page.unroute(isTable);
  for (const index of QUARTERS) await press(quarter(page, index), "Try again");
  await expect(button(page, "Split")).toBeEnabled({ timeout: JOIN_MS });
});

test("the title changes while the page is hidden, and the address restores four seats after the browser is killed", {
  tag: "@long",
}, async ({ startBrowser, baseURL }) => {
  const browser = await startBrowser();
  const { page, seats } = await openFour(createNetwork(browser.context, baseURL ?? "", true));
  await expect(page).toHaveURL(/\/four\/\w{8}\?seats=[0-9a-f,]{35}#[0-9a-f]{64}$/);
  await (await browser.context.newPage()).bringToFront();
  await expect.poll(() => page.evaluate(() => document.visibilityState)).toBe("hidden");
  const heightIn = async (it: Page) => Number(/^Four validators #(\d+) · /.exec(await it.title())?.[1] ?? 0);
  const hiddenAt = await heightIn(page);
  await expect.poll(() => heightIn(page), { timeout: JOIN_MS }).toBeGreaterThan(hiddenAt + 1);

  const [address, height] = [page.url(), await heightIn(page)];
  await browser.kill();
  const next = await (await startBrowser(browser.profile)).context.newPage();
  await next.goto(address);
  await expectSeats(next, seats);
  await expect.poll(() => heightIn(next), { timeout: JOIN_MS }).toBeGreaterThan(height + 1);
});

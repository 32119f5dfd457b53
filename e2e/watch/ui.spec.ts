/** What a person does with the page: finds a table, brings others, submits, looks, falls silent, comes back. */
import { expect, type Locator, type Page } from "@playwright/test";
import { type Actor, expectBlocks, expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { widthWithLargeText } from "@/e2e/helpers/largeText";
import { openOneTable } from "@/e2e/helpers/oneTable";
import { FAILED_ROUND_MS } from "@/e2e/helpers/waits";
import type { RoundtableApi } from "@/lib/validator/session/api";

/** More stops than any of our pages has. */
const TAB_STOPS_MAX = 120;

test("a user starts a table from the landing page, adds two tabs, and fills the last seat with a validator inside the page", async ({
  page,
  context,
  network,
}) => {
  await page.goto("/");
  await page.getByLabel("Name").fill("Tea");
  await page.getByRole("button", { name: "Start a table" }).click();
  const ada = network.adopt(page);
  await expectRole(ada, "waiting");
  await expect(page.getByRole("heading", { name: "Tea" })).toBeVisible();
  await expect(page.getByRole("region", { name: "The table" }).getByRole("status")).toContainText("1 of 4 seats");

  const [opened] = await Promise.all([
    context.waitForEvent("page"),
    page.getByRole("button", { name: "Seat 1 is free" }).click(),
  ]);
  const ben = network.adopt(opened);
  await expectRole(ben, "waiting");
  await expect(page.getByRole("status")).toContainText("2 of 4 seats");

  // Whoever has lost the tab in the heap finds the table where it was begun.
  const start = await context.newPage();
  await start.goto("/");
  const [third] = await Promise.all([
    context.waitForEvent("page"),
    start.getByRole("link", { name: "Open another validator at Tea" }).click(),
  ]);
  const cai = network.adopt(third);
  await expectRole(cai, "waiting");
  await expect(page.getByRole("status")).toContainText("3 of 4 seats");

  await page.getByRole("button", { name: /^Fill with \d practice validators?$/ }).click();
  for (const actor of [ada, ben, cai]) await expectRole(actor, "validating");
  await expectBlocks(ada, 1);
  await expect(page).toHaveURL(/#[0-9a-f]{64}$/);
  await expect(seats(page)).toHaveCount(4);
  await expect(page.getByRole("button", { name: /^Seat \d, .*, practice/ })).toHaveCount(1);
  // It has started: there are no free seats to offer.
  await expect(start.getByRole("link", { name: "Tea" })).toBeVisible();
  await expect(start.getByRole("link", { name: "Open another validator at Tea" })).toBeHidden();
});

test.describe("on a table with four validators", () => {
  const table = openOneTable(4, { preset: "live" });

  test("the validator ring animates, and stops when the view is frozen", async () => {
    const [{ page }, ...others] = (await table.begin()).actors as [Actor, ...Actor[]];
    const first = await painted(page);
    await expect.poll(() => painted(page)).not.toBe(first);
    await page.keyboard.press("Space");
    await expect(page.getByText("View frozen")).toBeVisible();
    /** Whether it is the same after one more block. On a busy machine the last events before the freeze come late. */
    const isStill = async (): Promise<boolean> => {
      const before = await painted(page);
      await expectBlocks(others[0] as Actor, 1);
      return (await painted(page)) === before;
    };
    await expect.poll(isStill, { timeout: 30_000 }).toBe(true);
    await page.getByRole("button", { name: "Go live" }).click();
  });

  test("after Pause, a tab is shown as paused and a peer shows why a round failed; after Leave, the tab can rejoin", async () => {
    const [ada, , , dee] = (await table.begin()).actors as [Actor, Actor, Actor, Actor];
    const { page } = dee;
    await page.bringToFront();
    await page.getByRole("button", { name: "Pause", exact: true }).click();
    await expectRole(dee, "paused");
    await expect(page.locator(".paused-frame")).toBeVisible();
    await expect(page).toHaveTitle(/^⏸ .+ #\d+ · /);
    await expect(page.getByText("This validator is paused. This was the state")).toBeVisible();

    await ada.page.bringToFront();
    await ada.page.waitForFunction(
      () => /no (commitment|proposal) from \w+/.test(document.querySelector("aside")?.textContent ?? ""),
      null,
      { timeout: FAILED_ROUND_MS, polling: 50 },
    );
    // Its links stay, and its name among the validators says that nothing comes over them.
    const { seat } = await dee.status();
    const seen = (how: string) => ada.page.getByRole("button", { name: new RegExp(`^Seat ${seat}, .*, ${how}`) });
    await expect(seen("not voting")).toBeVisible();
    await page.bringToFront();
    await page.getByRole("banner").getByRole("button", { name: "Resume" }).click();
    await expectRole(dee, "validating");
    await ada.page.bringToFront();
    await expect(seen("connected")).toBeVisible();
    await page.bringToFront();
    await expect(page.locator(".paused-frame")).toHaveCount(0);

    await page.getByRole("button", { name: /^You:/ }).click();
    await page.getByRole("button", { name: "Leave the network" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Leave" }).click();
    await expect(page.getByText("You have left the table")).toBeVisible();
    await expect(page.getByRole("banner").getByText(/ voting, /)).toHaveCount(0);
    await expect(page.getByText("This was the state when this tab left the table.")).toBeVisible();
    await page.getByRole("button", { name: "Rejoin" }).first().click();
    await expectRole(dee, "validating");
    await expectBlocks(dee, 1);
  });

  test("by keyboard alone, a user submits a transaction and sees which validators signed its block", async () => {
    const [ada] = (await table.begin()).actors as [Actor];
    const { page } = ada;
    await page.bringToFront();
    await page.keyboard.press("n");
    await page.keyboard.type("tea for two");
    await page.keyboard.press("Enter");
    await expect(page.getByRole("list", { name: "Progress" }).getByText(/^Final in #\d+$/)).toBeVisible();
    await page.keyboard.press("Escape");

    await tabTo(page, page.getByRole("main").getByRole("button", { name: "tea for two" }));
    await page.keyboard.press("Enter");
    const details = page.getByRole("complementary", { name: "Details" });
    await expect(details.getByText(/^final, position \d+ in the log$/)).toBeVisible();
    await tabTo(page, details.getByRole("button", { name: /^#\d+$/ }));
    await page.keyboard.press("Enter");
    await expect(details.getByText(/Final: [34] of 4 signatures, verified by this tab/)).toBeVisible();
    const names = (await details.getByText(/Final: 3 of 4/).count()) === 0 ? /, .+ and / : /not needed: \w+/;
    await expect(details.getByText(names).first()).toBeVisible();
    await expect(page).toHaveURL(/sel=/);
  });
});

/** What stands on the canvas of the ring, once there is something: how much, and where. */
async function painted(page: Page): Promise<string> {
  const read = () =>
    page.evaluate(() => {
      const canvas = document.querySelector<HTMLCanvasElement>("main canvas");
      if (canvas === null) return "";
      const brush = new OffscreenCanvas(500, 500).getContext("2d");
      brush?.drawImage(canvas, 0, 0, 500, 500);
      const pixels = brush?.getImageData(0, 0, 500, 500).data ?? [];
      let count = 0;
      let places = 0;
      for (let at = 3; at < pixels.length; at += 4)
        if ((pixels[at] ?? 0) > 0) {
          count++;
          places = (places * 31 + at) % 1_000_003;
        }
      return count === 0 ? "" : `${count} ${places}`;
    });
  await expect.poll(read).not.toBe("");
  return read();
}

test("a page restored from the back/forward cache validates again", { tag: "@long" }, async ({ network }) => {
  const [ada, ben] = (await network.open(2, { preset: "live" })) as [Actor, Actor];
  await ada.page.evaluate(() => {
    window.dispatchEvent(new PageTransitionEvent("pagehide", { persisted: true }));
    window.dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true }));
  });
  await expectRole(ada, "validating");
  await expectBlocks(ben, 2);
});

test.describe("on a table with one validator", () => {
  const table = openOneTable(1, { preset: "fast" });

  test("with reduced motion nothing moves while blocks become final", async () => {
    const [ada] = (await table.begin()).actors as [Actor];
    const moving = ada.page.evaluate(
      () =>
        new Promise<number>((done) => {
          const from = (window.roundtable as RoundtableApi).status().tip.height;
          let most = 0;
          const look = () => {
            most = Math.max(most, document.getAnimations().length);
            if ((window.roundtable as RoundtableApi).status().tip.height < from + 4) requestAnimationFrame(look);
            else done(most);
          };
          look();
        }),
    );
    expect(await moving).toBe(0);
  });

  test("freezing the view stops rendering, while the validator keeps running", async () => {
    const [ada] = (await table.begin()).actors as [Actor];
    const { page } = ada;
    // The page draws a block a beat after its validator has it.
    await expect(newestBlock(page)).toBeVisible();
    await page.keyboard.press("Space");
    await expect(page.getByText("View frozen")).toBeVisible();
    const drawn = await newestBlock(page).getAttribute("aria-label");
    await expectBlocks(ada, 3);
    expect(await newestBlock(page).getAttribute("aria-label")).toBe(drawn);
    expect((await ada.status()).role).toBe("validating");
    await expect(page).not.toHaveTitle(/⏸/);
    await page.getByRole("button", { name: "Go live" }).click();
    await expect(newestBlock(page)).not.toHaveAttribute("aria-label", drawn ?? "");
  });

  test("shortcuts work on keyboard layouts that need Shift or have no Latin letters", async () => {
    const [{ page }] = (await table.begin()).actors as [Actor];
    const press = (key: string, code: string, shiftKey = false) =>
      page.evaluate(
        (pressed) => {
          document.body.dispatchEvent(new KeyboardEvent("keydown", { ...pressed, bubbles: true, cancelable: true }));
        },
        { key, code, shiftKey },
      );
    const pressWithShift = (key: string) => press(key, "", true);
    await expect(page.getByRole("navigation", { name: "Views" })).toBeVisible();
    await pressWithShift("/");
    await expect(page.getByRole("dialog", { name: "All actions" })).toBeVisible();
    await page.keyboard.press("Escape");
    await expect(page.getByRole("dialog")).toHaveCount(0);
    await pressWithShift("1");
    await expect(page).toHaveURL(/sel=v0/);
    // A Russian one has no "g c": its keys count by their places.
    await press("п", "KeyG");
    await press("с", "KeyC");
    await expect(page.getByRole("main", { name: "Chain" })).toBeVisible();
    await page.keyboard.press("Escape");
    await expect(page).not.toHaveURL(/sel=/);
  });

  test("the command palette runs an action, and still opens with single-key shortcuts disabled", async () => {
    const [{ page }] = (await table.begin()).actors as [Actor];
    await page.keyboard.press("Control+k");
    const palette = page.getByRole("dialog", { name: "All actions" });
    await palette.getByRole("combobox").fill("motion");
    await page.keyboard.press("Enter");
    const display = page.getByRole("dialog", { name: "Display" });
    await display.getByRole("group", { name: "Shortcuts" }).getByText("Off").click();
    await page.keyboard.press("Escape");
    await page.keyboard.press("Shift+?");
    await page.keyboard.press("s");
    await expect(page.getByRole("dialog")).toHaveCount(0);
    await page.keyboard.press("Control+k");
    await expect(palette).toBeVisible();
    await page.keyboard.press("Escape");
  });

  test("on a phone the navigation has 44 px touch targets, and nothing scrolls sideways", async () => {
    const [{ page }] = (await table.begin()).actors as [Actor];
    const tabs = page.getByRole("navigation", { name: "Views" }).getByRole("button");
    await tabs.filter({ hasText: "Live" }).click();
    for (const width of [390, 320]) {
      await page.setViewportSize({ width, height: 800 });
      await expect(tabs).toHaveText(["Live", "Chain", "Submit", "Validators", "More"]);
      for (const box of await Promise.all((await tabs.all()).map((tab) => tab.boundingBox())))
        expect(Math.min(box?.width ?? 0, box?.height ?? 0)).toBeGreaterThanOrEqual(44);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
    }
    await page.setViewportSize({ width: 390, height: 800 });
    expect(await widthWithLargeText(page), "with letters of twice the size").toBeLessThanOrEqual(390);
    const dock = page.getByRole("region", { name: "Chain" });
    await expect(dock.getByRole("button", { name: /^Block \d+, / }).last()).toBeInViewport();
    await expect(dock.getByRole("slider", { name: "Moment" })).toBeHidden();
    await dock.getByRole("button", { name: "Freeze the view" }).click();
    await expect(dock.getByRole("slider", { name: "Moment" })).toBeInViewport();
    await page.getByRole("button", { name: "Go live" }).click();
    await tabs.getByText("More").click();
    await page.getByRole("dialog", { name: "More" }).getByRole("button", { name: "Timeline" }).click();
    await expect(tabs.filter({ hasText: "More" })).toHaveAttribute("aria-current", "page");
    await tabs.filter({ hasText: "Live" }).click();
    await page.getByRole("button", { name: "Submit", exact: true }).click();
    const sheet = page.getByRole("dialog", { name: "Submit a transaction" });
    await sheet.getByRole("textbox").fill("from a phone");
    await page.keyboard.press("Enter");
    await expect(sheet).toHaveCount(0);
    const progress = page.getByRole("list", { name: "Progress" });
    await expect(progress.getByText(/^Final in #\d+$/)).toBeVisible({ timeout: JOIN_MS });
    // Elsewhere nothing else on the page tells how far it is.
    await tabs.filter({ hasText: "Chain" }).click();
    await page.getByRole("button", { name: "Submit", exact: true }).click();
    await sheet.getByRole("textbox").fill("from the chain");
    await page.keyboard.press("Enter");
    await expect(sheet.getByText(/^Final in #\d+$/)).toBeVisible({ timeout: JOIN_MS });
  });
});

const seats = (page: Page): Locator => page.getByRole("group", { name: "Validators" }).getByRole("button");
const newestBlock = (page: Page): Locator => page.getByRole("button", { name: /^Block \d+, / }).last();

/** Presses Tab until that is in focus, as somebody without a pointer does. */
async function tabTo(page: Page, wanted: Locator): Promise<void> {
  for (let stop = 0; stop < TAB_STOPS_MAX; stop++) {
    if (await wanted.evaluate((element) => element === document.activeElement)) return;
    await page.keyboard.press("Tab");
  }
  throw new Error(`${wanted} was not reached by ${TAB_STOPS_MAX} presses of Tab`);
}

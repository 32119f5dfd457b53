/** The row of newest blocks at the foot of the page. */
import { expect, type Page } from "@playwright/test";
import { type Actor, expectBlocks, expectFinal, JOIN_MS, openBlock, test } from "@/e2e/helpers/actors";
import { press } from "@/e2e/helpers/visitor";

const rowOf = (page: Page) => page.getByRole("group", { name: "Newest blocks" });

/** Only a transaction makes a block. */
const STILL = { roundMs: 120_000, clearingMs: 0, idleMs: 90_000 };
const SIZES = [
  { width: 390, height: 844 },
  { width: 639, height: 270 },
  { width: 896, height: 430 },
  { width: 1_366, height: 650 },
  { width: 1_920, height: 950 },
];

test("the row of newest blocks stops updating while hovered, resumes afterwards, and supports arrow keys", async ({
  network,
}) => {
  const [ada] = (await network.open(1)) as [Actor];
  const { page } = ada;
  const blocks = rowOf(page).getByRole("button", { name: /^Block \d+, / });
  await expect(blocks.nth(2)).toBeVisible();
  const { x, y } = (await rowOf(page).boundingBox()) ?? { x: 0, y: 0 };
  await page.mouse.move(x + 10, y + 10);
  let to = x + 10;
  const moveAndAsk = async () => {
    await page.mouse.move(++to, y + 10);
    return (await ada.status()).tip.height;
  };
  const height = await moveAndAsk();
  const words = (await blocks.last().getAttribute("aria-label")) ?? "";
  await expect.poll(moveAndAsk).toBeGreaterThan(height + 2);
  await expect(blocks.last()).toHaveAttribute("aria-label", words);
  await page.mouse.move(10, 10);
  await expect(blocks.last()).not.toHaveAttribute("aria-label", words);

  await expect(rowOf(page).locator("[tabindex='0']")).toHaveCount(1);
  await moveAndAsk();
  await blocks.last().focus();
  await page.keyboard.press("ArrowLeft");
  await expect(blocks.nth(-2)).toBeFocused();
  await expect(page).not.toHaveURL(/[?&]at=/);
  await page.keyboard.press("Enter");
  await expect(blocks.nth(-2)).toHaveAttribute("aria-pressed", "true");
});

test("at every size, a payment waits at the place where its block then appears, and the opened block lists it", async ({
  network,
}) => {
  const room = await network.room({ seats: 2, params: STILL });
  const [ada, ben] = (await Promise.all([0, 1].map(() => network.tab(room, "?new")))) as [Actor, Actor];
  const { page } = ada;
  await page.getByRole("textbox", { name: "A transaction" }).fill("Ada pays Ben 5", { timeout: JOIN_MS });
  await page.keyboard.press("Enter");
  await expectBlocks(ben, 1);
  await press(ben.page, "Pause");
  const { id } = await ada.submit("Ben pays Dee 40");
  await expect(page.getByText(`Transaction ${id.slice(0, 4)}`)).toBeVisible();
  await expect.poll(() => page.evaluate(() => window.roundtable?.view().pool.waiting)).toBe(1);
  await page.getByRole("main").focus();
  await page.keyboard.press("Space");
  const waiting = rowOf(page).getByRole("img", { name: "Waiting: Ben pays Dee 40" });
  await expect(waiting).toBeVisible();
  await page.keyboard.press("Escape");
  await page.getByRole("textbox", { name: "A transaction" }).fill("Dee pays Eve 48");
  await page.keyboard.press("Enter");
  const own = rowOf(page).getByRole("img", { name: "Waiting: Dee pays Eve 48, and 1 more" });
  const cutPx = () => own.locator("bdi").evaluate((it) => it.scrollWidth - it.clientWidth);
  for (const size of SIZES) {
    await page.setViewportSize(size);
    await expect(rowOf(page)).toContainText("Ada pays Ben 5");
    await expect.poll(cutPx, `at ${size.width} px`).toBe(0);
  }
  await expect(rowOf(page).getByRole("button")).toContainText("by ");
  const place = await own.boundingBox();
  await press(ben.page.getByRole("banner"), "Resume");
  expect(await expectFinal(ada, id)).toBe(2);
  const block = rowOf(page).getByRole("button", { name: /^Block 2, / });
  await expect(block).toContainText("Ben pays Dee 40");
  expect((await block.boundingBox())?.x).toBeCloseTo(place?.x ?? 0, -1);
  await block.click();
  const listed = page.getByRole("list", { name: "1 transaction in order" }).getByRole("listitem");
  const order = [/^1\s*Ben pays Dee 40/];
  await expect(listed).toHaveText(order);
  await page.keyboard.press("Escape");
  await openBlock(page, 2);
  await expect(
    page
      .getByRole("tabpanel")
      .getByRole("list", { name: /in order$/ })
      .getByRole("listitem"),
  ).toHaveText(order);
});

test("a replay shows the payments of its blocks", async ({ network }) => {
  const ada = await network.tab(await network.room({ seats: 1, params: STILL }), "?new");
  const { page } = ada;
  await page.getByRole("textbox", { name: "A transaction" }).fill("Ada pays Ben 5", { timeout: JOIN_MS });
  await page.keyboard.press("Enter");
  await expect(rowOf(page)).toContainText("#1");
  const text = await page.evaluate(() => window.roundtable?.exportTrace());
  await page.goto("/replay");
  const file = { name: "table.ndjson", mimeType: "application/x-ndjson", buffer: Buffer.from(String(text)) };
  await page.getByLabel("Trace file").setInputFiles(file);
  await page.getByRole("slider", { name: "Moment" }).press("End");
  await expect(rowOf(page).getByRole("button", { name: /^Block 1, / })).toContainText("Ada pays Ben 5");
  await rowOf(page)
    .getByRole("button", { name: /^Block 1, / })
    .click();
  await expect(page.getByRole("list", { name: "1 transaction in order" })).toContainText("Ada pays Ben 5");
});

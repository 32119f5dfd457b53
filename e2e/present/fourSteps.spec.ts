/** "Four side by side": its one clock, the validators that miss a held round, and the split. */
import { expect } from "@playwright/test";
import { JOIN_MS, test } from "@/e2e/helpers/actors";
import {
  expectHeld,
  expectLive,
  expectSeats,
  frameOf,
  heldBar,
  openFour,
  QUARTERS,
  quarter,
  rowOf,
  sentenceOf,
  stepThrough,
  tileOf,
  typeIn,
} from "@/e2e/helpers/four";
import { shareTable } from "@/e2e/helpers/oneTable";
import { button, press } from "@/e2e/helpers/visitor";
import { STEADY_BLOCK_MS, WEAKENED_BLOCK_MS } from "@/e2e/helpers/waits";

const table = shareTable(async ({ network }) => {
  const four = await openFour(network);
  for (const index of QUARTERS) await expect(rowOf(four.page, index)).toContainText("#2", { timeout: JOIN_MS });
  return four;
});

test("Space holds all four with the focus on a button of the bar or in a frame, but not in a text field", async () => {
  const { page } = table();
  const field = tileOf(page, 1).getByRole("textbox", { name: "A transaction" });
  await field.pressSequentially("a b");
  await expect(field).toHaveValue("a b");
  await expectLive(page);
  await field.clear();
  for (const focused of [button(page, "Split"), button(tileOf(page, 2), "Close")]) {
    await focused.press("Space");
    await expectHeld(page);
    for (const index of QUARTERS) await expect(tileOf(page, index).getByText(/must commit/i)).toBeVisible();
    await page.keyboard.press("Escape");
    await expectLive(page);
    await expect(focused, "Space has not pressed it").toBeVisible();
  }
});

test("an enlarged quarter keeps the held step, and takes the others along when it returns", async () => {
  const { page } = table();
  await press(page, "Freeze");
  await expectHeld(page);
  await press(page, "Next");
  const tile = tileOf(page, 3);
  await press(tile, "Enlarge");
  await expect(tile.getByText(/^Step 2 of/)).toBeVisible();
  await press(tile, "Next");
  await press(tile, "All four");
  await expect(heldBar(page)).toContainText("Step 3 of");
  await expect(button(tile, "Next")).toHaveCount(0);
  await press(page, "Go live");
  await expectLive(page);
});

test("a payment waits on its side of a split, and after healing all four have one order", async () => {
  const { page } = table();
  await press(page, "Split");
  await expect(page.getByText("Neither half has a quorum")).toBeVisible();
  await expect(page.getByRole("img", { name: /are cut$/ })).toBeVisible();
  const texts = ["from above", "from below"] as const;
  for (const [half, text] of texts.entries()) await typeIn(page, 2 * half, text);
  for (const index of QUARTERS) {
    const [own, other] = index < 2 ? texts : texts.toReversed();
    await expect(rowOf(page, index).getByLabel(`Waiting: ${own}`)).toBeVisible();
    await expect(rowOf(page, index)).not.toContainText(String(other));
  }
  await press(page, "Heal the split");
  for (const half of [0, 1])
    await expect(tileOf(page, 2 * half).getByText(/^Final in #/)).toBeVisible({ timeout: WEAKENED_BLOCK_MS });
  const rows = () => Promise.all(QUARTERS.map((index) => rowOf(page, index).getByRole("button").allTextContents()));
  await expect.poll(async () => new Set((await rows()).map(String)).size, "one order").toBe(1);
  for (const index of QUARTERS)
    for (const text of texts) await expect(rowOf(page, index).getByRole("button").getByText(text)).toBeInViewport();
  await page.getByRole("switch", { name: "Sample payments" }).click();
});

test("a validator that was paused, closed or reloaded in the held round says so, and the other three step", async () => {
  const { page, seats } = table();
  const [tile, last] = [tileOf(page, 3), quarter(page, 3)];
  async function expectOthersStep(says: () => Promise<void>): Promise<void> {
    await stepThrough(page, says);
    await expect(sentenceOf(page)).toContainText(/final/);
    for (const index of [0, 1, 2]) await expect(tileOf(page, index).getByText(/block #\d+ .*is final/)).toBeVisible();
    await press(page, "Go live");
  }
  await press(tile.getByRole("banner"), "Pause");
  await expect(tile.getByLabel(/^Missing block/).nth(1)).toBeVisible({ timeout: 2 * STEADY_BLOCK_MS });
  await press(page, "Freeze");
  await expectOthersStep(() => expect(tile.getByText(/^Paused at #\d+/)).toBeVisible());

  await press(tile, "Close");
  await press(page, "Freeze");
  await expectOthersStep(() => expect(last).toContainText("is closed, and has no recording"));

  await press(last, "Reopen");
  await expectSeats(page, seats);
  await press(page, "Freeze");
  await expectHeld(page);
  await (await frameOf(page, 3)).evaluate(() => window.location.reload());
  await expectOthersStep(() => expect(last).toContainText("has been reloaded since"));
  await expectSeats(page, seats);
  await expectLive(page);
});

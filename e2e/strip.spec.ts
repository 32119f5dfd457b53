/** The strip of newest blocks at the foot of the page. */
import { expect } from "@playwright/test";
import { type Actor, test } from "./actors";

test("the row of newest blocks stops updating while hovered, resumes afterwards, and supports arrow keys", async ({
  network,
}) => {
  const [{ page }] = (await network.open(1)) as [Actor];
  const dock = page.getByRole("region", { name: "Chain" });
  const blocks = dock.getByRole("button", { name: /^Block \d+, / });
  const newer = dock.getByText(/^\+\d+$/);
  await expect(blocks.nth(2)).toBeVisible();
  const { x, y } = (await blocks.last().boundingBox()) ?? { x: 0, y: 0 };
  await page.mouse.move(x + 10, y + 10);
  await expect(newer).toBeVisible();
  const words = (await blocks.last().getAttribute("aria-label")) ?? "";
  let to = x;
  const moveAndCount = async () => {
    await page.mouse.move(to++, y + 10);
    return Number(await newer.textContent());
  };
  await expect.poll(moveAndCount).toBeGreaterThan(2);
  await expect(blocks.last()).toHaveAttribute("aria-label", words);
  await page.mouse.move(10, 10);
  await expect(newer).toHaveCount(0);
  await expect(blocks.last()).not.toHaveAttribute("aria-label", words);

  // The strip has one tab stop, the current height; the arrow key leads from there to the newest block.
  await dock.getByRole("group", { name: "Newest blocks" }).getByRole("button").last().focus();
  await page.keyboard.press("ArrowLeft");
  await expect(blocks.last()).toBeFocused();
  await expect(page).not.toHaveURL(/[?&]at=/);
  await page.keyboard.press("Enter");
  await expect(blocks.last()).toHaveAttribute("aria-pressed", "true");
});

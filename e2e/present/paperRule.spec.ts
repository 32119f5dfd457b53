/** The lesson on the whitepaper's single round of signatures, in "Four side by side". */
import { expect } from "@playwright/test";
import { test } from "@/e2e/helpers/actors";
import { heldBar, openFour, QUARTERS, sentenceOf, stepThrough, tileOf } from "@/e2e/helpers/four";
import { press } from "@/e2e/helpers/visitor";

/** The lesson waits for a draw, which spares one of four validators for 60 blocks once in 10⁷ times. */
const DRAW_MS = 240_000;

test("one press shows that the paper's rule would fork the chain, and that ours does not", async ({ network }) => {
  test.setTimeout(2 * DRAW_MS);
  const { page } = await openFour(network);
  await press(tileOf(page, 3).getByRole("banner"), "Pause");
  await expect(page.getByText("An edge case first resumes the paused validators.")).toBeVisible();
  await press(page, "Paper's rule");
  await expect(heldBar(page)).toBeVisible({ timeout: DRAW_MS });
  await stepThrough(page);
  await expect(sentenceOf(page)).toContainText(/the chain has forked, and “.+ pays .+” is taken back/);
  const cellsOf = (index: number) =>
    tileOf(page, index).getByLabel("This chain by two rules").locator("dd").allTextContents();
  // Each rule has three cells: the block before, the block of the round, and a note.
  const versions = async () => {
    const chains = await Promise.all(QUARTERS.map(cellsOf));
    return [1, 4].map((cell) => new Set(chains.map((cells) => cells[cell])).size);
  };
  await expect.poll(versions).toEqual([2, 1]);
});

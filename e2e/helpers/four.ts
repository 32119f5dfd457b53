/** The page "Four side by side" as a visitor uses it. A quarter is named by its place, 0 to 3. */
import { expect, type Frame, type FrameLocator, type Locator, type Page } from "@playwright/test";
import { present } from "@/lib/base/assert";
import { JOIN_MS, type Network } from "./actors";
import { button, press } from "./visitor";
import { FAILED_ROUND_MS } from "./waits";

export const QUARTERS = [0, 1, 2, 3] as const;

/** Sizes inside a browser's frame: a desktop screen, a laptop, and a laptop at 150 %. */
export const SCREENS = [
  { width: 1_920, height: 950 },
  { width: 1_366, height: 650 },
  { width: 1_280, height: 585 },
] as const;

export const quarter = (page: Page, index: number): Locator => page.locator("main > section").nth(index);

export const tileOf = (page: Page, index: number): FrameLocator => quarter(page, index).frameLocator("iframe");

export async function frameOf(page: Page, index: number): Promise<Frame> {
  const element = await quarter(page, index).locator("iframe").elementHandle();
  return present(await element?.contentFrame(), `the frame of quarter ${index}`);
}

/** Runs in the page. The seat of each frame whose validator validates, in the order of the frames. */
export const seatsInFrames = (): (number | null)[] =>
  [...document.querySelectorAll("iframe")].flatMap(({ contentWindow }) => {
    const status = contentWindow?.roundtable?.status();
    return status?.role === "validating" ? [status.seat] : [];
  });

/** Empty while the page loads. */
const seatsIn = (page: Page): Promise<(number | null)[]> => page.evaluate(seatsInFrames).catch(() => []);

export const expectSeats = (page: Page, seats: readonly (number | null)[]): Promise<void> =>
  expect.poll(() => seatsIn(page), { message: "the seats in the frames", timeout: JOIN_MS }).toEqual(seats);

/** One press on the start page. Resolves when all four validate. */
export async function openFour(network: Network): Promise<{ page: Page; seats: readonly (number | null)[] }> {
  const { page } = network.adopt(await network.context.newPage());
  await page.setViewportSize(SCREENS[1]);
  await page.goto(network.origin);
  await press(page, "Four side by side");
  await expect.poll(async () => (await seatsIn(page)).toSorted(), { timeout: JOIN_MS }).toEqual(QUARTERS);
  return { page, seats: await seatsIn(page) };
}

export async function typeIn(page: Page, index: number, text: string): Promise<void> {
  const field = tileOf(page, index).getByRole("textbox", { name: "A transaction" });
  await field.fill(text);
  await field.press("Enter");
}

export const rowOf = (page: Page, index: number): Locator => tileOf(page, index).getByLabel("Newest blocks");

/** The bar while all four are held. */
export const heldBar = (page: Page): Locator => page.getByRole("region", { name: "Held round" });

export const sentenceOf = (page: Page): Locator => heldBar(page).getByRole("status");

/** Waits until the number of steps is known. @returns that number */
export async function expectHeld(page: Page): Promise<number> {
  const counter = heldBar(page).getByText(/^Step 1 of \d$/);
  await expect(counter).toBeVisible({ timeout: FAILED_ROUND_MS });
  return Number((await counter.textContent())?.at(-1));
}

/** Presses Next from the first step to the last. @param atStep runs at each step, which is counted from 1 */
export async function stepThrough(page: Page, atStep?: (step: number) => Promise<void>): Promise<void> {
  const count = await expectHeld(page);
  for (let step = 1; step <= count; step++) {
    if (step > 1) await press(heldBar(page), "Next");
    await expect(heldBar(page)).toContainText(`Step ${step} of`);
    await atStep?.(step);
  }
}

export async function expectLive(page: Page): Promise<void> {
  await expect(button(page, "Freeze")).toBeVisible();
  for (const frame of await page.locator("iframe").all())
    await expect(button(frame.contentFrame().getByRole("banner"), /^(Pause|Resume)$/)).toBeVisible();
}

/** Records the README's animation: a visitor opens four tabs, pauses one, and presses the three edge cases. */
import { setTimeout as pause } from "node:timers/promises";
import type { Browser, Page } from "playwright";
import sharp from "sharp";

/** The smallest window with the layout of a laptop. */
const WINDOW = { width: 1_152, height: 700 };
const BYTES_MAX = 1_500_000;
/** While a reader needs nothing from the picture, it shows one frame for this long. */
const FRAME_MS = 400;
const READ_MS = 3_500;
const TIMEOUT_MS = 90_000;

/** @returns the file's size in bytes @throws if the file is too large for the README */
export async function recordFirstMinute(browser: Browser, url: string, file: string): Promise<number> {
  const context = await browser.newContext({ viewport: WINDOW, colorScheme: "dark", reducedMotion: "reduce" });
  context.setDefaultTimeout(TIMEOUT_MS);
  const page = await context.newPage();
  const { frames, delays, shoot, press, until } = createCamera(page);
  await page.goto(url);
  await page.getByLabel("Name").fill("Tuesday seminar");
  await page.getByRole("button", { name: "Start a table" }).click();
  for (let taken = 1; taken < 4; taken++) {
    await page.getByText(`${taken} of 4 seats taken`).waitFor();
    await press("Open another tab");
  }
  await page.getByRole("button", { name: /^Block 2,/ }).waitFor();
  await until(/drew .+ as the proposer/, "main");
  await press(/^Pause ./);
  await until(/is paused\./);
  await press(/^Resume ./);
  await pause(READ_MS);
  for (const [label, says] of [
    ["Fails to commit", /commitment did not arrive/],
    ["Fails to propose", /no block arrived/],
    ["Too few signatures", /signatures that it needed/],
  ] as const) {
    await press(label);
    await until(/Step 1/);
    for (const step of [...(label === "Fails to commit" ? [] : [/drew/]), says, /voted to skip/, /finalized/]) {
      await press("Next");
      await until(step);
    }
    await press("Go live");
  }
  await shoot(FRAME_MS);
  await context.close();
  const { size } = await sharp(frames, { join: { animated: true } })
    .webp({ delay: delays, quality: 70, minSize: true })
    .toFile(file);
  if (size > BYTES_MAX) throw new Error(`got an animation of ${size} bytes, want at most ${BYTES_MAX}`);
  return size;
}

function createCamera(page: Page) {
  const [frames, delays]: [Buffer[], number[]] = [[], []];
  async function shoot(shownMs: number): Promise<void> {
    frames.push(await page.screenshot());
    delays.push(shownMs);
  }
  return {
    frames,
    delays,
    shoot,
    /** A screenshot has no pointer, so the button is outlined first. */
    async press(name: string | RegExp): Promise<void> {
      const button = await page.getByRole("button", { name }).first().elementHandle();
      await button?.evaluate((it) =>
        it.style.setProperty("box-shadow", "0 0 0 2px var(--page), 0 0 0 5px var(--warn)"),
      );
      await shoot(3 * FRAME_MS);
      await button?.evaluate((it) => it.style.removeProperty("box-shadow"));
      await button?.click();
      await page.mouse.move(0, 0);
    },
    /** Records until the text appears, and then holds the picture for the reader. */
    async until(text: RegExp, within = "[aria-label='Last failed round']"): Promise<void> {
      for (const untilMs = Date.now() + TIMEOUT_MS; Date.now() < untilMs; await pause(FRAME_MS)) {
        if (text.test((await page.locator(within).textContent()) ?? "")) return shoot(READ_MS);
        await shoot(FRAME_MS);
      }
      throw new Error(`the page did not say ${text}`);
    },
  };
}

/**
 * Records the README's animation, by the steps of its quick start: payments enter, one validator is paused and catches up,
 * and all four step through a failed round.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { Browser, Locator, Page } from "playwright";
import sharp from "sharp";
import { heightOfFour, startFour } from "./four";

/** A small window, so that its text stays legible at the README's width. */
const WINDOW = { width: 1_366, height: 690 };
const BYTES_MAX = 1_500_000;
const FRAME_MS = 1_000;
const READ_MS = 3_000;
/** The quarters follow the bar within this time. */
const DRAWN_MS = 500;
const TIMEOUT_MS = 90_000;

/** @returns the file's size in bytes @throws if the file is too large for the README */
export async function recordFirstMinute(browser: Browser, url: string, file: string): Promise<number> {
  const page = await browser.newPage({ viewport: WINDOW, colorScheme: "dark", reducedMotion: "reduce" });
  page.setDefaultTimeout(TIMEOUT_MS);
  const camera = createCamera(page);
  const { frames, shoot, press, until } = camera;
  async function blocks(count: number): Promise<void> {
    const wanted = (await heightOfFour(page)) + count;
    await until(`block ${wanted}`, async () => (await heightOfFour(page)) >= wanted);
  }
  await startFour(page, url);
  await page.mouse.move(0, 0);
  const last = page.locator("iframe").last().contentFrame();
  // A viewer that does not animate shows the first frame, so that frame has payments already.
  await last.getByLabel("Newest blocks").getByText("#3").waitFor();
  await blocks(2);
  await press(last.getByRole("banner").getByRole("button", { name: /^Pause/ }));
  await blocks(2);
  await press(last.getByRole("banner").getByRole("button", { name: /^Resume/ }), READ_MS);
  const caughtUp = last.getByText("Caught up: fetched and verified").filter({ visible: true });
  await until("that the paused validator has caught up", async () => (await caughtUp.count()) > 0);
  await shoot(READ_MS);
  await stepThroughFailure(page, camera);
  await page.close();
  const pictures = frames.map(({ png }) => png);
  const { size } = await sharp(pictures, { join: { animated: true } })
    .webp({ delay: frames.map(({ shownMs }) => shownMs), quality: 70, minSize: true })
    .toFile(file);
  if (size > BYTES_MAX) throw new Error(`got an animation of ${size} bytes, want at most ${BYTES_MAX}`);
  return size;
}

async function stepThroughFailure(page: Page, { shoot, press }: ReturnType<typeof createCamera>): Promise<void> {
  await press(page.getByRole("button", { name: "Fails to propose" }));
  const bar = page.getByRole("region", { name: "Held round" });
  // The wait for the round's timeout is left out.
  const count = Number((await bar.getByText(/^Step 1 of \d$/).textContent())?.at(-1));
  for (let step = 1; step <= count; step++) {
    await bar.getByText(`Step ${step} of`).waitFor();
    await pause(DRAWN_MS);
    if (step < count) await press(bar.getByRole("button", { name: "Next" }), READ_MS);
  }
  await shoot(2 * READ_MS);
}

function createCamera(page: Page) {
  const frames: { readonly png: Buffer; readonly shownMs: number }[] = [];
  const shoot = async (shownMs: number) => void frames.push({ png: await page.screenshot(), shownMs });
  return {
    frames,
    shoot,
    /** A screenshot has no pointer, so the button is outlined first. */
    async press(button: Locator, shownMs = 2 * FRAME_MS): Promise<void> {
      await button.evaluate((it) => it.style.setProperty("box-shadow", "0 0 0 2px var(--page), 0 0 0 5px var(--warn)"));
      await shoot(shownMs);
      await button.evaluate((it) => it.style.removeProperty("box-shadow"));
      await button.click();
      await page.mouse.move(0, 0);
    },
    /** Records until the condition holds. */
    async until(what: string, holds: () => Promise<boolean>): Promise<void> {
      for (const untilMs = Date.now() + TIMEOUT_MS; !(await holds()); ) {
        if (Date.now() > untilMs) throw new Error(`the page did not show ${what}`);
        await Promise.all([shoot(FRAME_MS), pause(FRAME_MS)]);
      }
    },
  };
}

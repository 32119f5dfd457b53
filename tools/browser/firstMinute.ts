/** Records the README's animation: four windows join a table, one is paused and falls behind, and it catches up. */
import { setTimeout as pause } from "node:timers/promises";
import type { Browser, Locator, Page } from "playwright";
import sharp from "sharp";

/** The narrowest tile, so that its text stays legible at the README's width. */
const TILE = { width: 640, height: 340 };
const SEATS = 4;
const TITLE_PX = 30;
const GAP_PX = 8;
const DESK = { width: 2 * TILE.width + 3 * GAP_PX, height: 2 * (TILE.height + TITLE_PX) + 3 * GAP_PX };
const BYTES_MAX = 1_500_000;
const FRAME_MS = 700;
const READ_MS = 3_000;
const TIMEOUT_MS = 90_000;

/** @returns the file's size in bytes @throws if the file is too large for the README */
export async function recordFirstMinute(browser: Browser, url: string, file: string): Promise<number> {
  const context = await browser.newContext({ viewport: TILE, colorScheme: "dark", reducedMotion: "reduce" });
  context.setDefaultTimeout(TIMEOUT_MS);
  const host = await context.newPage();
  const { frames, shoot, press, until } = createCamera(() => context.pages());
  const finalHeight = () => host.evaluate(() => window.roundtable?.status().tip.height ?? 0);
  async function blocks(count: number): Promise<void> {
    const wanted = (await finalHeight()) + count;
    await until(`block ${wanted}`, async () => (await finalHeight()) >= wanted);
  }
  await host.goto(url);
  await host.getByLabel("Name").fill("Tuesday seminar");
  await host.getByRole("button", { name: "Start a table" }).click();
  let newest = host;
  for (let taken = 1; taken < SEATS; taken++) {
    for (const page of context.pages()) await page.getByText(`${taken} of ${SEATS} seats taken`).waitFor();
    [newest] = await Promise.all([
      context.waitForEvent("page"),
      press(host.getByRole("button", { name: "Open another tab" })),
    ]);
  }
  const inTopBar = (name: RegExp) => newest.getByRole("banner").getByRole("button", { name });
  await inTopBar(/^Pause/).waitFor();
  await blocks(3);
  await press(inTopBar(/^Pause/));
  await blocks(4);
  await press(inTopBar(/^Resume/), READ_MS);
  const caughtUp = newest.getByText("Caught up: fetched and verified").filter({ visible: true });
  await until("that the paused validator has caught up", async () => (await caughtUp.count()) > 0);
  await shoot(READ_MS);
  await blocks(1);
  await shoot(READ_MS);
  await context.close();
  const { size } = await sharp(await compose(browser, frames), { join: { animated: true } })
    .webp({ delay: frames.map(({ shownMs }) => shownMs), quality: 70, minSize: true })
    .toFile(file);
  if (size > BYTES_MAX) throw new Error(`got an animation of ${size} bytes, want at most ${BYTES_MAX}`);
  return size;
}

interface Frame {
  readonly windows: readonly { readonly title: string; readonly pngBase64: string }[];
  readonly shownMs: number;
}

function createCamera(pages: () => readonly Page[]) {
  const frames: Frame[] = [];
  async function shoot(shownMs: number): Promise<void> {
    const windows = pages().map(async (page) => ({
      pngBase64: (await page.screenshot()).toString("base64"),
      title: await page.title(),
    }));
    frames.push({ windows: await Promise.all(windows), shownMs });
  }
  return {
    frames,
    shoot,
    /** A screenshot has no pointer, so the button is outlined first. */
    async press(button: Locator, shownMs = 2 * FRAME_MS): Promise<void> {
      await button.evaluate((it) => it.style.setProperty("box-shadow", "0 0 0 2px var(--page), 0 0 0 5px var(--warn)"));
      await shoot(shownMs);
      await button.evaluate((it) => it.style.removeProperty("box-shadow"));
      await button.click();
      await button.page().mouse.move(0, 0);
    },
    /** Records until the condition holds. */
    async until(what: string, holds: () => Promise<boolean>): Promise<void> {
      for (const untilMs = Date.now() + TIMEOUT_MS; !(await holds()); ) {
        if (Date.now() > untilMs) throw new Error(`the windows did not show ${what}`);
        await Promise.all([shoot(FRAME_MS), pause(FRAME_MS)]);
      }
    },
  };
}

const DESK_HTML = `<!doctype html><style>
  body { margin: ${GAP_PX}px; display: grid; gap: ${GAP_PX}px; background: #555b66; color: #f2f4f7;
    grid-template: repeat(2, ${TILE.height + TITLE_PX}px) / repeat(2, ${TILE.width}px) }
  figure { margin: 0; overflow: hidden; border-radius: 8px; background: #4a505a }
  figcaption { padding: 0 14px; background: #2b3038; font: 16px/${TITLE_PX}px system-ui, sans-serif; white-space: nowrap }
  img { display: block }
</style>${"<figure></figure>".repeat(SEATS)}`;

/** Draws each frame's windows under their titles. This runs after the recording, so that it takes no CPU from the table. */
async function compose(browser: Browser, frames: readonly Frame[]): Promise<Buffer[]> {
  const desk = await browser.newPage({ viewport: DESK });
  await desk.setContent(DESK_HTML);
  const pictures: Buffer[] = [];
  for (const { windows } of frames) {
    await desk.evaluate(async (all) => {
      for (const [at, { title, pngBase64 }] of all.entries()) {
        const caption = Object.assign(document.createElement("figcaption"), { textContent: title });
        const image = Object.assign(new Image(), { src: `data:image/png;base64,${pngBase64}` });
        await image.decode();
        document.body.children[at]?.replaceChildren(caption, image);
      }
    }, windows);
    pictures.push(await desk.screenshot());
  }
  await desk.close();
  return pictures;
}

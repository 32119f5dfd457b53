/** The bar above every view has room for what it shows, in every window and also at a table that has run for days. */
import { expect, type Page } from "@playwright/test";
import { expectBlocks, expectGuest, test } from "@/e2e/helpers/actors";

/** Phones, a tablet held upright, half a screen, and the widths at which the bar shows more. */
const WIDTHS = [320, 336, 360, 384, 390, 416, 430, 640, 767, 768, 800, 895, 896, 944, 1023, 1024, 1280, 1344];

/** Of them those at which a lesson is shown to others, in larger type. */
const PRESENTED = WIDTHS.filter((width) => width === 390 || width >= 640);

/** A tile has a bar of its own. */
const TILES = [576, 640, 767].map((width) => ({ width, height: 700 }));
/** A window of this height is never a tile. */
const tall = (width: number) => ({ width, height: 840 });

test("items in the top bar neither overlap nor overflow the window", { tag: "@long" }, async ({ network }) => {
  const code = await network.room({ seats: 1 });
  const ada = await network.tab(code, "?new");
  await expectBlocks(ada, 1);
  const guest = await network.tab(code, "?watch");
  await expectGuest(guest);
  for (const { page, name } of [ada, guest])
    for (const size of [...WIDTHS.map(tall), ...TILES]) {
      await page.setViewportSize(size);
      // A tile has the height in its row of blocks.
      await expect(page.getByRole("banner").getByText(/^#\d+$/)).toBeVisible({ visible: !TILES.includes(size) });
      await expect.poll(() => collisions(page), { message: `${name} at ${size.width} × ${size.height}` }).toEqual([]);
    }
  await ada.page.keyboard.press("p");
  await expect(ada.page.locator("html")).toHaveAttribute("data-projector");
  for (const size of [...PRESENTED.map(tall), ...TILES]) {
    await ada.page.setViewportSize(size);
    const message = `presented at ${size.width} × ${size.height}`;
    await expect.poll(() => collisions(ada.page), { message }).toEqual([]);
  }
});

/** What stands outside of the window, and pairs that meet, with a height of six digits in place of the true one. */
const collisions = (page: Page): Promise<string[]> =>
  page.getByRole("banner").evaluate((bar) => {
    const height = [...bar.querySelectorAll("span")].find((span) => /^#\d+$/.test(span.textContent));
    if (height !== undefined) height.textContent = "#123456";
    const parts = [...bar.querySelectorAll("a, button, select, div:has(> span)")].flatMap((element) => {
      const box = element.getBoundingClientRect();
      return box.width > 2 && box.height > 2 ? [{ element, box, text: element.textContent }] : [];
    });
    const outside = parts.filter(({ box }) => box.left < 0 || box.right > window.innerWidth + 0.5);
    const meeting = parts.flatMap((one, i) =>
      parts
        .slice(i + 1)
        .filter(({ element }) => !one.element.contains(element) && !element.contains(one.element))
        .filter(({ box }) => Math.min(one.box.right, box.right) - Math.max(one.box.left, box.left) > 0.5)
        .filter(({ box }) => Math.min(one.box.bottom, box.bottom) - Math.max(one.box.top, box.top) > 0.5)
        .map(({ text }) => `${one.text} meets ${text}`),
    );
    return [...outside.map(({ text }) => `${text} is outside`), ...meeting];
  });

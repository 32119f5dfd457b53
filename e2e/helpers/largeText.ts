/** For readers who have their browser show text at twice its size, as WCAG 1.4.4 asks for. */
import type { Page } from "@playwright/test";

/** How wide the page is then, in CSS pixels. Afterwards the text is as before. */
export const widthWithLargeText = (page: Page): Promise<number> =>
  page.evaluate(async () => {
    const { documentElement: root } = document;
    root.style.fontSize = "200%";
    // What follows the size of its place does so in the frame after.
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    const width = root.scrollWidth;
    root.style.removeProperty("font-size");
    return width;
  });

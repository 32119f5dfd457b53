/** What axe finds in what a page shows: nothing, in both themes. */
import AxeBuilder from "@axe-core/playwright";
import { expect, type Page } from "@playwright/test";

/** What a theme can break. */
const COLOURS = ["color-contrast", "link-in-text-block"];

export async function expectAccessible(page: Page, what: string): Promise<void> {
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    // Axe stays in a document, and is a megabyte to read: the second time this is all it runs instead.
    const axeSource = await page.evaluate(() => ("axe" in window ? "true" : undefined));
    // Without the legacy mode axe opens another page each time, for frames of other origins; there are none.
    // Without that list it also names every element that is as it should be, in half a megabyte.
    const axe = new AxeBuilder({ page, ...(axeSource && { axeSource }) })
      .setLegacyMode(true)
      .options({ resultTypes: ["violations"] });
    const { violations } = await (colorScheme === "dark" ? axe : axe.withRules(COLOURS)).analyze();
    const found = violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(" ")).join(", ")}`);
    expect(found, `${what}, ${colorScheme}`).toEqual([]);
  }
}

/** Addresses of "Four side by side" that do not name all four seats. */
import { expect } from "@playwright/test";
import { type Actor, expectRole, test } from "@/e2e/helpers/actors";
import { expectSeats, openFour, SCREENS } from "@/e2e/helpers/four";

test("an address that lacks seats opens the four of this browser, and the start page keeps its link", async ({
  network,
}) => {
  const { page: first, seats } = await openFour(network);
  await expect(first).toHaveURL(/seats=(\w{8},){3}\w{8}#/);
  const { pathname, search, hash } = new URL(first.url());
  await first.close();
  for (const query of ["", search.slice(0, "?seats=1a2b3c4d,1a".length)]) {
    const page = await network.context.newPage();
    await page.setViewportSize(SCREENS[2]);
    await page.goto(pathname + query);
    await expectSeats(page, seats);
    await expect(page).toHaveURL(pathname + search + hash);
    await page.goto("/");
    await expect(page.getByRole("link", { name: /side by side/ })).toHaveAttribute("href", pathname + search + hash);
    await page.close();
  }
});

test("the creator of a table with one seat gets that seat instead of four watchers", async ({ network }) => {
  const [ada] = (await network.open(1)) as [Actor];
  const code = new URL(ada.page.url()).pathname.slice("/r/".length);
  await ada.page.evaluate((starter) => localStorage.setItem("roundtable/starter", starter), `${code}/secret`);
  await ada.page.goto(`/four/${code}`);
  await expect(ada.page).toHaveURL(new RegExp(`/r/${code}`));
  await ada.page.waitForFunction(() => window.roundtable !== undefined);
  await expectRole(ada, "validating");
});

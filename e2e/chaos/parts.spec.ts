/** Parts of the page that are loaded later: one that does not come takes nothing else with it, and a table has them in time. */

import { expect, type Page } from "@playwright/test";
import { choose, createNetwork, expectBlocks, expectFinal, expectRole, type Network, test } from "@/e2e/helpers/actors";

const SCRIPTS = "**/_next/static/**";
/** They are loaded one after the other, with nothing between: when none came for so long, all have come. */
const QUIET_MS = 2_000;
const PARTS_MS = 40_000;

const view = (page: Page, name: string) =>
  page.getByRole("navigation", { name: "Views" }).getByRole("button", { name, exact: true });

/** How many scripts have come, and when the newest did, milliseconds ago. */
const scripts = (page: Page) =>
  page.evaluate(() => {
    const entries = performance.getEntriesByType("resource").filter(({ name }) => name.endsWith(".js"));
    const newest = Math.max(...entries.map((it) => (it as PerformanceResourceTiming).responseEnd));
    return { count: entries.length, ago: performance.now() - newest };
  });

/** The first of two tabs, in the lobby: nothing is loaded ahead before the table has begun. */
async function first(network: Network) {
  const code = await network.room({ seats: 2 });
  const ada = await network.tab(code, "?new");
  await expectRole(ada, "waiting");
  await expect(ada.page.getByRole("img", { name: /^QR code/ })).toBeVisible();
  const begin = async () => expectRole(await network.tab(code, "?new"), "validating");
  return { ada, page: ada.page, begin };
}

test("a view whose script fails to load shows an error, and loads on Retry", async ({ context, baseURL }) => {
  // Whose consoles say what did not come.
  const { ada, page, begin } = await first(createNetwork(context, baseURL ?? ""));
  await page.route(SCRIPTS, (route) => route.abort());
  await begin();
  const fault = page.getByRole("heading", { name: "This view has crashed" });
  await view(page, "Learn").click();
  await expect(fault).toBeVisible();
  await expect(page.getByRole("button", { name: "Export the trace" })).toBeVisible();
  const reason = page.getByRole("main").getByText("the server did not deliver it");
  expect(await reason.evaluate((it) => it.scrollWidth - it.clientWidth), "of the reason is cut off").toBe(0);
  await page.keyboard.press("ControlOrMeta+k");
  await expect(page.getByText("The list of actions did not open")).toBeVisible();
  await view(page, "Live").click();
  await expect(fault).toBeHidden();
  // The validator has seen nothing of all this.
  await expectBlocks(ada, 1);
  await expectRole(ada, "validating");
  await view(page, "Learn").click();
  await expect(fault).toBeVisible();
  await page.unrouteAll();
  await page.getByRole("button", { name: "Retry" }).click();
  await expect(fault).toBeHidden();
  await expect(page.getByRole("main").getByRole("heading").first()).toBeVisible();
  await page.keyboard.press("ControlOrMeta+k");
  await expect(page.getByPlaceholder("Search actions")).toBeVisible();
});

test("after an upgrade of the server, views and dialogs offer a reload, which keeps the seat", async ({
  context,
  baseURL,
}) => {
  const { ada, page, begin } = await first(createNetwork(context, baseURL ?? ""));
  await page.route(SCRIPTS, (route) => route.fulfill({ status: 404 }));
  await begin();
  await view(page, "Chain").click();
  const main = page.getByRole("main");
  await expect(main.getByRole("heading", { name: "The server was updated" })).toBeVisible();
  const offer = page.getByText("Parts of this page need a reload.");
  await page.getByRole("button", { name: "Later", exact: true }).click();
  await expect(offer).toHaveCount(0);
  await page.keyboard.press("ControlOrMeta+k");
  await expect(offer).toBeVisible();
  await page.unrouteAll();
  await main.getByRole("button", { name: "Reload" }).click();
  await expect(main).toContainText("Check a proof", { timeout: PARTS_MS });
  await expectRole(ada, "validating");
});

test("after preloading, all views, dialogs and menus open without fetching a script", async ({ network }) => {
  const { ada, page, begin } = await first(network);
  const atFirst = await scripts(page);
  await begin();
  const hasAll = async () => {
    const { count, ago } = await scripts(page);
    return count > atFirst.count && ago > QUIET_MS;
  };
  await expect.poll(hasAll, { timeout: PARTS_MS }).toBe(true);
  await page.route(SCRIPTS, (route) => route.abort());
  const { id } = await ada.submit("proven without the server");
  await expectFinal(ada, id);
  expect(await page.evaluate((txId) => window.roundtable?.receipt(txId), id)).toContain(id);
  for (const name of ["Timeline", "Chain", "Pool", "Validators", "Events", "Lab", "Learn", "Live"]) {
    await view(page, name).click();
    await expect(page.getByRole("main", { name })).toBeVisible();
    await expect(page.getByText("This view has crashed")).toBeHidden();
    await expect(page.getByRole("main")).not.toBeEmpty();
    if (name === "Pool") await expect(page.getByRole("main").locator(".uplot canvas")).toHaveCount(2);
  }
  await choose(page, "Split the table");
  await expect(page.getByRole("dialog")).toBeVisible();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: /^Seat 1/ }).click({ button: "right" });
  await expect(page.getByRole("menu")).toBeVisible();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Share this table" }).click();
  await expect(page.getByRole("img", { name: /^QR code/ })).toBeVisible();
  await page.keyboard.press("Escape");
  await page.keyboard.press("ControlOrMeta+k");
  await expect(page.getByPlaceholder("Search actions")).toBeVisible();
});

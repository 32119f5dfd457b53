/** A table's page in a real browser's windows: where a closed one returns, and who writes its title. */
import { expect, type Page } from "@playwright/test";
import { type Actor, createNetwork, expectBlocks, expectRole } from "@/e2e/helpers/actors";
import { test } from "@/e2e/helpers/ownBrowsers";
import { press } from "@/e2e/helpers/visitor";

const placeOf = (page: Page) => page.evaluate(() => [screenX, screenY, innerWidth, innerHeight]);

test("Reopen brings a window back to its place, as a pop-up", async ({ startBrowser, baseURL }) => {
  const { context } = await startBrowser(undefined, ["--screen-info={1920x1080}"]);
  const network = createNetwork(context, baseURL ?? "", true);
  const code = await network.room({ seats: 2 });
  const ada = await network.tab(code, "?new");
  const session = await context.newCDPSession(ada.page);
  const bounds = { left: 1_000, top: 400, width: 800, height: 600 };
  const [own] = await Promise.all([
    context.waitForEvent("page"),
    session.send("Target.createTarget", { url: `${baseURL}/r/${code}?new`, newWindow: true, ...bounds }),
  ]);
  await expectRole(network.adopt(own), "validating");
  const [address, place] = [own.url(), await placeOf(own)];
  expect(place.slice(0, 2)).toEqual([bounds.left, bounds.top]);
  await own.close();
  const [back] = await Promise.all([context.waitForEvent("page"), press(ada.page, "Reopen")]);
  await expectRole(network.adopt(back), "validating");
  expect(back.url()).toBe(address);
  // The browser rounds the size of a pop-up's frame.
  expect(await placeOf(back)).toEqual(place.map((px) => expect.closeTo(px, -1)));
});

test("an extension that renames tabs gets the last word, and the page keeps running", async ({ network }) => {
  await network.context.addInitScript(() => {
    const rename = () => document.title === "Work" || Object.assign(document, { title: "Work" });
    const changes = { childList: true, characterData: true, subtree: true };
    addEventListener("DOMContentLoaded", () => new MutationObserver(rename).observe(document.head, changes));
  });
  const [ada] = (await network.open(1)) as [Actor];
  await expectBlocks(ada, 2);
  await expect(ada.page).toHaveTitle("Work");
});

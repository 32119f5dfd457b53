/** Nothing is covered or cut off in "Four side by side" and in a small tile, in any state that one press reaches. */
import { setTimeout as pause } from "node:timers/promises";
import { expect, type Locator, type Page } from "@playwright/test";
import { choose, expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import {
  expectLive,
  expectSeats,
  heldBar,
  openFour,
  QUARTERS,
  quarter,
  rowOf,
  SCREENS,
  stepThrough,
  tileOf,
} from "@/e2e/helpers/four";
import { stateProblems } from "@/e2e/helpers/layout";
import { button, EDGE_CASES, press } from "@/e2e/helpers/visitor";
import { STEADY_BLOCK_MS } from "@/e2e/helpers/waits";
import { present } from "@/lib/base/assert";

test.use({ actionTimeout: 15_000 });

const SMALL_TILE = { width: 640, height: 280 };
const PHONE = { width: 390, height: 844 };
const KEYS = ["o", "n", "Shift+?", "p"];
/** A layout has this long to settle after a press. */
const SETTLE_MS = 2_000;
/** The page displays what a press has done to its validator only at a later update. */
const SHOWN_MS = 400;

/** Measures the page and its visible frames. A fault does not end the test, so that one run lists all. */
async function expectWhole(page: Page, state: string): Promise<void> {
  async function faults(): Promise<string[]> {
    const frames = await page.locator("iframe:visible").elementHandles();
    const parts = [page, ...(await Promise.all(frames.map((it) => it.contentFrame())))];
    return (await Promise.all(parts.map((it) => (it === null ? [] : stateProblems(it))))).flat();
  }
  for (const frame of page.frames()) await expect(frame.getByText(/^Loading .+ …$/)).toHaveCount(0);
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  await expect.configure({ soft: true }).poll(faults, { message: state, timeout: SETTLE_MS }).toEqual([]);
}

interface Control {
  readonly name: string;
  readonly press: () => Promise<void>;
}

/** The enabled controls that are in the window. One seat, one link and one block stand for their kind. */
async function controlsOf(within: Locator): Promise<Control[]> {
  const kinds = { "a seat": "button[data-seat]", "a link": "[data-link]", "a block": "[aria-label='Newest blocks'] a" };
  const names = await within.locator("a[href], button:enabled, textarea").evaluateAll(
    (all, ofKind) =>
      all.flatMap((it) => {
        const { width, top } = it.getBoundingClientRect();
        const isShown = width > 1 && top < window.innerHeight - 1 && it.checkVisibility({ visibilityProperty: true });
        const isInView = it.closest("main") === null || it.closest("[data-tiled]") !== null;
        return isShown && isInView && !it.matches(ofKind)
          ? [it.ariaLabel ?? (it.closest("label") ?? it).textContent.trim()]
          : [];
      }),
    Object.values(kinds).join(),
  );
  const named = names.map((name) => {
    const roles = (["button", "link", "switch", "textbox"] as const).map((role) =>
      within.getByRole(role, { name, exact: true }),
    );
    return {
      name,
      press: () =>
        roles
          .reduce((all, it) => all.or(it))
          .first()
          .click(),
    };
  });
  if ((await within.locator(kinds["a seat"]).count()) === 0) return named;
  return [
    ...named,
    ...Object.entries(kinds).map(([name, selector]) => ({
      name,
      press: () => within.locator(selector).last().dispatchEvent("click"),
    })),
    ...KEYS.map((key) => ({ name: `the key ${key}`, press: () => within.getByRole("main").press(key) })),
  ];
}

test("at 1280 × 585, no press in the bar or in a quarter covers or cuts off a part", { tag: "@long" }, async ({
  network,
}) => {
  const { page, seats } = await openFour(network);
  await page.setViewportSize(SCREENS[2]);
  await expect(rowOf(page, 0)).toContainText(" pays ", { timeout: JOIN_MS });
  await expect(button(page, "Freeze")).toBeEnabled({ timeout: STEADY_BLOCK_MS });
  const tile = tileOf(page, 0);
  const inBar = await controlsOf(page.getByRole("banner"));
  const inQuarter = await controlsOf(tile.locator("body"));
  const controls = [...inQuarter, ...inBar.toReversed()];
  expect(controls.map(({ name }) => name)).toEqual(expect.arrayContaining(["Freeze", "Split", "Enlarge", "a seat"]));
  const waysBack = [
    button(page, /^(Heal the split|Reopen|Take it back)$/),
    page.getByRole("switch", { checked: false }),
    button(tile, "All four"),
    button(tile, "Heal everything"),
    button(tile.getByRole("banner"), "Resume"),
  ];
  for (const { name, press: pressIt } of controls) {
    await pressIt();
    await pause(SHOWN_MS);
    if (name === "Freeze" || EDGE_CASES.some(({ label }) => label === name))
      await stepThrough(page, (step) => expectWhole(page, `${name}, step ${step}`));
    else if (page.url().includes("/four/")) await expectWhole(page, name);
    else await page.goBack();
    // A tab that is still loading has no seat to give back.
    if (name === "Move to a tab") {
      await expect.poll(() => network.context.pages().length).toBe(2);
      await expectRole(network.adopt(present(network.context.pages()[1], "the new tab")), "validating");
    }
    await page.keyboard.press("Escape");
    await expect(heldBar(page)).toBeHidden();
    for (const way of waysBack) if (await way.isVisible()) await way.click();
    await expectSeats(page, seats);
    await expectLive(page);
    for (const other of network.context.pages()) if (other !== page) await other.close();
  }
});

test("in a tile of 640 × 280, no button, menu item or key covers or cuts off a part", { tag: "@long" }, async ({
  network,
}) => {
  const ada = await network.tab(await network.room({ seats: 4, preset: "steady" }), "?new");
  const { page } = ada;
  await press(page, /^Fill with/);
  await expectRole(ada, "validating");
  await page.getByRole("switch", { name: "Sample payments" }).click();
  await page.setViewportSize(SMALL_TILE);
  await expect(page.getByLabel("Newest blocks").getByRole("button").last()).toContainText(" pays ", {
    timeout: JOIN_MS,
  });
  const [address, live] = [page.url(), page.getByRole("main", { name: "Live" })];
  const controls = await controlsOf(page.locator("body"));
  await press(page, "Table menu");
  const items = await page
    .getByRole("menuitem")
    .evaluateAll((all) => all.map((it) => it.firstChild?.textContent ?? ""));
  await page.keyboard.press("Escape");
  expect(items.join()).toContain("Present");
  for (const name of items) controls.push({ name: `the item ${name}`, press: () => choose(page, name) });
  for (const { name, press: pressIt } of controls) {
    await pressIt();
    await pause(SHOWN_MS);
    if (page.url().includes("/r/")) await expectWhole(page, `a tile: ${name}`);
    else await page.goto(address).then(() => live.waitFor());
    for (const other of network.context.pages()) if (other !== page) await other.close();
    if (await page.getByRole("dialog").or(page.getByRole("menu")).first().isVisible())
      await page.keyboard.press("Escape");
    const waysBack = button(page, /^(Resume|Go live|Stop presenting|Ring view|Heal everything)$/).first();
    if (await waysBack.isVisible()) await waysBack.click();
    await expect(waysBack).toBeHidden();
    await page.keyboard.press("Escape");
    if (!(await live.isVisible())) await choose(page, "Live");
    await page.locator("[data-tiled]").evaluate((it) => it.parentElement?.scrollTo(0, 0));
  }
});

test("no part is covered or cut off on any screen: held, split, and with a paused and a closed quarter", async ({
  network,
}) => {
  const { page } = await openFour(network);
  async function expectWholeOnAll(state: string): Promise<void> {
    for (const size of SCREENS)
      for (const colorScheme of ["dark", "light"] as const) {
        await page.setViewportSize(size);
        await page.emulateMedia({ colorScheme });
        await expectWhole(page, `${state}, ${size.width} × ${size.height}, ${colorScheme}`);
        for (const index of QUARTERS) await expect(quarter(page, index)).toBeInViewport({ ratio: 0.999 });
        for (const field of QUARTERS.map((index) => tileOf(page, index).getByRole("textbox")))
          if (await field.isVisible()) await expect(field).toBeInViewport({ ratio: 1 });
      }
  }
  await expect(rowOf(page, 3)).toContainText(" pays ", { timeout: STEADY_BLOCK_MS });
  await press(page, EDGE_CASES[2].label);
  await stepThrough(page, (step) => (step % 2 === 1 ? expectWholeOnAll(`step ${step}`) : Promise.resolve()));
  await press(heldBar(page), "Go live");
  await press(page, "Split");
  await expect(page.getByText("Neither half has a quorum")).toBeVisible();
  await expectWholeOnAll("split");
  await page.setViewportSize(PHONE);
  for (const index of QUARTERS) {
    await expect(rowOf(page, index)).toBeVisible();
    await quarter(page, index).scrollIntoViewIfNeeded();
    await expect(rowOf(page, index)).toBeInViewport();
  }
  await page.setViewportSize(SCREENS[2]);
  await press(page, "Heal the split");
  await press(tileOf(page, 1).getByRole("banner"), "Pause");
  await expectWholeOnAll("paused");
  await press(tileOf(page, 3), "Close");
  await expect(tileOf(page, 0).getByRole("region", { name: "Notices" })).toContainText("the table waits", {
    timeout: JOIN_MS,
  });
  await expectWholeOnAll("the table waits");
  for (const index of [0, 1, 2]) await press(tileOf(page, index), "Close");
  await expectAccessible(page, "four closed quarters");
});

/** Two browsers of different make at one table: what one of them encodes, signs and sends the other reads and checks. */

import { expect } from "@playwright/test";
import { type Actor, expectFinal, expectRole, JOIN_MS, test as network } from "@/e2e/helpers/actors";
import { type FirefoxBrowser, type FirefoxPage, findFirefox, startFirefox } from "@/e2e/helpers/firefoxBrowser";
import { seatsInFrames } from "@/e2e/helpers/four";
import { EDGE_CASES } from "@/e2e/helpers/visitor";
import type { RoundtableApi } from "@/lib/validator/session/api";

const ROW = "[aria-label='Newest blocks']";
const MISSING = "No Firefox is on the PATH: that it validates beside Chromium is not tested.";

const test = network.extend<{ firefox: FirefoxBrowser }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the fixtures a fixture needs off its parameter.
  async firefox({}, use, testInfo) {
    const executable = findFirefox();
    if (executable === undefined) {
      // The list of tests marks a skipped one without its reason.
      process.stdout.write(`${MISSING}\n`);
      return testInfo.skip(true, MISSING);
    }
    const firefox = await startFirefox(executable);
    await use(firefox);
    await firefox.close();
    expect(firefox.mishaps, "errors in the consoles of Firefox").toEqual([]);
  },
});

// Four seats need three votes: every block here is signed in both browsers.
test("two Firefox tabs and two Chromium tabs finalize a transaction together", { tag: "@long" }, async ({
  firefox,
  network,
  baseURL,
}) => {
  const code = await network.room({ seats: 4 });
  const url = `${baseURL}/r/${code}?new`;
  const [fay, gus] = [await firefox.open(url), await firefox.open(url)];
  const tabs: readonly Actor[] = [await network.tab(code, "?new"), await network.tab(code, "?new")];
  for (const tab of tabs) await expectRole(tab, "validating");
  for (const page of [fay, gus]) await expectIn("validates", async () => (await statusIn(page))?.role, "validating");

  const { id } = await fay.evaluate((text) => (window.roundtable as RoundtableApi).submit(text), "typed in Firefox");
  for (const tab of tabs) await expectFinal(tab, id);
  for (const page of [fay, gus]) await expectIn("has it final", () => stateIn(page, id), "final");
});

test("in Firefox, one press shows four validators, and a reload and a restart bring their seats back", {
  tag: "@long",
}, async ({ firefox, baseURL }) => {
  // A page that is loading answers with an error.
  const seatsIn = (page: FirefoxPage) => page.evaluate(seatsInFrames, null).catch(() => []);
  const page = await firefox.open(`${baseURL}/`);
  await expect.poll(() => page.evaluate(pressIfShown, "Four side by side"), { timeout: JOIN_MS }).toBe(true);
  await expect.poll(async () => (await seatsIn(page)).toSorted(), { timeout: JOIN_MS }).toEqual([0, 1, 2, 3]);
  const [seats, address] = [await seatsIn(page), await page.evaluate(() => window.location.href, null)];

  await page.evaluate(() => {
    for (const frame of document.querySelectorAll("iframe")) delete frame.contentWindow?.roundtable;
    window.location.reload();
  }, null);
  await expect.poll(() => seatsIn(page), { message: "after a reload", timeout: JOIN_MS }).toEqual(seats);

  await firefox.restart();
  const next = await firefox.open(address);
  await expect.poll(() => seatsIn(next), { message: "after a restart", timeout: JOIN_MS }).toEqual(seats);
  const id = await next.evaluate(async (text) => (await window[0]?.roundtable?.submit(text))?.id ?? "", "next day");
  const stateInLast = () => next.evaluate(async (it) => (await window[3]?.roundtable?.transaction(it))?.type, id);
  await expectIn("has it final", stateInLast, "final");
});

test("in Firefox, an edge case holds all four, and the keys step them until its payment is final", {
  tag: "@long",
}, async ({ firefox, baseURL }) => {
  const page = await firefox.open(`${baseURL}/`);
  const [, , { label, says }] = EDGE_CASES;
  const expectPressed = (name: string) =>
    expect.poll(() => page.evaluate(pressIfShown, name), { message: name, timeout: JOIN_MS }).toBe(true);
  // A page that is loading answers with an error.
  const bar = () => page.evaluate(() => document.querySelector("header")?.textContent ?? "", null).catch(String);
  await expectPressed("Four side by side");
  await expect.poll(bar, { timeout: JOIN_MS }).toMatch(/Make one round fail/);
  await expectPressed(label);
  const expectInAll = (selector: string, text: RegExp) =>
    expect.poll(() => page.evaluate(textsInFrames, selector)).toEqual(Array(4).fill(expect.stringMatching(text)));
  await expect.poll(bar, { timeout: JOIN_MS }).toMatch(/Step 1 of 5/);
  const payment = /“(.+?)” was waiting/.exec(await bar())?.[1];
  await expectInAll(ROW, new RegExp(`waits.*${payment}$`));
  await expect.poll(() => page.evaluate(isPastHeldRound, null), { timeout: JOIN_MS }).toBe(true);
  for (const text of [/drew .+ to propose/, says, /voted to give up/, `“${payment}” is final in block`]) {
    await page.press("ArrowRight");
    await expect.poll(bar).toMatch(text);
  }
  await expectInAll("main", /is final/);
  await expectInAll(ROW, new RegExp(`2nd try.*${payment}$`));
  await page.press("Escape");
  await expectInAll("header", /Pause/);
  // Firefox presses the button that has the focus when Space is released.
  await page.evaluate(() => document.querySelector<HTMLElement>("[role=group] button")?.focus(), null);
  await page.press("Space");
  await expect.poll(bar).toMatch(/Step 1 of/);
});

/** Runs in the page. */
const textsInFrames = (selector: string) =>
  [...document.querySelectorAll("iframe")].map((it) => it.contentDocument?.querySelector(selector)?.textContent);

/** Runs in the page. */
function isPastHeldRound(): boolean {
  const text = document.querySelector("header")?.textContent ?? "";
  return Number(/block is #(\d+)/.exec(text)?.[1]) > Number(/Block #(\d+)/.exec(text)?.[1]);
}

/** Runs in the page. */
function pressIfShown(name: string): boolean {
  const found = [...document.querySelectorAll("button")].find((it) => it.textContent.trim() === name);
  if (found === undefined || found.matches(":disabled, [aria-disabled=true]") || !found.checkVisibility()) return false;
  found.click();
  return true;
}

const statusIn = (page: FirefoxPage) => page.evaluate(() => window.roundtable?.status() ?? null, null);

const stateIn = (page: FirefoxPage, id: string) =>
  page.evaluate(async (txId) => (await (window.roundtable as RoundtableApi).transaction(txId)).type, id);

const expectIn = (what: string, look: () => Promise<unknown>, wanted: string) =>
  expect.poll(look, { message: `a tab of Firefox ${what}`, timeout: JOIN_MS }).toBe(wanted);

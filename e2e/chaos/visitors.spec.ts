/** The first minute and a class, by the visible buttons alone: on a slow device, with reloads, at larger tables, in Firefox. */
import { expect, type Page } from "@playwright/test";
import { type Actor, expectFinal, expectRole, JOIN_MS, test } from "@/e2e/helpers/actors";
import { lookAway } from "@/e2e/helpers/behind";
import { type FirefoxPage, findFirefox, startFirefox } from "@/e2e/helpers/firefoxBrowser";
import { button, EDGE_CASES, lastFailure, nameOf, notices, openTabs, playEdgeCase, press } from "@/e2e/helpers/visitor";

async function throttle(page: Page): Promise<void> {
  await (await page.context().newCDPSession(page)).send("Emulation.setCPUThrottlingRate", { rate: 4 });
}

test("a visitor can pause a validator and trigger failed rounds, even with a 4× slower CPU and a reload after each step", async ({
  network,
}) => {
  const actors = await openTabs(network, 4, async (actor) => {
    // Each throttled page keeps one core busy, so only the page that is watched is throttled.
    if (actor.name === "ada") await throttle(actor.page);
    await actor.reload();
  });
  const [ada, ben] = actors as [Actor, Actor];
  async function reload(): Promise<void> {
    await ada.reload();
    await expectRole(ada, "validating");
    await expect(button(ada.page, /^(Pause|Resume) ./)).toHaveCount(3, { timeout: JOIN_MS });
  }
  await reload();
  const name = await nameOf(ben);
  await press(ada.page, `Pause ${name}`);
  await expect(lastFailure(ada.page)).toContainText(`${name} is paused.`, { timeout: JOIN_MS });
  await reload();
  await press(ada.page, `Resume ${name}`);
  await expectRole(ben, "validating");
  for (const edgeCase of EDGE_CASES) {
    await reload();
    await playEdgeCase(ada.page, edgeCase);
  }
  await reload();
  await expectFinal(ben, (await ada.submit("after all that")).id);
});

test("with seven tabs, one click triggers each kind of failed round", async ({ network }) => {
  const [ada] = (await openTabs(network, 7)) as [Actor];
  await expect(button(ada.page, /^Pause ./)).toHaveCount(6, { timeout: JOIN_MS });
  await button(ada.page, /^Pause ./)
    .first()
    .click();
  await expect(lastFailure(ada.page)).toContainText("is paused.", { timeout: JOIN_MS });
  for (const edgeCase of EDGE_CASES) await playEdgeCase(ada.page, edgeCase);
  await expect(button(ada.page, /^Resume/), "an edge case resumes the paused tab").toHaveCount(0);
});

test("after 5 of 12 validators leave, the remaining 7 start a new table, and 2 late joiners get seats", async ({
  network,
  browser,
}) => {
  const code = await network.room({ seats: 12, preset: "lecture" });
  async function arrive(): Promise<Actor> {
    const context = await browser.newContext({ reducedMotion: "reduce" });
    // A second tab of a context is kept behind, so that twelve pages do not draw at once.
    await context.newPage();
    return network.tab(code, "", context);
  }
  const all: Actor[] = [];
  while (all.length < 12) all.push(await arrive());
  for (const actor of all) await expectRole(actor, "validating");
  const [teacher, ...students] = all.slice(0, 7) as [Actor, ...Actor[]];
  await expect(teacher.page.getByRole("main", { name: "Live" })).toBeVisible({ timeout: JOIN_MS });
  await expect(notices(teacher.page)).not.toContainText("needed");
  const names = await Promise.all(all.slice(0, 7).map(nameOf));
  for (const { page } of all.slice(7)) await page.context().close();

  await expect(button(notices(teacher.page), "Start over")).toBeVisible({ timeout: 2 * JOIN_MS });
  await expect(notices(teacher.page)).not.toContainText("The server still lists them");
  await press(teacher.page, "Start over");
  async function join(actor: Actor): Promise<void> {
    await press(actor.page, "Join the new table");
    await expect(actor.page.getByRole("textbox", { name: "Your name" })).toBeVisible({ timeout: JOIN_MS });
    await lookAway(actor.page);
  }
  for (const student of students) await join(student);
  const early = await arrive();
  await join(early);
  await press(teacher.page, "Start now with 8 seats");
  for (const actor of [teacher, ...students, early]) await expectRole(actor, "validating");
  expect(await Promise.all([teacher, ...students].map(nameOf))).toEqual(names);

  const late = await arrive();
  await press(late.page, "Join the new table");
  await press(late.page, "Stand in");
  for (const { page } of [teacher, ...students.slice(0, 5)]) {
    await press(page, "Add a seat");
    await lookAway(page);
  }
  await expect.poll(async () => (await late.status()).role, { timeout: 2 * JOIN_MS }).toBe("validating");
  await expectFinal(teacher, (await late.submit("sorry for being late")).id);
  for (const { page } of [teacher, ...students, early, late]) await page.context().close();
});

test("in Firefox a visitor starts a table, pauses a validator and triggers each kind of failed round", async ({
  baseURL,
}) => {
  const executable = findFirefox();
  test.info().skip(executable === undefined, "needs Firefox");
  const firefox = await startFirefox(executable ?? "");
  try {
    const page = await firefox.open(baseURL ?? "");
    await pressIn(page, "Start a table");
    for (let taken = 1; taken < 4; taken++) {
      await expectText(page, new RegExp(`${taken} of 4 seats taken`));
      await pressIn(page, "Open another tab");
    }
    await pressIn(page, "Pause .+");
    await expectText(page, / is paused\./);
    await pressIn(page, "Resume .+");
    for (const { label, reason, says } of EDGE_CASES) {
      await pressIn(page, label);
      await expectText(page, /Step 1 of/);
      // Without a commitment there is no draw.
      for (const text of reason === "no-commitment" ? [says] : [/drew .+ to propose/, says]) {
        await pressIn(page, "Next");
        await expectText(page, text);
      }
      await pressIn(page, "Go live");
    }
    expect(firefox.mishaps).toEqual([]);
  } finally {
    await firefox.close();
  }
});

async function pressIn(page: FirefoxPage, name: string): Promise<void> {
  function click(pattern: string): boolean {
    const isNamed = (it: HTMLButtonElement) => new RegExp(`^${pattern}$`).test(it.ariaLabel ?? it.textContent.trim());
    // Until the page is hydrated, a fieldset disables its buttons, which their own `disabled` does not show.
    const found = [...document.querySelectorAll<HTMLButtonElement>("button:enabled")].find(
      (it) => isNamed(it) && it.checkVisibility(),
    );
    found?.click();
    return found !== undefined;
  }
  await expect.poll(() => page.evaluate(click, name), { message: name, timeout: JOIN_MS }).toBe(true);
}

const expectText = (page: FirefoxPage, text: RegExp): Promise<void> =>
  expect.poll(() => page.evaluate(() => document.body.textContent, null), { timeout: JOIN_MS }).toMatch(text);

/** What a picture of four tiles says: the order of transactions, who lacks which blocks, and who withholds what. */
import { expect, type Page } from "@playwright/test";
import { type Actor, expectBlocks, JOIN_MS, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { layoutProblems, QUARTERS } from "@/e2e/helpers/layout";
import { lastFailure, nameOf, press } from "@/e2e/helpers/visitor";

type Four = [Actor, Actor, Actor, Actor];

const SMALLEST = QUARTERS[2];
/** Only a transaction makes a block, so that the rows stand still while they are compared. */
const STILL = { roundMs: 120_000, clearingMs: 0, idleMs: 90_000 };

const rowOf = (page: Page) => page.getByRole("group", { name: "Newest blocks" }).getByLabel(/^(Block|Missing block) /);
const placesOf = (page: Page) => rowOf(page).evaluateAll((all) => all.map((it) => it.getBoundingClientRect().x));

test("four tiles that start at once have unlike names, and show one order of transactions", async ({ network }) => {
  const room = await network.room({ seats: 4, params: STILL });
  const actors = (await Promise.all([0, 1, 2, 3].map(() => network.tab(room, "?new")))) as Four;
  const [ada, ben, cai, dee] = actors;
  for (const { page } of actors) await page.setViewportSize(SMALLEST);
  const shown = [/^#1\s*Ada pays <b>Ben$/, /^#2\s*binary, 3 B$/];
  await ada.page.getByRole("textbox", { name: "A transaction" }).fill("Ada pays <b>Ben", { timeout: JOIN_MS });
  await ada.page.keyboard.press("Enter");
  await expect(rowOf(ben.page)).toHaveText(shown.slice(0, 1), { timeout: JOIN_MS });
  await ben.page.evaluate(() => window.roundtable?.submit(Uint8Array.of(0, 1, 2)));
  for (const { page } of actors) await expect(rowOf(page)).toHaveText(shown, { timeout: JOIN_MS });
  await expect(ben.page.getByRole("main"), "a program's transaction was not typed").not.toContainText("Final in");
  expect(new Set((await Promise.all(actors.map(nameOf))).flatMap((name) => name.split(" "))).size).toBe(8);
  for (const { page } of [cai, dee]) expect(await placesOf(page)).toEqual(await placesOf(ada.page));
});

test("a paused tile has gaps where the other tiles have blocks, and Resume fills them", async ({ network }) => {
  const [ada, ben] = (await network.open(4)) as Four;
  for (const { page } of [ada, ben]) await page.setViewportSize(SMALLEST);
  await expectBlocks(ada, 1);
  await press(ada.page, "Pause");
  const gaps = ada.page.getByRole("img", { name: /^Missing block/ });
  await expect(gaps.nth(2)).toBeInViewport({ timeout: JOIN_MS });
  const { tip } = await ada.status();
  await expect(ada.page.getByText(`Lacks blocks #${tip.height + 1} to`)).toBeInViewport();
  await expect.poll(() => layoutProblems(ada.page)).toEqual([]);
  // Without a quorum the table stands still, so that the two rows can be compared.
  await press(ben.page, "Pause");
  const heightsOf = async ({ page }: Actor) => (await rowOf(page).allInnerTexts()).map((it) => /#\d+/.exec(it)?.[0]);
  await expect(async () => expect(await heightsOf(ada)).toEqual(await heightsOf(ben))).toPass({ timeout: JOIN_MS });
  for (const { page } of [ada, ben]) await press(page, "Resume");
  await expect(gaps).toHaveCount(0, { timeout: JOIN_MS });
});

test("in an edge case only the culprit's tile says what is withheld, and the smallest tile holds the round", async ({
  network,
}) => {
  const actors = (await network.open(4)) as Four;
  const [ada, ben] = actors;
  for (const { page } of actors) await page.setViewportSize(SMALLEST);
  const fault = { type: "withhold", what: "commitment", rounds: 1, from: 9_000 } as const;
  await ben.page.evaluate((it) => window.roundtable?.faults.inject(it), fault);
  await expect(ben.page.getByText("Withholds its next VRF commitment, from block #9000 on.")).toBeInViewport();
  await expectAccessible(ben.page, "a culprit's tile");
  await expectBlocks(ada, 2);
  await expect(ada.page.locator("body")).not.toContainText(/Withholds|no commitment from height/);
  await ben.page.evaluate(() => window.roundtable?.faults.healAll());
  await press(ada.page, "Edge cases");
  await press(ada.page, "Too few signatures");
  await expect(lastFailure(ada.page)).toContainText("Step 1 of", { timeout: JOIN_MS });
  await expect.poll(() => layoutProblems(ada.page)).toEqual([]);
});

test("at 1440 × 900, the progress of a transaction needs no scrollbar", async ({ network }) => {
  const [{ page }] = (await network.open(4)) as Four;
  await page.setViewportSize({ width: 1_440, height: 900 });
  await page.getByRole("textbox", { name: "A transaction" }).fill("pay Ben 5");
  await page.keyboard.press("Enter");
  const progress = page.getByRole("list", { name: "Progress" });
  await expect(progress).toContainText("Final in #", { timeout: JOIN_MS });
  const overflowPx = await progress.evaluate((list) => {
    // The figures of a slow table that has run for a day.
    for (const text of list.querySelectorAll("span:not([aria-hidden])"))
      if (/\d ms$|^Final/.test(text.textContent)) text.textContent = text.textContent.replace(/\d+/, "12345");
    return list.scrollWidth - list.clientWidth;
  });
  expect(overflowPx).toBe(0);
});

/** The first minute, by the page's buttons: four tabs, one of them paused, and the whitepaper's three edge cases. */

import { expect } from "@playwright/test";
import { type Actor, expectRole, expectSameTip, test } from "@/e2e/helpers/actors";
import { oneTableBy } from "@/e2e/helpers/oneTable";
import {
  button,
  controlsIn,
  EDGE_CASES,
  lastFailure,
  nameOf,
  openTabs,
  press,
  readHeldRound,
} from "@/e2e/helpers/visitor";
import { FAILED_ROUND_MS, STEADY_BLOCK_MS } from "@/e2e/helpers/waits";

type Four = [Actor, Actor, Actor, Actor];

/** The table has the Steady pace, so these tests spend most of their time waiting for a validator's turn. */
const table = oneTableBy((network) => openTabs(network, 4));

test("the Live view labels the roles and votes of a round, and has at most 30 controls", async () => {
  const [{ page }] = (await table.begin()).actors as Four;
  const live = page.getByRole("main", { name: "Live" });
  await expect(live.getByText(/^Block \d+: VRF commitment 0x.+ mod 4 = \d, so .+ is proposer\.$/)).toBeVisible();
  for (const word of ["committer", "proposer"]) await expect(live.getByText(word, { exact: true })).toBeVisible();
  await expect(live.getByText(/signatures · need 3|^Quorum · \d signatures/)).toHaveCount(2);
  await expect(button(page, /^Block 3,/)).toBeVisible({ timeout: STEADY_BLOCK_MS });
  const controls = await controlsIn(page);
  expect(controls.filter((name) => /^\s*Pause/.test(name))).toHaveLength(4);
  const grid = page.getByRole("region", { name: "Rounds", exact: true });
  await expect(grid.locator("button:not([tabindex='-1'])"), "the grid is one tab stop").toHaveCount(1);
  const row = page.getByRole("group", { name: "Newest blocks" });
  await expect(row.locator(":is(a, button):not([tabindex='-1'])"), "the row is one tab stop").toHaveCount(1);
  const counted = [
    ...controls.filter((name) => !/^Pause .|^#\d+ round \d+, |^Block \d+, /.test(name)),
    "Rounds",
    "Blocks",
  ];
  expect(counted.length, counted.join(" | ")).toBeLessThanOrEqual(30);
});

test("one click triggers and explains each kind of failed round", async () => {
  const { actors } = await table.begin();
  const [ada] = actors as Four;
  await expect(ada.page.getByRole("switch", { name: "Sample payments" })).not.toBeChecked();
  for (const edgeCase of EDGE_CASES)
    await test.step(edgeCase.label, async () => {
      const { height } = await ada.status();
      await press(ada.page, edgeCase.label);
      await readHeldRound(ada.page, edgeCase.says);
      const since = (await ada.rounds()).filter((round) => round.height >= height);
      expect(since.map(({ reason }) => reason)).toContain(edgeCase.reason);
      const card = lastFailure(ada.page);
      await expect(card).toContainText(/The table runs on, and is at #\d+/);
      await press(card, "Back");
      await expect(card).toContainText("voted to give up");
      await ada.page.keyboard.press("PageUp");
      await expect(card).toContainText(edgeCase.says);
      await ada.page.keyboard.press("ArrowRight");
      await expect(card).toContainText("voted to give up");
      await press(card, "Go live");
      await expect(button(card, /^Last failed/)).toBeVisible();
    });
  // Nothing of the last edge case is left for the next test.
  await expect(ada.page.getByRole("group", { name: "Edge cases" }).locator("[data-selected=true]")).toHaveCount(0);
});

test("one tab pauses and resumes another, and says why its round has failed", async () => {
  const { actors } = await table.begin();
  const [ada, , , dee] = actors as Four;
  const name = await nameOf(dee);
  await press(ada.page, `Pause ${name}`);
  await expectRole(dee, "paused");
  await expect(ada.page.getByRole("rowheader", { name })).toContainText(/paused since #\d+/);
  await expect(lastFailure(ada.page)).toContainText(`${name} is paused.`, { timeout: FAILED_ROUND_MS });
  await press(ada.page, `Resume ${name}`);
  await expectRole(dee, "validating");
  await expectSameTip(...actors);
});

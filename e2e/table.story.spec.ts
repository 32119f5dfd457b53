/** The main job after one press of "Four side by side": watch a round fail, order what is typed, prove it, pause and close. */
import { expect } from "@playwright/test";
import { JOIN_MS, test } from "@/e2e/helpers/actors";
import {
  expectHeld,
  expectLive,
  expectSeats,
  frameOf,
  heldBar,
  openFour,
  QUARTERS,
  quarter,
  rowOf,
  sentenceOf,
  tileOf,
  typeIn,
} from "@/e2e/helpers/four";
import { shareTable } from "@/e2e/helpers/oneTable";
import { runInPage } from "@/e2e/helpers/pageProgram";
import { EDGE_CASES, namedPayment, press } from "@/e2e/helpers/visitor";
import { STEADY_BLOCK_MS } from "@/e2e/helpers/waits";
import type { RoundtableApi } from "@/lib/validator/session/api";

declare const roundtable: RoundtableApi;

const CHECKER = "e2e/helpers/checker.page.ts";

const table = shareTable(({ network }) => openFour(network));

test("one press holds all four on a failed round, whose payment waits and is then final at the same place", async () => {
  const { page } = table();
  const [{ label, says }] = EDGE_CASES;
  await press(page, label);
  const count = await expectHeld(page);
  const payment = await namedPayment(sentenceOf(page));
  const held = Number(/Block #(\d+)/.exec((await heldBar(page).textContent()) ?? "")?.[1]);
  for (const index of QUARTERS) {
    await expect(rowOf(page, index).getByLabel(`Waiting: ${payment}`)).toBeVisible();
    await expect(tileOf(page, index).getByText(/must commit/i)).toBeVisible();
  }

  await tileOf(page, 2).getByRole("main").press("ArrowRight");
  await expect(sentenceOf(page)).toContainText(says);
  for (const index of QUARTERS)
    await expect(tileOf(page, index).getByText(/^(Has no commitment from|Withholds its commitment)/)).toBeVisible();
  for (const frame of await Promise.all(QUARTERS.map((index) => frameOf(page, index)))) {
    const liveHeight = () => frame.evaluate(() => roundtable.status().tip.height);
    await expect.poll(liveHeight, { timeout: STEADY_BLOCK_MS }).toBeGreaterThanOrEqual(held);
  }
  for (const index of QUARTERS) await expect(rowOf(page, index).getByLabel(`Waiting: ${payment}`)).toBeVisible();

  await expect(async () => {
    await page.keyboard.press("ArrowRight");
    expect(await heldBar(page).textContent()).toContain(`Step ${count} of`);
  }).toPass({ intervals: [100], timeout: STEADY_BLOCK_MS });
  await expect(sentenceOf(page)).toContainText(`“${payment}” is final in block #${held}.`);
  const places = new Set<number>();
  for (const index of QUARTERS) {
    const block = rowOf(page, index).getByLabel(new RegExp(`^Block ${held},`));
    await expect(block).toContainText(payment);
    places.add(await block.evaluate((it) => Math.round(it.getBoundingClientRect().left)));
  }
  expect(places.size, "one place in all four rows").toBe(1);
  await page.keyboard.press("Escape");
  await expectLive(page);
});

test("one press starts four validators, which finalize transactions in the same order, and verify inclusion proofs", async () => {
  const { page } = table();
  const frames = await Promise.all(QUARTERS.map((index) => frameOf(page, index)));
  const [first, last] = [await frameOf(page, 0), await frameOf(page, 3)];
  const sent = await Promise.all(frames.map((frame, at) => frame.evaluate((it) => roundtable.submit(it), `no. ${at}`)));
  const ids = sent.map(({ id }) => id);
  const placesIn = (frame: typeof first) => frame.evaluate((all) => Promise.all(all.map(roundtable.transaction)), ids);
  await expect.poll(() => placesIn(first), { timeout: JOIN_MS }).toMatchObject(ids.map(() => ({ type: "final" })));
  const places = await placesIn(first);
  for (const frame of frames) await expect.poll(() => placesIn(frame), "one order").toEqual(places);
  // The same transaction again is the same transaction, wherever it is submitted.
  expect(sent.map(({ duplicate }) => duplicate)).toEqual([false, false, false, false]);
  for (const frame of [first, last])
    expect(await frame.evaluate(() => roundtable.submit("no. 0"))).toEqual({ id: ids[0], duplicate: true });
  await runInPage(first, CHECKER);
  await runInPage(last, CHECKER);
  for (const id of ids) {
    const file = await first.evaluate((txId) => window.checker.proofOf(txId), id);
    const steps = await last.evaluate((proof) => window.checker.checkProof(proof), file);
    expect(steps.map(({ name, ok }) => [name, ok])).toEqual([
      ["acknowledgements", true],
      ["transaction id", true],
      ["certificate", true],
      ["signatures", true],
      ["inclusion", true],
    ]);
  }
});

test("four side by side finalize a transaction before, during and after a pause, and after Close and Reopen", async () => {
  const { page, seats } = table();
  /** Types a transaction in the first of those quarters, and waits until the blocks of all of them show it. */
  async function finalize(text: string, ...quarters: [number, ...number[]]): Promise<void> {
    await typeIn(page, quarters[0], text);
    for (const index of quarters)
      await expect(tileOf(page, index).getByLabel("Newest blocks")).toContainText(text, { timeout: STEADY_BLOCK_MS });
  }
  await finalize("before", 0, 1, 2, 3);
  await press(tileOf(page, 3).getByRole("banner"), "Pause");
  await expect(tileOf(page, 3).getByText(/^Not voting/)).toBeVisible();
  await finalize("during", 1, 0, 2);
  await expect(tileOf(page, 3).getByLabel(/^Missing block/)).not.toHaveCount(0);
  await press(tileOf(page, 3).getByRole("banner"), "Resume");
  await finalize("after", 3, 0, 1, 2);

  await press(tileOf(page, 2), "Close");
  await expect(page.locator("iframe")).toHaveCount(3);
  await expect(quarter(page, 2).getByLabel("Newest blocks")).toContainText("after");
  await finalize("closed", 0, 1, 3);
  await expect(quarter(page, 2).getByLabel(/^Missing block/)).not.toHaveCount(0);
  await press(quarter(page, 2), "Reopen");
  await expectSeats(page, seats);
  await finalize("reopened", 2, 0, 1, 3);
});

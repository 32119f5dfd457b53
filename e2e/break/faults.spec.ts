/** A table of four without a quorum, in a partition, and with a tab that reloads. And who may be made to misbehave at all. */
import { expect } from "@playwright/test";
import {
  type Actor,
  expectBlocks,
  expectFinal,
  expectRole,
  expectSameOrder,
  JOIN_MS,
  openBlock,
  openView,
  test,
} from "@/e2e/helpers/actors";
import { expectGivenUpByTwo, givenUp, inject } from "@/e2e/helpers/failedRounds";
import { openOneTable } from "@/e2e/helpers/oneTable";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";
import { FAILED_ROUND_MS } from "@/e2e/helpers/waits";
import type { RoundtableApi } from "@/lib/validator/session/api";

type Four = [Actor, Actor, Actor, Actor];

/** A second for an empty block and two for a round: much of what is done here waits for a seat to have its turn. */
const table = openOneTable(4, { preset: "live" });

test("the Validators view shows how many more may fail, and a failed round names the faulty validator", async () => {
  const { actors, height: begun } = await table.begin();
  const [ada, , , dee] = actors as Four;
  const { page } = ada;
  await openView(page, "Validators");
  await expect(page.getByText("4 of 4 voting, 3 needed · can lose 1 more")).toBeVisible({ timeout: JOIN_MS });
  await expect(
    page.getByText("4 of 4 seats are in this browser: the table stops if this browser closes"),
  ).toBeVisible();
  const roster = page.getByRole("table", { name: "Roster" });
  await expect(roster.getByRole("row")).toHaveCount(5);
  await roster.getByRole("button", { name: "Withheld" }).click();
  await expect(roster.getByRole("columnheader", { name: "Withheld" })).toHaveAttribute(
    "aria-sort",
    /ascending|descending/,
  );
  await page.setViewportSize({ width: 1_366, height: 768 });
  await expect(roster.getByRole("button", { name: /^Pause / })).toHaveCount(4);
  expect(await page.getByRole("region", { name: "Roster" }).evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
  await page.getByRole("button", { name: "Columns" }).click();
  await page.getByRole("checkbox", { name: "This round" }).check();
  await page.keyboard.press("Escape");
  await expect(roster.getByRole("columnheader", { name: "This round" })).toBeVisible();
  const away = (await dee.status()).seat as number;
  await dee.pause();
  await expect(roster.getByRole("rowheader")).toHaveCount(4);
  const row = roster.getByRole("row").filter({ has: page.getByRole("cell", { name: `${away}`, exact: true }) });
  await row.getByRole("rowheader").getByRole("button").click();
  await expect(page.getByRole("img", { name: /[1-9]\d* not in the certificate/ })).toBeVisible({ timeout: JOIN_MS });
  await page.getByRole("button", { name: "Close the details" }).click();
  await page.getByRole("tab", { name: "Links" }).click();
  const self = (await ada.status()).seat as number;
  const [one, other] = [0, 1, 2, 3].filter((seat) => seat !== self) as [number, number, number];
  await expect(page.getByRole("img", { name: `seats ${self} and ${one}: linked` })).toBeVisible();
  await expect(page.getByRole("img", { name: `seats ${one} and ${other}: unknown` })).toBeVisible();

  // The rounds it let down are told with their block.
  const failed = async () =>
    (await ada.trace("final")).findLast(({ block }) => block.height > begun && (block.finalRound ?? 0) > 0)?.block
      .height;
  await expect.poll(failed, { timeout: FAILED_ROUND_MS }).toBeDefined();
  const height = (await failed()) as number;
  await openBlock(page, height);
  await expect(
    page
      .getByRole("main")
      .getByText(/no (commitment|proposal) from|came too late|only \d of|given it up|skipped|attested/)
      .first(),
  ).toBeVisible();
});

test("finality stops with two of four validators paused, and continues when one resumes", async () => {
  const { actors, height: begun } = await table.begin();
  const [ada, ben, cai, dee] = actors as Four;
  await cai.pause();
  await dee.pause();
  // A tab that is asked to pause says so once it does.
  for (const actor of [cai, dee]) await expectRole(actor, "paused");
  const { id } = await ada.submit("waiting");
  // Both who are left have given the same round up, and say where they stand again: no round can end any more. What the
  // others said before they were paused does not count.
  const left = [(await ada.status()).seat, (await ben.status()).seat];
  await expect
    .poll(async () => givenUp(await ada.trace("counted"), left, await ben.status()), { timeout: FAILED_ROUND_MS })
    .toBe(2);
  const stuck = (await ada.status()).tip;
  await expectStatusesFrom(ben, ada, 3);
  expect((await ada.status()).tip).toEqual(stuck);
  expect((await ben.status()).tip).toEqual(stuck);
  expect((await ada.status()).pool).toBe(1);

  await cai.resume();
  for (const actor of [ada, ben, cai]) await expectFinal(actor, id);
  await dee.resume();
  await expectSameOrder(actors, [id], begun);
  await expectBlocks(dee, 2);
  await expectOneVotePerSlot(actors);
});

/** The one says where it stands that many more times, and the other hears it (P13). */
async function expectStatusesFrom(speaker: Actor, listener: Actor, more: number): Promise<void> {
  const { seat } = await speaker.status();
  const heard = async () =>
    (await listener.trace("message")).filter(
      ({ kind, direction, from }) => kind === "status" && direction === "in" && from === seat,
    ).length;
  const before = await heard();
  await expect
    .poll(heard, { message: `${listener.name} hears ${speaker.name}`, timeout: FAILED_ROUND_MS })
    .toBeGreaterThanOrEqual(before + more);
}

test("a 2–2 partition stops finality until it heals; a click, a shortcut or a reload clears faults", async () => {
  const { actors, height: begun } = await table.begin();
  const [ada, ben, cai, dee] = actors as Four;
  const seats = await Promise.all([cai, dee].map(async (actor) => (await actor.status()).seat as number));
  for (const actor of [ada, ben]) await inject(actor, { type: "cut", seats });
  const { id } = await ada.submit("on one side");
  const { id: other } = await dee.submit("on the other");
  const cut = (await ada.status()).tip.height;
  await expectGivenUpByTwo(ada, cut + 1);
  // What was submitted after the cut is final on neither side, and neither has left the other behind.
  expect(await placeOf(ada, id)).not.toBe("final");
  expect(await placeOf(dee, other)).not.toBe("final");
  const tips = await Promise.all(actors.map(async (actor) => (await actor.status()).tip.height));
  expect(Math.max(...tips) - Math.min(...tips)).toBeLessThanOrEqual(1);
  for (const actor of [ada, ben]) expect(await actor.page.evaluate(() => window.roundtable?.faults.healAll())).toBe(1);
  await expectFinal(dee, id);
  await expectSameOrder(actors, [id, other], begun);
  await expectOneVotePerSlot(actors);

  await inject(ada, { type: "delay", delayMs: 20 });
  await inject(ada, { type: "loss", percent: 5 });
  const chips = ada.page.getByRole("region", { name: "Active faults" });
  await expect(chips.getByText("20 ms late")).toBeVisible();
  await chips.getByRole("button", { name: /End: .*20 ms late/ }).click();
  await expect(chips.getByText("20 ms late")).toBeHidden();
  await expect(chips.getByText("5 % lost")).toBeVisible();
  await ada.page.keyboard.press("h");
  await expect(chips).toBeHidden();
  const seat = (await ben.status()).seat as number;
  await expect(
    ada.page.evaluate((other) => (window.roundtable as RoundtableApi).faults.inject({ type: "pause" }, other), seat),
  ).rejects.toThrow(/want one of this page/);
  await expect(inject(ada, { type: "lie", how: "equivocate proposal" })).rejects.toThrow(/want a practice seat/);
  await inject(ada, { type: "pause" });
  await expect.poll(async () => (await ada.status()).role).toBe("paused");
  await ada.reload();
  await expectBlocks(ben, 1);
  await expect.poll(async () => (await ada.page.evaluate(() => window.roundtable?.faults.list())) ?? null).toEqual([]);
});

const placeOf = (actor: Actor, id: string): Promise<string | undefined> =>
  actor.page.evaluate(async (txId) => (await window.roundtable?.transaction(txId))?.type, id);

test("a tab that reloads mid-round keeps its seat and chain, and does not double-sign", async () => {
  const { actors, height: begun } = await table.begin();
  const [ada, ben] = actors as Four;
  const before = await ada.status();
  const { id } = await ada.submit("before it reloads");
  const votes = await ada.trace("counted");
  // With one away the round needs the three others: what this tab said before must count afterwards.
  await ben.pause();
  await reloadAtOwnVote(ada);
  await expectRole(ada, "validating");
  expect((await ada.status()).seat).toBe(before.seat);
  expect(await ada.blockId(before.tip.height)).toBe(before.tip.id);
  await expectBlocks(ada, 2);
  await ben.resume();
  await expectSameOrder(actors, [id], begun);
  await expectOneVotePerSlot(actors, votes);
});

/** The page reloads itself the moment its validator has attested, with the round undecided. */
async function reloadAtOwnVote({ page }: Actor): Promise<void> {
  const loaded = page.waitForEvent("load");
  await page.evaluate(() => {
    const api = window.roundtable as RoundtableApi;
    const { seat } = api.status();
    api.on("counted", (vote) => {
      if (vote.seat === seat && vote.kind === "attest") window.location.reload();
    });
  });
  await loaded;
}

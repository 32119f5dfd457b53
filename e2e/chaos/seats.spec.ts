/** Seats change hands: a table lives on when none of its founders is left (P28 – P33). */
import { expect } from "@playwright/test";
import { type Actor, expectRole, expectSameTip, JOIN_MS, openView, test } from "@/e2e/helpers/actors";
import { keepBehind, lookAway } from "@/e2e/helpers/behind";
import { runInPage } from "@/e2e/helpers/pageProgram";
import { beginBursts, endLoad, expectAllFinal } from "./load";

/** Opens the table's link when all seats are taken, and presses "Stand in". */
async function standIn(newcomer: Actor): Promise<void> {
  await expectRole(newcomer, "observing");
  const notices = newcomer.page.getByRole("region", { name: "Notices" });
  await expect(notices.getByText("All seats are taken")).toBeVisible({ timeout: JOIN_MS });
  await notices
    .getByRole("button", { name: "Stand in" })
    .click({ timeout: JOIN_MS })
    .catch(async (cause) => {
      const shown = `${await notices.textContent()}\n${JSON.stringify(await newcomer.status())}`;
      throw new Error(`${newcomer.name} cannot stand in:\n${shown}`, { cause });
    });
  await expect.poll(async () => (await newcomer.status()).why).toBe("standing-in");
  await lookAway(newcomer.page);
}

/** The remaining validators give the free seat to the newcomer. One press counts for all tabs of a browser. */
async function give(seat: number, by: readonly Actor[]): Promise<void> {
  for (const page of new Map(by.map(({ page }) => [page.context(), page])).values()) {
    await openView(page, "Validators");
    await page.getByRole("button", { name: new RegExp(`^Give .* seat ${seat} \\(`) }).click({ timeout: JOIN_MS });
    await lookAway(page);
  }
}

/** A failure lists the status and the known seat requests of every tab. */
async function expectSeated(newcomer: Actor, others: readonly Actor[]): Promise<void> {
  try {
    await expectRole(newcomer, "validating");
  } catch (cause) {
    const states = [newcomer, ...others].map(async ({ page, name }) => {
      const state = await page.evaluate(() => [window.roundtable?.status(), window.roundtable?.seats.list()?.standIns]);
      return `${name} ${JSON.stringify(state)}`;
    });
    throw new Error(`${newcomer.name} has no seat:\n${(await Promise.all(states)).join("\n")}`, { cause });
  }
}

/** The state of each of these transactions at each of these tabs, one line per transaction. */
async function statesAt(actors: readonly Actor[], ids: readonly string[]): Promise<string[]> {
  const states = await Promise.all(
    actors.map(async ({ page, name }) => {
      const known = await page.evaluate((all) => Promise.all(all.map((id) => window.roundtable?.transaction(id))), ids);
      return known.map((status) => `${name} ${JSON.stringify(status)}`);
    }),
  );
  return ids.map((id, i) => `${id}: ${states.map((ofActor) => ofActor[i]).join(", ")}`);
}

/** Resolves to the height by which all are final at the first tab. A failure lists the missing ones at every tab. */
async function expectFinal(actors: readonly Actor[], ids: readonly string[]): Promise<number> {
  const first = actors[0] as Actor;
  try {
    return await expectAllFinal(first, ids);
  } catch (cause) {
    const states = await statesAt([first], ids);
    const missing = ids.filter((_, i) => !states[i]?.includes('"final"'));
    throw new Error(`not final at ${first.name}:\n${(await statesAt(actors, missing)).join("\n")}`, { cause });
  }
}

test("all four genesis validators are replaced under load, and each transaction finalizes exactly once", async ({
  network,
  browser,
}) => {
  test.setTimeout(600_000);
  const founders = await network.open(4, { params: { awayMs: 0 } });
  const code = (await (founders[0] as Actor).status()).room;
  const sent: string[] = [];
  let seated = [...founders];
  await Promise.all(founders.map(beginBursts));
  for (const [seat, leaver] of founders.entries()) {
    // Another browser: in their own the founders' seats are still free to return to.
    const page = await browser.newPage({ reducedMotion: "reduce" });
    await keepBehind(page);
    const newcomer = await network.visit(page, code);
    await standIn(newcomer);
    const ids = await endLoad(leaver);
    seated = seated.filter((actor) => actor !== leaver);
    // An accepted transaction is on one disk only, so the tab stays open until its transactions are final.
    await expectFinal([...seated, leaver, newcomer], ids);
    sent.push(...ids);
    await leaver.page.close();
    await give(seat, seated);
    await expectSeated(newcomer, seated);
    expect((await newcomer.status()).seat).toBe(seat);
    await beginBursts(newcomer);
    seated.push(newcomer);
  }
  for (const actor of seated) sent.push(...(await endLoad(actor)));
  // The last burst may be older than the last change of the validator set.
  sent.push((await (seated[3] as Actor).submit("after the last change")).id);
  const height = await expectFinal(seated, sent);
  await expectSameTip(...seated);
  const orders = await Promise.all(seated.map((actor) => actor.order(height)));
  expect(new Set(orders.map(String)).size, "one order").toBe(1);
  const order = orders[0] ?? [];
  expect(new Set(order).size, "nothing is there twice").toBe(order.length);
  const missing = sent.filter((id) => !order.includes(id));
  expect(await statesAt(seated, missing), "everything is there").toEqual([]);
  // Who knows only the signed genesis follows the chain through all changes, to the first transaction and the last.
  const [reader, teller] = [seated[0] as Actor, seated[3] as Actor];
  await runInPage(reader.page, "e2e/helpers/checker.page.ts");
  for (const id of [order[0] ?? "", order.at(-1) ?? ""]) {
    const receipt = await teller.page.evaluate((txId) => window.roundtable?.receipt(txId), id);
    const steps = await reader.page.evaluate((file) => window.checker.checkProof(file), receipt ?? "");
    expect(steps.filter(({ ok }) => !ok)).toEqual([]);
    expect(steps.map(({ name }) => name)).toContain("place");
  }
  // Besides what people sent there are only the four changes of the validators.
  expect(order.length - sent.length).toBe(4);
});

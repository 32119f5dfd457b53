import { mkdirSync } from "node:fs";
import type { Page } from "@playwright/test";
import { expect } from "roundtable/playwright";
import { test } from "./fixtures.js";
import type { State } from "./replica.js";
import { buy, cancel, EMPTY_SHOP } from "./shop.js";

/** The default of five seconds is too short for a failed round on a busy machine. */
const FINAL = { timeout: 20_000 };

test("of two buyers across a partition, exactly one has the seat, in every backend", async ({
  devnet,
  namespace,
  startShop,
}) => {
  const shops = await Promise.all([startShop(), startShop()]);
  const [alfa, bravo, charlie, delta] = devnet.validators;

  await devnet.partition([alfa, bravo], [charlie, delta]);
  const first = await alfa.submit(buy("seat 7", "Uma"), namespace);
  const second = await delta.submit(buy("seat 7", "Dov"), namespace);
  await devnet.heal();

  const states = await Promise.all(shops.map((shop) => stateAfter(shop, first, second)));
  const winner = states[0]?.seats["seat 7"];
  expect(["Uma", "Dov"]).toContain(winner);
  for (const state of states) expect(state).toMatchObject({ seats: { "seat 7": winner }, sales: 1 });
});

for (const [step, reason] of [
  ["commit", "no-commitment"],
  ["propose", "no-proposal"],
  ["sign", "no-quorum"],
] as const)
  test(`a purchase survives a round that fails with ${reason}`, async ({ devnet, shop, page }) => {
    await page.goto(shop.url);
    const failed = await devnet.failRound(step, { during: () => order(page, "Buy", "seat 7", "Uma") });
    expect(failed).toMatchObject({ reason, waiting: [expect.any(String)] });
    await expect(page.getByRole("status")).toHaveText("Uma has seat 7.", FINAL);
  });

test("a backend that is killed midway loses nothing and repeats nothing", async ({
  devnet,
  namespace,
  shop,
  startShop,
  page,
}) => {
  const [alfa, bravo, charlie, delta] = devnet.validators;
  await alfa.submit(buy("seat 1", "Ann"), namespace);
  await stateAfter(shop, await alfa.submit(cancel("seat 1", "Ann"), namespace));

  // The backend dies after it has submitted Uma's purchase, and before that purchase is final.
  await page.goto(shop.url);
  await devnet.partition([alfa, bravo], [charlie, delta]);
  await order(page, "Buy", "seat 7", "Uma");
  await expect.poll(async () => (await alfa.view()).pool.shown, FINAL).toHaveLength(1);
  await shop.kill();
  await expect(page.getByRole("status")).toContainText("Trying again");
  await devnet.heal();

  // Uma's ticket is cancelled while the backend is down. If the page's retry were a new purchase, she would have it again.
  await expect.poll(async () => (await alfa.view()).pool.shown, FINAL).toHaveLength(0);
  const cancelled = await alfa.submit(cancel("seat 7", "Uma"), namespace);
  await expect(alfa).toFinalize(cancelled.id);

  const restarted = await startShop(shop);
  expect(restarted.log()).not.toContain("Reading from block 1\n");
  await expect(page.getByRole("status")).toContainText("seat 7.", FINAL);
  expect(await stateAfter(restarted, cancelled)).toMatchObject({ seats: EMPTY_SHOP.seats, sales: 2 });
});

test("after a double click and a reload, the page waits for its one purchase", async ({ devnet, shop, page }) => {
  const [alfa, bravo, charlie, delta] = devnet.validators;
  await page.goto(shop.url);
  await expect(page.getByText("seat 1: free")).toBeVisible();
  await devnet.partition([alfa, bravo], [charlie, delta]);
  await page.getByLabel("Name").fill("Uma");
  await page.getByRole("button", { name: "Buy" }).dblclick();
  await expect.poll(async () => (await alfa.view()).pool.shown, FINAL).toHaveLength(1);

  await page.reload();
  await expect(page.getByRole("button", { name: "Buy" })).toBeDisabled();
  await devnet.heal();
  await expect(page.getByRole("status")).toHaveText("Uma has seat 1.", FINAL);
});

test("while the gateway is away, the shop is offline instead of showing a sold seat as free", async ({
  devnet,
  namespace,
  shop,
  page,
}) => {
  await page.goto(shop.url);
  await devnet.outage("refuse");
  await devnet.validators[0].submit(buy("seat 7", "Uma"), namespace);
  await expect(page.getByText("The shop is offline.")).toBeVisible(FINAL);
  await devnet.heal();
  await expect(page.getByText("seat 7: Uma")).toBeVisible(FINAL);
});

test("garbage changes nothing, a repeated command counts, and a name stays text", async ({
  devnet,
  namespace,
  shop,
  page,
}) => {
  const garbage = [Uint8Array.of(0xff), "{", "null", buy("__proto__", "Eve"), buy("seat 7", "e".repeat(41))];
  const submitted = await Promise.all(garbage.map((payload) => devnet.validators[0].submit(payload, namespace)));
  expect(await stateAfter(shop, ...submitted)).toMatchObject(EMPTY_SHOP);

  await page.goto(shop.url);
  for (const button of ["Buy", "Cancel ticket", "Buy"]) {
    await order(page, button, "seat 7", "<b>Uma</b>");
    await expect(page.getByText(button === "Buy" ? "seat 7: <b>Uma</b>" : "seat 7: free")).toBeVisible(FINAL);
  }
});

test("a backend whose watch has ended exits instead of serving stale state", async ({ devnet, namespace, shop }) => {
  mkdirSync(`${shop.file}.${shop.pid}.new`); // The next save fails.
  await devnet.validators[0].submit(buy("seat 7", "Uma"), namespace);
  expect(await shop.exitCode).toBe(1);
  expect(shop.log()).toContain(`.json.${shop.pid}.new`);
});

async function order(page: Page, button: string, seat: string, name: string): Promise<void> {
  await page.getByLabel("Name").fill(name);
  await page.getByRole("combobox", { name: "Seat" }).selectOption(seat);
  await page.getByRole("button", { name: button }).click();
}

/** Resolves to the backend's state when that state includes all these transactions. */
async function stateAfter({ url }: { url: string }, ...transactions: { id: string }[]): Promise<State> {
  for (const { id } of transactions) expect((await fetch(`${url}/state?after=${id}`)).status).toBe(200);
  return (await (await fetch(`${url}/state`)).json()) as State;
}

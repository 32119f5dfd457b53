/** A validator that front-runs and proposes late, on real tabs and in the sandbox: sealed swaps escape it (P37 to P39). */
import { setTimeout as pause } from "node:timers/promises";
import { expect, type Page } from "@playwright/test";
import { type Actor, expectBlocks, expectFinal, expectSameTip, JOIN_MS, openView, test } from "@/e2e/helpers/actors";
import { readSwaps, submitSwap } from "@/e2e/helpers/market";
import { seated } from "@/e2e/helpers/stage";
import ENGINE from "@/extras/ethereum/engine/wasm/module.json" with { type: "json" };
import { ethereumSandwich } from "@/extras/sandbox/ethereum/ethereumSandwich";
import { sandwich } from "@/lib/scenarios/sandwich";
import { tradesOf } from "@/lib/trace/market";
import { sandwichAt } from "@/lib/validator/faults/sandwich";

const SWAPS = 50;
/** Swaps are sent at this interval, without regard to the draw. */
const INTERVAL_MS = 300;
/** A fifth of the swaps. The dishonest validator is the proposer for much more than a quarter of the time. */
const MANY = 10;
const PLAY_MS = 120_000;

test("of 50 unsealed swaps many are sandwiched, and of 50 sealed swaps none", { tag: "@long" }, async ({ network }) => {
  const actors = await seated(network, sandwich);
  const [ada, ben] = actors as [Actor, Actor];
  await expectBlocks(ada, 2);
  const attacker = await ada.page.evaluate(async () => {
    const [seat] = window.roundtable?.faults.practiceSeats() ?? [];
    for (const how of ["front-run", "propose late"] as const)
      await window.roundtable?.faults.inject({ type: "lie", how }, seat);
    return seat;
  });
  const [unsealed, sealed]: [string[], string[]] = [[], []];
  for (let number = 0; number < 2 * SWAPS; number++) {
    const isSealed = number % 2 === 1;
    const direction = number % 4 < 2 ? "buy" : "sell";
    const swap = { market: "test", trader: `trader-${number}`, direction, amount: 100 + number } as const;
    (isSealed ? sealed : unsealed).push(await submitSwap(ben, swap, isSealed));
    await pause(INTERVAL_MS);
  }
  let height = 0;
  for (const id of [...unsealed, ...sealed]) height = Math.max(height, await expectFinal(ben, id));
  const { swaps } = await readSwaps(ben, 1, height, sealed);
  const trades = tradesOf(swaps.map(({ swap }) => swap));
  const countsOf = (ids: readonly string[]) => {
    const found = swaps.flatMap((it, at) => (ids.includes(it.id) ? [{ ...it, attack: sandwichAt(trades, at) }] : []));
    return {
      executed: found.length,
      inAttackersBlocks: found.filter(({ proposer }) => proposer === attacker).length,
      sandwiched: found.filter(({ attack }) => attack !== null).length,
    };
  };
  const counts = { unsealed: countsOf(unsealed), sealed: countsOf(sealed) };
  test.info().annotations.push({ type: "swaps", description: JSON.stringify(counts) });
  expect(counts).toMatchObject({ unsealed: { executed: SWAPS }, sealed: { executed: SWAPS, sandwiched: 0 } });
  expect(counts.unsealed.sandwiched).toBeGreaterThanOrEqual(MANY);
  expect(counts.sealed.inAttackersBlocks).toBeGreaterThanOrEqual(MANY);
  await expectSameTip(...actors);
});

async function expectStory(page: Page): Promise<void> {
  const play = page.getByRole("region", { name: sandwich.title });
  await expect(play).not.toHaveAttribute("data-state", "running", { timeout: PLAY_MS });
  await expect(play).toHaveAttribute("data-state", "passed");
  const unsealed = play.getByRole("region", { name: "Your swap, unsealed" });
  await expect(unsealed.getByRole("definition")).toHaveText(["909 tokens", "641 tokens", "268 tokens", "314 coins"]);
  await expect(unsealed.getByRole("listitem")).toHaveText([/proposer paid 2,000/, /You paid 1,000/, /for 2,314 coins/]);
  const sealed = play.getByRole("region", { name: "The same swap, sealed" });
  await expect(sealed.getByRole("definition")).toHaveText(["909 tokens", "909 tokens", "0 tokens", "0 coins"]);
}

test("in the Lab's sandwich attack scenario only the unsealed swap loses money, also on a second run", {
  tag: "@long",
}, async ({ network }) => {
  const ada = await network.tab(await network.room({ seats: 4, params: { sealedMax: 8 } }), "?new");
  await ada.page.getByRole("button", { name: /practice/i }).click();
  await expect
    .poll(() => ada.page.evaluate(() => window.roundtable?.faults.practiceSeats().length), { timeout: JOIN_MS })
    .toBe(3);
  await openView(ada.page, "Lab");
  for (let time = 0; time < 2; time++) {
    await ada.page.getByRole("button", { name: `Run: ${sandwich.title}` }).click();
    await expectStory(ada.page);
    await ada.page.getByRole("button", { name: "All scenarios" }).click();
  }
});

test("the sandwich scenario also passes in the sandbox", { tag: "@long" }, async ({ page }) => {
  await page.goto("/sandbox?v=lab&preset=fast&run=sandwich");
  await expectStory(page);
});

test("if a sealed swap is skipped for a low fee, the proposer cannot execute a decrypted copy; the sandbox loads the EVM lazily", {
  tag: "@long",
}, async ({ page, context }) => {
  const scripts: Promise<string>[] = [];
  context.on("response", (response) => {
    if (new URL(response.url()).pathname.endsWith(".js")) scripts.push(response.text().catch(() => ""));
  });
  const hasEngine = async () => (await Promise.all(scripts)).some((text) => text.includes(ENGINE.base64.slice(0, 200)));
  const { title } = ethereumSandwich;
  await page.goto("/sandbox?v=lab&preset=fast");
  await expect(page.getByRole("button", { name: `Run: ${sandwich.title}` })).toBeEnabled();
  await expect(page.getByRole("button", { name: `Run: ${title}` })).toBeDisabled();
  expect(await hasEngine()).toBe(false);

  await page.getByRole("link", { name: `On a new table: ${title}` }).click();
  const play = page.getByRole("region", { name: title });
  await expect(play).toHaveAttribute("data-state", /passed|failed|aborted/, { timeout: PLAY_MS });
  await expect(play).toHaveAttribute("data-state", "passed");
  expect(await hasEngine()).toBe(true);
  const rows = (name: string) => play.getByRole("region", { name }).getByRole("listitem");
  await expect(rows("Your swap, unsealed")).toHaveText([/proposer paid/, /You paid 10 ether/, /proposer paid/]);
  await expect(rows("Sealed, skipped and replayed")).toHaveText([
    /burned 90,000,000 gas/,
    /Your sealed swap was skipped: fee too low/,
    /proposer paid .* ether for/,
    /A copy of your swap was skipped: opened before/,
    /proposer paid .* tokens for/,
  ]);
  await expect(rows("Sealed, with a higher fee cap")).toHaveText([/burned/, /You paid 10 ether/]);
});

/** Windows side by side: each first screen is whole, and everything else is a press away. */
import { expect, type Page } from "@playwright/test";
import {
  type Actor,
  choose,
  expectBlocks,
  expectRole,
  expectSameTip,
  JOIN_MS,
  openView,
  test,
} from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { layoutProblems, QUARTERS, WINDOWS } from "@/e2e/helpers/layout";
import { button, EDGE_CASES, nameOf, notices, openTabs, playEdgeCase, press } from "@/e2e/helpers/visitor";
import { WEAKENED_BLOCK_MS } from "@/e2e/helpers/waits";

const [TILE] = WINDOWS;

/** The round waits for a transaction, so that the page stands still while it is measured. */
const STILL = { roundMs: 120_000, clearingMs: 0, idleMs: 90_000 };

for (const seats of [4, 7])
  test(`with ${seats} seats, no part of the first screen is covered or cut off in any window`, async ({ network }) => {
    const ada = await network.tab(await network.room({ seats, params: STILL }), "?new");
    const { page } = ada;
    await press(page, /^Fill with/);
    await expectRole(ada, "validating");
    const field = page.getByRole("textbox", { name: "A transaction" });
    await field.fill("pay Ben 5");
    await field.press("Enter");
    await expect(page.getByRole("main")).toContainText("Final in #1", { timeout: JOIN_MS });
    await field.fill("a draft");
    const parts = [button(page, "Pause"), button(page, /^Block 1,/), page.getByText(`mod ${seats} =`), field];
    for (const size of [...QUARTERS, ...WINDOWS]) {
      await page.setViewportSize(size);
      for (const colorScheme of ["dark", "light"] as const) {
        await page.emulateMedia({ colorScheme });
        await expect.poll(() => layoutProblems(page), `${size.width} × ${size.height}, ${colorScheme}`).toEqual([]);
      }
      for (const part of [...parts, ...(await page.locator("button[data-seat]").all())])
        await expect(part).toBeInViewport({ ratio: 0.99 });
      await expect(page.getByRole("banner")).toContainText(await nameOf(ada));
      await expect(field).toHaveValue("a draft");
    }
  });

test("a tile shows its pause and its catching up, plays an edge case, and opens the other views", async ({
  network,
}) => {
  const [{ page }, ben] = (await network.open(4)) as [Actor, Actor];
  await page.setViewportSize(WINDOWS[1]);
  await press(page, "Pause");
  const paused = page.getByText(/Lacks blocks #\d+ to #\d+/);
  await expectBlocks(ben, 4);
  await expect(paused).toBeInViewport();
  await expectAccessible(page, "a paused tile");
  const height = Number(/#(\d+)/.exec((await paused.textContent()) ?? "")?.[1]);
  await press(page, "Resume");
  await expect(page.getByText(`Caught up: fetched and verified blocks ${height} to`)).toBeInViewport();
  await press(page, "Edge cases");
  await expect(page.getByRole("region", { name: "Rounds", exact: true })).toBeVisible();
  await page.getByRole("switch", { name: "Sample payments" }).click();
  await playEdgeCase(page, EDGE_CASES[0]);
  await choose(page, "Validators");
  await expect(page.getByRole("main", { name: "Validators" })).toBeVisible();
  await openView(page, "Live");
  await expect(page.getByText("Voted final")).toBeInViewport();
});

test("Reopen restores the quorum of four tiled windows, and then the last seat", async ({ network }) => {
  const actors = await openTabs(network, 4, undefined, TILE);
  const [ada, ben, cai, dee] = actors as [Actor, Actor, Actor, Actor];
  async function reopen(name: string | RegExp, address: string, seat: number): Promise<Actor> {
    const [page] = await Promise.all([network.context.waitForEvent("page"), press(ada.page, name)]);
    const actor = network.adopt(page);
    await page.setViewportSize(TILE);
    await page.waitForFunction(() => window.roundtable !== undefined, undefined, { timeout: JOIN_MS });
    await expectRole(actor, "validating");
    expect([page.url(), (await actor.status()).seat]).toEqual([address, seat]);
    return actor;
  }
  const addresses = [cai.page.url(), dee.page.url()] as const;
  await Promise.all([cai.page.close(), dee.page.close()]);
  await expect(notices(ada.page)).toContainText("No quorum", { timeout: JOIN_MS });
  await expect(button(notices(ada.page), "Reopen")).toBeInViewport({ timeout: JOIN_MS });
  expect((await notices(ada.page).boundingBox())?.height).toBeLessThanOrEqual(36);
  const third = await reopen("Reopen", addresses[0], 2);
  await finalize(third.page, "after Reopen", [ada, ben, third]);
  await ada.page.mouse.move(TILE.width / 2, TILE.height / 2);
  await ada.page.mouse.wheel(0, TILE.height);
  await expectSameTip(ada, ben, third, await reopen(/^Reopen ./, addresses[1], 3));
});

/** Types a transaction, and waits until it is final in all those tabs. */
async function finalize(page: Page, text: string, actors: readonly Actor[]): Promise<void> {
  const count = async (actor: Actor) => (await actor.order((await actor.status()).tip.height)).length;
  const before = Math.max(...(await Promise.all(actors.map(count))));
  const field = page.getByRole("textbox", { name: "A transaction" });
  await field.fill(text);
  await field.press("Enter");
  for (const actor of actors)
    await expect.poll(() => count(actor), { message: text, timeout: WEAKENED_BLOCK_MS }).toBe(before + 1);
}

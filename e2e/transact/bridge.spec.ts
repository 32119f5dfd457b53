/** A visitor's table settles on the practice L1: the forms of the Bridge view, and its four stories. */

import { expect, type Page } from "@playwright/test";
import { type Actor, JOIN_MS, type Network, openView, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { PRACTICE_L1 } from "@/extras/bridge/format/view";
import { withdrawal } from "@/extras/bridge/user/actions";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";

const card = (page: Page, name: string | RegExp) => page.getByRole("region", { name, exact: true });
/** The last story waits for the deadline of a minute. */
const STORY_MS = 180_000;

async function startTable(page: Page, network: Network, start: string | RegExp): Promise<void> {
  network.adopt(page);
  await page.goto("/");
  const settles = page.getByRole("checkbox", { name: /^Settle on a Layer 1.*committee bridge for test networks/ });
  await page.getByRole("checkbox", { name: /^Ethereum chain/ }).check();
  await settles.check();
  await page.getByRole("button", { name: "Start a table" }).click();
  await page.getByRole("button", { name: start }).click({ timeout: JOIN_MS });
  await openView(page, "Ethereum");
  await page.getByRole("button", { name: "Deposit from the Layer 1" }).click();
  await expect(card(page, "Portal on the L1")).toContainText("No deposit waits", { timeout: JOIN_MS });
}

async function send(page: Page, verb: string, amount: string): Promise<void> {
  const form = page.getByRole("form", { name: verb });
  await form.getByLabel("Amount in ETH").fill(amount);
  await form.getByRole("button").click();
}

async function openOn(
  network: Network,
  seats: number,
  chainId: number,
  deadlineSeconds: number,
): Promise<[Actor, Actor]> {
  const evm = { ...defaultEvm(), faucet: false, l1: { chainId, deadlineSeconds } };
  const actors = (await network.open(seats, { params: { evm, maxTxBytes: EVM_MAX_TX_BYTES } })) as [Actor, Actor];
  await openView(actors[0].page, "Bridge");
  return actors;
}

test(
  "a visitor runs the bridge demos (deposit, withdrawal, forced transaction, escape), and all four pass",
  { tag: "@long" },
  async ({ page, network }, info) => {
    test.setTimeout(2 * STORY_MS);
    await startTable(page, network, /practice validators/);
    const story = (title: string) => page.getByRole("button", { name: `Play: ${title}` });
    async function play(title: string): Promise<void> {
      await story(title).click();
      const panel = card(page, title);
      await expect(panel).not.toHaveAttribute("data-state", "running", { timeout: STORY_MS });
      await page.screenshot({ path: info.outputPath(`${title}.png`) });
      await expect(panel).toContainText("PASS");
      await expectAccessible(page, `the story "${title}"`);
      await panel.getByRole("button", { name: "All stories" }).click();
    }
    const portal = card(page, "Portal on the L1");
    await expect(story("Withdraw")).toContainText("deposit first");

    await play("Deposit");
    await expect(portal).toContainText(/2 ETH from you.*settled.*[34] of 4 have reported #1.*3 of 4 have signed/);
    await play("Withdraw");
    await expect(portal).toContainText("1.5 ETHLocked");
    await play("Censor and force");
    await expect(portal).toContainText("Forced call from you");
    await play("Kill and escape");
    // Bob's payment and the L2's fees remain.
    await expect(portal).toContainText(/0\.250?\d* ETHLocked.*frozen for good.*1 ETH from you.*refunded/);
    await expect(story("Deposit")).toContainText("The portal is frozen.");

    const isReported = async () =>
      Object(await (await window.roundtable?.ethereum())?.request({ method: "roundtable_getBridge" })).isFrozen;
    await expect.poll(() => page.evaluate(isReported), { timeout: JOIN_MS }).toBe(true);
    // After a reload, the validator takes transactions before the Ethereum node has loaded the freeze.
    await page.reload();
    await page.waitForFunction(() => window.roundtable?.view().table);
    const submit = (namespace: number) => window.roundtable?.submit("late", namespace).catch(({ code }) => code);
    expect(await page.evaluate(submit, defaultEvm().namespace)).toBe("chain-ended");
  },
);

test("a visitor deposits ether and claims a withdrawal after a reload, while a second tab also acts as a relayer", {
  tag: "@long",
}, async ({ page, network }) => {
  await startTable(page, network, "Start now with 1 seat");
  const other = network.adopt(await network.context.newPage()).page;
  await other.goto(page.url().replace("?", "?watch&"));
  await expect(card(other, /^Layer 2/)).toContainText("0 ETH", { timeout: JOIN_MS });
  await page.bringToFront();
  const [l1, l2] = [card(page, /^Layer 1/), card(page, /^Layer 2/)];

  await send(page, "Deposit", "3");
  await expect(l1.getByRole("alert")).toHaveText("You have only 0 ETH.");
  await l1.getByRole("button", { name: "Get funds" }).click();
  await expect(l1).toContainText("10 ETH");
  await send(page, "Deposit", "3");
  await expect(l2).toContainText("3 ETH");

  const [payee] = await other.evaluate(async () =>
    Object(await (await window.roundtable?.ethereum())?.request({ method: "eth_accounts" })),
  );
  await l1.getByLabel("Recipient").fill(payee);
  await send(page, "Force", "1");
  await expect(card(other, /^Layer 2/)).toContainText("1 ETH", { timeout: JOIN_MS });
  await expect(card(page, "Portal on the L1")).toContainText(/Forced call from yousettled1 ETH to 0x/);

  const refusal = await page.evaluate(
    async (data) => {
      const provider = await window.roundtable?.ethereum();
      const { portal } = Object(await provider?.request({ method: "roundtable_getBridge" }));
      const to = "0x4200000000000000000000000000000000000016";
      const params = [{ to, value: "0x1", data: data.replace("ab".repeat(20), portal.slice(2)) }];
      return provider?.request({ method: "eth_sendTransaction", params }).catch((error: Error) => error.message);
    },
    withdrawal({ to: `0x${"ab".repeat(20)}` }).data ?? "",
  );
  expect(refusal).toContain("never pays a withdrawal to itself");

  await send(page, "Withdraw", "0,5");
  await expect(l2.getByRole("listitem")).toContainText("0.5 ETH");
  await page.reload();
  await l2.getByRole("button", { name: "Claim on the L1" }).click({ timeout: JOIN_MS });
  await expect(l2.getByRole("listitem")).toHaveText("0.5 ETH to youpaid");
  await expect(card(other, "Portal on the L1")).toContainText("2.5 ETH");
  await expect(other.getByRole("main").getByRole("alert")).toHaveCount(0);

  const accounts = card(page, "Accounts in this browser");
  await expect(accounts.getByRole("listitem").filter({ hasText: "in another tab" })).toContainText("1 ETH");
  await accounts.getByRole("button", { name: `Use ${payee}` }).click();
  await expect(l2).toContainText(/^Layer 2 · this table1 ETH/);
  await accounts.getByRole("button", { name: "Create an account" }).click();
  await expect(l2).toContainText(/^Layer 2 · this table0 ETH/);
});

test("a visitor freezes a stalled table's portal, reloads, and escapes to the L1", { tag: "@long" }, async ({
  network,
}) => {
  const [{ page }, ben] = await openOn(network, 2, PRACTICE_L1.chainId, 10);
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click({ timeout: JOIN_MS });
  const portal = card(page, "Portal on the L1");
  await press("Get funds");
  await expect(card(page, /^Layer 1/)).toContainText("10 ETH");
  await send(page, "Deposit", "3");
  await expect(portal).toContainText("1 of 1 settled", { timeout: JOIN_MS });
  await ben.pause();
  await send(page, "Deposit", "1");
  await press("Freeze for good");
  await expect(portal).toContainText("frozen for good");
  await openView(page, "Ethereum");
  await expect(page.getByText("This chain has ended")).toBeVisible({ timeout: JOIN_MS });
  await expect(page.getByRole("button", { name: "Send", exact: true })).toBeDisabled();
  await page.reload();
  for (const name of ["Escape to the Layer 1", "Escape with 3 ETH", "Refund 1 ETH"]) await press(name);
  await expect(portal).toContainText(/L10 ETHLocked.*refunded/);
});

test("with an external L1 the page offers no demos, and reports a wrong chain ID", { tag: "@long" }, async ({
  network,
}) => {
  const [{ page }] = await openOn(network, 1, 31_337, 600);
  await expect(page.getByText("An operator relays")).toBeVisible({ timeout: JOIN_MS });
  await expect(page.getByText("serves chain 900, but the table settles on chain 31337")).toBeVisible();
  await expect(page.getByRole("list", { name: "Stories" })).toHaveCount(0);
});

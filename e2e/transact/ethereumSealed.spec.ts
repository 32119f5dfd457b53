/** The page's account sends sealed payments on a table of four tabs. */
import { expect, type Page } from "@playwright/test";
import { type Actor, JOIN_MS, openView, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { EVM, headOf, rpcOf } from "@/e2e/helpers/ethereumNodes";
import { SEALED_MAX_DEFAULT } from "@/lib/protocol/chain/params";

const PAYEE = `0x${"77".repeat(20)}`;
const card = (page: Page, name: string) => page.getByRole("region", { name, exact: true });

test(
  "a pending sealed payment keeps its nonce across a page reload, and is then executed by every tab",
  {
    tag: "@long",
  },
  async ({ network }, info) => {
    const params = { ...EVM, sealedMax: SEALED_MAX_DEFAULT, roundMs: 1_000, idleMs: 700 };
    const tabs = await network.open(4, { params });
    const [ada, , cai, dee] = tabs as [Actor, Actor, Actor, Actor];
    const { page } = ada;
    await page.bringToFront();
    await openView(page, "Ethereum");
    await card(page, "Your account").getByRole("button", { name: "Get funds" }).click();
    await expect(card(page, "Your account")).toContainText("Balance: 10 ETH", { timeout: JOIN_MS });
    const form = card(page, "Send a payment");
    const sent = card(page, "Your transactions").getByRole("listitem");
    async function pay(amount: string, isSealed: boolean): Promise<void> {
      await form.getByLabel("Recipient").fill(PAYEE);
      await form.getByLabel("Amount").fill(amount);
      await form.getByRole("checkbox", { name: /^Seal/ }).setChecked(isSealed);
      await form.getByRole("button", { name: "Send", exact: true }).click();
    }

    await Promise.all([cai.pause(), dee.pause()]);
    await pay("1", true);
    await expect(sent).toHaveText([/Send 1 ETH.*Sealed.*Pending/]);
    const [address] = Object(await rpcOf(ada)("eth_accounts"));
    expect(await rpcOf(ada)("eth_getTransactionCount", [address, "pending"])).toBe("0x0");
    await page.reload();
    await expect(sent).toHaveText([/Send 1 ETH.*Sealed.*Pending/], { timeout: JOIN_MS });
    await pay("2", false);
    await Promise.all([cai.resume(), dee.resume()]);
    await expect(sent).toHaveCount(2, { timeout: JOIN_MS });
    await pay("4", true);
    await expect(sent).toHaveText([/4 ETH.*Sealed.*Executed/, /2 ETH.*Executed/, /1 ETH.*Sealed.*Executed/], {
      timeout: JOIN_MS,
    });
    expect(Number(await rpcOf(ada)("eth_getBalance", [PAYEE, "latest"]))).toBe(7e18);
    const head = await headOf(rpcOf(ada));
    for (const tab of tabs) await expect.poll(() => headOf(rpcOf(tab))).toEqual(head);

    await sent.nth(1).getByRole("link", { name: /^0x/ }).click();
    await expect(card(page, "Explorer")).toContainText("Table transaction");
    await expect(card(page, "Explorer")).not.toContainText("in an envelope");
    await sent.first().getByRole("link", { name: /^0x/ }).click();
    await expect(card(page, "Explorer")).toContainText("it was ordered in an envelope");
    await expectAccessible(page, "the Ethereum view with sealed payments");
    await page.setViewportSize({ width: 1280, height: 1500 });
    await page.screenshot({ path: info.outputPath("sealed.png") });
  },
);

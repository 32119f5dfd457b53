/** What a visitor does on a table with an Ethereum chain, through the page alone. */

import { expect, type Page } from "@playwright/test";
import { JOIN_MS, openView, test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { press } from "@/e2e/helpers/visitor";
import type { WalletChain } from "@/extras/ethereum/page/selectors/walletChain";

const card = (page: Page, name: string) => page.getByRole("region", { name, exact: true });
const newest = (page: Page) => card(page, "Your transactions").getByRole("listitem").first();

/** Announces a wallet that checks a new network as MetaMask does: it asks the RPC URL for its chain ID. */
function installWallet(): void {
  async function request({ method, params: [chain] }: { method: string; params: [WalletChain] }) {
    const response = await fetch(chain.rpcUrls[0], {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "eth_chainId" }),
    });
    if (method !== "wallet_addEthereumChain" || (await response.json()).result !== chain.chainId)
      throw new Error("the RPC URL serves another chain");
    document.body.dataset.rpc = chain.rpcUrls[0];
    return null;
  }
  const detail = { info: { uuid: "test", name: "Test wallet" }, provider: { request } };
  window.dispatchEvent(new CustomEvent("eip6963:announceProvider", { detail }));
}

test("a visitor gets funds, pays another tab in ether and in a token, and adds the chain to a wallet", async ({
  page: ada,
  network,
  request,
}) => {
  network.adopt(ada);
  await ada.goto("/");
  await ada.getByRole("checkbox", { name: /^Ethereum chain/ }).check();
  await expect(ada.getByText("Wallets and Ethereum tools can use")).toBeVisible();
  await ada.getByRole("checkbox", { name: /^Open to programs/ }).check();
  await ada.getByRole("button", { name: "Start a table" }).click();
  await expect(ada.getByText("This table has an Ethereum chain")).toBeVisible({ timeout: JOIN_MS });
  await ada.getByRole("button", { name: "Start now with 1 seat" }).click();
  await openView(ada, "Ethereum");
  const account = card(ada, "Your account");
  await expect(account).toContainText("Balance: 0 ETH", { timeout: JOIN_MS });

  const opened = network.context.waitForEvent("page");
  await ada.getByRole("link", { name: "Open another tab" }).click();
  const ben = network.adopt(await opened).page;
  await ada.bringToFront();

  await press(account, "Get funds");
  await expect(account).toContainText("The faucet has paid 10 ETH.");
  await press(account, "Get funds");
  await expect(account.getByRole("alert")).toHaveText(/once a minute; try again in \d+ s/);

  const form = card(ada, "Send a payment");
  const send = form.getByRole("button", { name: "Send", exact: true });
  await form.getByLabel("Recipient").fill("0x70997970c51812dc3A010C7d01b50e0d17dc79C8");
  await form.getByLabel("Amount").fill("11");
  await send.click();
  await expect(form).toContainText("The checksum is wrong");
  await expect(form).toContainText("You have only 10 ETH.");
  await form.getByText("Your other tabs:").getByRole("button").click();
  await form.getByLabel("Amount").fill("1.5");
  await send.click();
  await expect(newest(ada)).toContainText(/Send 1.5 ETH.*Executed/);
  await expect(card(ben, "Your account")).toContainText("Balance: 1.5 ETH", { timeout: JOIN_MS });

  await account.getByRole("button", { name: "Deploy a sample token" }).click();
  await expect(account).toContainText("1,000,000 EXT");
  await form.getByLabel("Asset").selectOption({ index: 1 });
  await form.getByLabel("Amount").fill("250");
  await send.click();
  await expect(account).toContainText("999,750 EXT");
  await expect(card(ben, "Your account")).toContainText("250 EXT");
  for (const page of [ada, ben]) {
    await expect(
      page.getByRole("heading", { name: /^Ethereum block \d+ · certified up to block [1-9]/ }),
    ).toBeVisible();
    await expect(card(page, "State certificate")).toContainText(/signed.*The only seat signs alone/);
  }

  const tools = card(ada, "Wallets and tools");
  await expect(tools).toContainText("No wallet is installed");
  await ada.evaluate(installWallet);
  await tools.getByRole("button", { name: "Add to wallet" }).click();
  await expect(tools).toContainText("The wallet now has the network", { timeout: JOIN_MS });
  const rpc = (await ada.locator("body").getAttribute("data-rpc")) ?? "";
  const params = [await form.getByLabel("Recipient").inputValue(), "latest"];
  const balance = () => request.post(rpc, { data: { jsonrpc: "2.0", id: 1, method: "eth_getBalance", params } });
  await expect.poll(async () => Number((await (await balance()).json()).result), { timeout: JOIN_MS }).toBe(1.5e18);

  await expectAccessible(ada, "the Ethereum view");
  await ben.reload();
  await newest(ada).getByRole("link", { name: /^0x/ }).click();
  await expect(card(ada, "Explorer")).toContainText("Transfer");
  await expect(card(ben, "Your account")).toContainText("Balance: 1.5 ETH", { timeout: JOIN_MS });
});

test("a table without an Ethereum chain shows the Live view instead of the Ethereum view", async ({ network }) => {
  const { page } = await network.tab(await network.room({ seats: 1 }), "?v=ethereum");
  await expect(page.getByRole("main", { name: "Live" })).toBeVisible({ timeout: JOIN_MS });
  await expect(page.getByRole("button", { name: "Ethereum" })).toHaveCount(0);
});

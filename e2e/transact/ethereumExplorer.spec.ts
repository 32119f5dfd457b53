/** The explorer of a table's Ethereum chain, in one tab. */
import { expect } from "@playwright/test";
import { type Actor, JOIN_MS, openView, test } from "@/e2e/helpers/actors";
import { EVM, rpcOf } from "@/e2e/helpers/ethereumNodes";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import SAMPLE from "@/extras/ethereum/page/wallet/sampleToken.json" with { type: "json" };

type Hex = `0x${string}`;

const [ALICE, BOB] = ACCOUNTS;
const word = (value: bigint | Hex) => BigInt(value).toString(16).padStart(64, "0");
const transfer = (tokens: bigint): Hex => `0xa9059cbb${word(BOB.address)}${word(tokens * 10n ** 18n)}`;

async function senderOn(actor: Actor) {
  const rpc = rpcOf(actor);
  const fields = { chainId: Number(await rpc("eth_chainId")), gas: 900_000n, maxFeePerGas: 10n ** 10n };
  return {
    sign: (nonce: number, call: { to?: Hex; data?: Hex }) =>
      ALICE.signer.signTransaction({ ...fields, ...call, nonce }),
    execute: async (raw: Hex) =>
      (await rpc("eth_sendRawTransactionSync", [raw])) as Record<"transactionHash" | "contractAddress", Hex>,
  };
}

test("a visitor follows a token transfer through the explorer to the table's certificate", async ({ network }) => {
  const [ada] = (await network.open(1, { params: EVM })) as [Actor];
  const { page } = ada;
  const { sign, execute } = await senderOn(ada);
  const explorer = page.getByRole("region", { name: "Explorer" });
  const row = (name: string) => explorer.locator(`dt:text-is("${name}") + dd`).first();
  async function find(text: string, result: RegExp): Promise<void> {
    await page.keyboard.press("/");
    await page.getByPlaceholder("Search actions").fill(text);
    await expect(page.getByRole("option").first()).toHaveText(result);
    await page.keyboard.press("Enter");
  }

  await openView(page, "Ethereum");
  await expect(explorer.getByRole("link", { name: /#0.*genesis/ })).toBeVisible();
  const { contractAddress: to } = await execute(await sign(0, { data: `0x${SAMPLE.bytecode}${word(10n ** 20n)}` }));
  const { transactionHash: hash } = await execute(await sign(1, { to, data: transfer(5n) }));
  await explorer.getByRole("link", { name: /#2.*1 transaction/ }).click();
  await explorer.getByRole("link", { name: /^Table block/ }).click();
  const chain = page.getByRole("main", { name: "Chain" });
  await expect(chain.getByRole("heading", { name: /certificate/i }).first()).toBeVisible();
  await chain.getByRole("link", { name: /#2.*1 transaction/ }).click();
  await explorer.getByRole("link", { name: hash.slice(0, 6) }).click();
  await expect(page).toHaveURL(new RegExp(`/eth/tx/${hash}`));
  await expect(row("amount")).toHaveText("5 EXT");

  // The table's ID is still found with `0x`.
  const carrier = await explorer.getByRole("link", { name: /^Table transaction/ }).getAttribute("href");
  await find(`0x${/\/tx\/(\w+)/.exec(carrier ?? "")?.[1]}`, /^(?!Ethereum)/);
  await expect(chain.getByText("final, position 1 in the log")).toBeVisible();
  await page.goBack();
  await row("amount").getByRole("link").click();
  await expect(row("Total supply")).toHaveText("100");
  await find(` ${BOB.address.slice(2).toUpperCase()} `, /^Ethereum account/);
  await expect(explorer.getByRole("list", { name: "token transfers" })).toContainText("5 EXT");

  // The gap in the nonces keeps this transaction pending.
  const pending = String(await rpcOf(ada)("eth_sendRawTransaction", [await sign(3, { to, data: transfer(96n) })]));
  await find(pending, /^Ethereum transaction/);
  await expect(explorer.getByText("pending", { exact: true })).toBeVisible();
  await execute(await sign(2, { to: BOB.address }));
  await expect(explorer.getByText("execution reverted: balance too low")).toBeVisible();
  await ada.reload();
  await expect(explorer.getByText("failed", { exact: true })).toBeVisible({ timeout: JOIN_MS });
});

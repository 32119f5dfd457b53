import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync } from "node:fs";
import { after, test } from "node:test";
import { startDevnet } from "roundtable/devnet";
import { createWalletClient, http, publicActions } from "viem";
import { foundry } from "viem/chains";

const data = mkdtempSync(".devnet/suite-");
cpSync(".devnet/deployed", data, { recursive: true });
const net = await startDevnet({ evm: true, data });
after(() => net.stop());

test("the deployed shop has only this suite's payment", async () => {
  const address = readFileSync(".devnet/shop.txt", "utf8");
  const account = net.accounts[0].address;
  const wallet = createWalletClient({ account, chain: foundry, transport: http(net.url) }).extend(publicActions);
  assert.ok(await wallet.getCode({ address }));
  await wallet.waitForTransactionReceipt({ hash: await wallet.sendTransaction({ to: address, value: 100n }) });
  assert.equal(await wallet.getBalance({ address }), 100n);
});

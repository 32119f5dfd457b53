/** Four validators and a relayer behind a provider that limits, lags and drops. Only the user reaches anvil directly. */
import { fromNumber, type Hex } from "ox/Hex";
import { createWalletClient, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { walletActionsL2 } from "viem/op-stack";
import { expect, onTestFinished, test } from "vitest";
import { readStatus } from "@/extras/bridge/l1/read";
import { deposit, finalization, proof, withdrawal, withdrawalsIn } from "@/extras/bridge/user/actions";
import { addressOf, quantity, type Receipt, receiptOf, send, transact } from "@/extras/bridge/user/sender";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { getChain, getSettledChain } from "@/extras/sdk/ethereum/viem";
import { present } from "@/lib/base/assert";
import { programArgs } from "@/lib/cli/tools";
import { openProvider } from "@/tools/harness/provider";
import { ETHER, L1_CHAIN_ID, PATIENCE, type SettledTable, startSettledTable } from "@/tools/harness/settledTable";

const [RELAYER, , ALICE] = DEVELOPMENT_ACCOUNTS;
const RECIPIENT = addressOf(`0x${"09".repeat(32)}`);
const COUNT = 50;
const FAULTS = { seed: 1, lagging: 0.25, logBlocks: 5, quota: { requests: 200, restMs: 2_000 }, dropping: 0.3 };

function runRelayer({ workspace, l2Url }: SettledTable, l1Url: string) {
  const args = [
    ...programArgs("extras/bridge/commands/relay.ts"),
    "--l2-url",
    l2Url,
    "--l1-url",
    l1Url,
    "--poll-ms",
    "200",
  ];
  return workspace.start(process.execPath, args, { env: { RELAYER_KEY: RELAYER.privateKey }, stderr: "keep" });
}

test("50 deposits and 50 withdrawals complete exactly once, across restarts", {
  tags: "long",
  timeout: 300_000,
}, async () => {
  const table = await startSettledTable(4, onTestFinished);
  const { l1, l2, portal } = table;
  const provider = await openProvider(table.l1Url, FAULTS);
  onTestFinished(provider.close);
  table.endpoint.target = provider.url;
  const miner = setInterval(() => l1("evm_mine").catch(() => null), 300);
  onTestFinished(() => clearInterval(miner));

  // The SDK names no address that has no portal yet.
  const options = { url: table.gatewayUrl, table: table.roomCode, allowUnknownNetwork: true };
  await expect(getSettledChain(options)).rejects.toMatchObject({ code: "stale" });
  expect((await getChain(options)).contracts).not.toHaveProperty("portal");
  let relayer = runRelayer(table, provider.url);
  await expect.poll(async () => (await table.bridge()).l1OutputNumber, PATIENCE).toBeGreaterThan(0);
  const chain = await getSettledChain(options);
  expect(chain.contracts.portal[L1_CHAIN_ID]?.address.toLowerCase()).toBe(portal);

  for (let count = 0; count < COUNT; count++) {
    if (count === 20) await table.validators[1]?.end("SIGKILL").then(() => table.startValidator("v1"));
    await transact(l1, ALICE.privateKey, deposit(portal, { to: ALICE.address, value: ETHER }));
  }
  await expect
    .poll(() => quantity(l2, "eth_getBalance", ALICE.address, "latest"), PATIENCE)
    .toBe(BigInt(COUNT) * ETHER);

  for (const account of [privateKeyToAccount(ALICE.privateKey), ALICE.address]) {
    const wallet = createWalletClient({ account, chain, transport: http() }).extend(walletActionsL2());
    const lost = wallet.initiateWithdrawal({ gas: null, request: { to: portal, value: 1n, gas: 100_000n } });
    await expect(lost).rejects.toThrow("never pays a withdrawal to itself");
  }
  const hashes: Hex[] = [];
  for (let count = 0; count < COUNT; count++) {
    if (count === 20) relayer = await relayer.end("SIGKILL").then(() => runRelayer(table, provider.url));
    hashes.push(await send(l2, ALICE.privateKey, withdrawal({ to: RECIPIENT, value: ETHER / 2n })));
  }
  const receipts = () => Promise.all(hashes.map((hash) => receiptOf(l2, hash)));
  await expect.poll(receipts, { ...PATIENCE, interval: 500 }).not.toContain(null);
  const sent = (await receipts()).flatMap((receipt) => withdrawalsIn(present(receipt, "a receipt")));
  const settled = async () => (await readStatus(l1, portal))?.l2BlockNumber;
  await expect.poll(settled, PATIENCE).toBeGreaterThanOrEqual(sent.at(-1)?.l2BlockNumber ?? Number.NaN);
  clearInterval(miner);
  for (const each of sent) {
    await transact(l1, ALICE.privateKey, present(await proof({ l1, l2, portal }, each), "a proof"));
    await transact(l1, ALICE.privateKey, finalization(portal, each));
  }
  const balances = [RECIPIENT, portal].map((address) => quantity(l1, "eth_getBalance", address, "latest"));
  expect(await Promise.all(balances)).toEqual([25n * ETHER, 25n * ETHER]);
  expect(await table.bridge()).toMatchObject({ executed: COUNT, portalVersion: 2 });
  expect(Object.entries(provider.counts).filter(([, count]) => count === 0)).toEqual([]);

  const blocks = Array.from({ length: Number(await l1("eth_blockNumber")) }, (_, at) => fromNumber(at + 1));
  const all = (await Promise.all(blocks.map((block) => l1("eth_getBlockReceipts", [block])))).flat() as Receipt[];
  const reverted = all.filter(({ status }) => status !== "0x1");
  expect(reverted, JSON.stringify(reverted)).toEqual([]);
});

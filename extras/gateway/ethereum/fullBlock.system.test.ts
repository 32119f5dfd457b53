/** Four validators order the largest block of the default `maxBlockTxs`, and the gateway's worker executes it. */
import { numberToHex } from "viem";
import { expect, onTestFinished, test } from "vitest";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { ACCOUNTS, sign, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import { requestOf } from "@/extras/ethereum/rpc/testing/testServer";
import { startTestGateway } from "@/extras/gateway/testing/testGateway";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";

const COUNT = 10_000;
const [alice] = ACCOUNTS;
const evm = testGenesis().params;
const { maxLogSize, dedupWindow, awayMs } = unboundedParams(PRESETS.fast);
/** The payments take more than the default 1 MiB, and a round that timed out would halve the block. */
const PARAMS = { maxLogSize, dedupWindow, awayMs, evm, maxBlockBytes: 2 ** 21, roundMs: 120_000 };
const recipientOf = (nonce: number) => numberToHex(0x1000 + nonce, { size: 20 });

test("all 10,000 payments of one consensus block execute, split over eight Ethereum blocks", {
  tags: "long",
  timeout: 300_000,
}, async () => {
  const gateway = await startTestGateway({}, PARAMS);
  onTestFinished(() => gateway.close());
  const { network } = gateway;
  const call = async <T>(method: string, ...params: unknown[]) =>
    (await gateway.emit<{ result: T }>("/rpc", requestOf(method, params))).result;

  // The table stands still until every mempool has all payments.
  const pairs = network.hosts.flatMap((a) => network.hosts.slice(a.seat + 1).map((b) => [a.seat, b.seat] as const));
  for (const pair of pairs) network.cut(...pair);
  const chainId = chainIdOf(network.table.networkId, {});
  const submissions = [];
  for (let nonce = 0; nonce < COUNT; nonce++) {
    const payload = await sign(alice, { chainId, nonce, to: recipientOf(nonce), value: 1n });
    submissions.push({ namespace: evm.namespace, salt: new Uint8Array(12), payload });
  }
  for (const { runner } of network.hosts) {
    // A proposer's own limit reaches this size only after many full blocks.
    runner.node.blocks.txsMax = COUNT;
    expect((await runner.submitAll(submissions)).every(({ ok }) => ok)).toBe(true);
  }
  for (const pair of pairs) network.link(...pair);

  await expect.poll(() => call("eth_blockNumber"), { timeout: 100_000, interval: 500 }).toBe("0x8");
  const blockAt = (_: unknown, at: number) =>
    call<{ tableHeight: string; transactions: string[] }>("eth_getBlockByNumber", numberToHex(at + 1));
  const blocks = await Promise.all(Array.from({ length: 8 }, blockAt));
  expect(new Set(blocks.map(({ tableHeight }) => tableHeight)).size).toBe(1);
  // 30,000,000 gas hold 1,428 payments.
  expect(blocks.map(({ transactions }) => transactions.length)).toEqual([...Array(7).fill(1_428), 4]);
  expect(await call("eth_getTransactionCount", alice.address)).toBe(numberToHex(COUNT));
  expect(await call("eth_getBalance", recipientOf(COUNT - 1))).toBe("0x1");
  expect(gateway.warnings).toEqual([]);
});

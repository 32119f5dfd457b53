import { expect, test, vi } from "vitest";
import { ACCOUNTS, secondRules, sign } from "@/extras/ethereum/chain/testing/testChain";
import { createTestServer } from "./testing/testServer";

const [alice, bob] = ACCOUNTS;

/** Block 1 has two payments with tips of 3 and 7 wei, and block 2 is empty. */
async function serverWithTips() {
  const server = await createTestServer(secondRules({ idleSeconds: 1 }));
  const payment = { chainId: server.chain.chainId, to: bob.address };
  const tips = [3n, 7n].map((maxPriorityFeePerGas, nonce) => sign(alice, { ...payment, nonce, maxPriorityFeePerGas }));
  server.order(await Promise.all(tips));
  server.order([]);
  return server;
}

test("eth_feeHistory reads a block once for each list of percentiles, and never reads an empty block", async () => {
  const { chain, call } = await serverWithTips();
  const block = vi.spyOn(chain, "block");
  const first = await call("eth_feeHistory", "0x2", "latest", [25, 75]);
  expect(first).toMatchObject({ oldestBlock: "0x1", gasUsedRatio: [42_000 / 30_000_000, 0] });
  expect(first.reward.join(" ")).toBe("0x3,0x7 0x0,0x0");
  expect(await call("eth_feeHistory", "0x2", "latest", [25, 75])).toEqual(first);
  expect(block.mock.calls).toEqual([[1]]);
  expect((await call("eth_feeHistory", "0x2", "latest", [75])).reward).toEqual([["0x7"], ["0x0"]]);
});

test("eth_feeHistory ends at the oldest kept block, also if it has returned older blocks before", async () => {
  const { chain, call, order } = await serverWithTips();
  expect((await call("eth_feeHistory", "0x10", "latest", [50])).oldestBlock).toBe("0x0");
  chain.retain({ stateBlocks: 0, stateSeconds: 0, tableFirst: 5 });
  for (let i = 0; i < 8; i++) order([]);
  expect((await call("eth_feeHistory", "0x10", "latest", [50])).oldestBlock).toBe("0x5");
});

import type { Hex } from "ox/Hex";
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { fromHex } from "@/lib/base/bytes";
import { defaultEvm, type EvmParams } from "@/lib/protocol/chain/evmParams";
import { faucetRequest } from "./faucet";
import { AMENDED } from "./records";
import { SECOND_RULES_CONTRACTS } from "./rules";
import { ACCOUNTS, createTestChain, GENESIS_TIME_MS, secondRules, sign, tableBlock } from "./testing/testChain";
import type { EvmChain } from "./types";

const [alice, bob] = ACCOUNTS;
const pay = (nonce: number, gas = 21_000n) => sign(alice, { nonce, to: bob.address, gas });
const MULTICALL = present(SECOND_RULES_CONTRACTS[0], "Multicall3");

function amend(chain: EvmChain, change: Partial<EvmParams>, block = tableBlock(chain.tableHeight() + 1, [])) {
  return chain.append([{ ...block, amended: { ...chain.params(), ...change } }]);
}

const codeAt = (chain: EvmChain, number: number, address: Hex) =>
  chain.engine.code(present(chain.stateAt(number) ?? undefined, "a state"), address);

test("E20: an amended gas limit and faucet setting apply from the next consensus block, even after a restart", async () => {
  const { chain, reopen } = await createTestChain({ gasLimit: 1_000_000, faucet: false });
  const payloads = [await pay(0), await pay(1, 2_000_000n), faucetRequest(bob.address)];
  const { skipped } = amend(chain, { gasLimit: 5_000_000, faucet: true }, tableBlock(1, payloads));
  expect(skipped).toMatchObject([{ reason: "gas-limit" }]);
  expect(chain.block(1)).toMatchObject({ gasLimit: 1_000_000, withdrawals: [] });

  const restarted = reopen();
  expect(restarted.nextContext(0).gasLimit).toBe(5_000_000);
  restarted.append([tableBlock(2, payloads.slice(1))]);
  expect(restarted.block(2)).toMatchObject({ gasLimit: 5_000_000, transactions: [{}], withdrawals: [{}] });
});

test("E20: the upgrade to rules version 2 adds a block with Multicall3, and keeps the chain ID, history and queued transactions", async () => {
  const { chain, order, reopen } = await createTestChain({ blockSeconds: 1 });
  order([await pay(0)]);
  const before = chain.head();
  // In the head's second, so the payment and the grant have to wait.
  amend(chain, secondRules(), tableBlock(2, [await pay(1), faucetRequest(bob.address)], GENESIS_TIME_MS + 1_500));
  expect(chain.block(2)).toMatchObject({
    ...{ parentHash: before.hash, chainId: before.chainId, timestamp: before.timestamp + 1 },
    ...{ transactions: [], withdrawals: [] },
  });
  expect([1, 2].map((number) => codeAt(chain, number, MULTICALL.address))).toEqual(["0x", MULTICALL.code]);

  const restarted = reopen();
  restarted.append([tableBlock(3, []), tableBlock(4, [], GENESIS_TIME_MS + 20_000)]);
  expect(restarted.block(3)).toMatchObject({ transactions: [{ raw: await pay(1) }], withdrawals: [{}] });
  expect(restarted.block(4), "an empty block of E12").toMatchObject({ transactions: [] });
  expect(restarted.head().hash).toBe("0xf932185541ac741fee133db3d4961e702a56160d392f5ce1036abfba12b8dcff");
});

test("E20: after the gas limit changes, the base fee is computed from the parent block's gas target, as in EIP-1559", async () => {
  const { chain, order } = await createTestChain({ gasLimit: 1_000_000 });
  amend(chain, { gasLimit: 100_000_000 }, tableBlock(1, [await pay(0)]));
  order([await pay(1)]);
  order([await pay(2)]);
  const fee = (number: number) => present(chain.block(number), "a block").baseFeePerGas;
  const after = (before: bigint, target: bigint) => before - (before * (target - 21_000n)) / target / 8n;
  expect([fee(2), fee(3)]).toEqual([after(fee(1), 500_000n), after(fee(2), 50_000_000n)]);
});

test("E20: under rules version 2, an amendment that lowers workPerSecond cuts the execution budget and adds no block", async () => {
  const { chain, order } = await createTestChain(secondRules());
  amend(chain, secondRules({ workPerSecond: 10_000_000, idleSeconds: 0 }));
  order([], GENESIS_TIME_MS + 60_000);
  expect(chain.tip()).toMatchObject({ head: { number: 0 }, pacing: { allowance: 40_000_000 } });
});

test("amended chain parameters that were written in storage format 2 still decode", () => {
  expect(AMENDED.decode(fromHex("0065766d00039387000001000000000100000000017d78400000000a010000000000"))).toEqual({
    ...defaultEvm(),
    gasLimit: 60_000_000,
  });
});

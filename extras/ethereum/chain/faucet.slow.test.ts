import { fromNumber } from "ox/Hex";
import { parseEther, parseGwei } from "viem";
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { faucetRequest, GRANTS_MAX } from "./faucet";
import { ACCOUNTS, createTestChain, GENESIS_TIME_MS, sign, tableBlock } from "./testing/testChain";
import type { Derived, EvmChain } from "./types";

const [alice, bob] = ACCOUNTS;
const addressOf = (number: number) => fromNumber(0x1000 + number, { size: 20 });
const ask = (number: number) => faucetRequest(addressOf(number));
const paid = ({ blocks }: Derived) => blocks.flatMap(({ withdrawals }) => withdrawals);
const balanceOf = (chain: EvmChain, number: number) =>
  chain.engine.account(present(chain.stateAt(chain.head().number), "the newest state"), addressOf(number)).balance;

test("E9: the faucet pays an address 10 ether at most once a minute, even across a restart", async () => {
  const { chain, order, reopen } = await createTestChain();
  const first = order([ask(1), ask(1)], GENESIS_TIME_MS + 1_000);
  expect(first.blocks).toMatchObject([{ transactions: [], withdrawals: [{ index: 0, address: addressOf(1) }] }]);
  expect(first.faucetRefusals).toEqual([{ address: addressOf(1), limit: "address", waitMs: 60_000 }]);
  expect(balanceOf(chain, 1)).toBe(parseEther("10"));

  const reopened = reopen();
  expect(reopened.block(1)).toEqual(first.blocks[0]);
  const early = reopened.append([tableBlock(2, [ask(1)], GENESIS_TIME_MS + 60_999)]);
  expect(early).toMatchObject({ blocks: [], faucetRefusals: [{ waitMs: 1 }] });
  expect(paid(reopened.append([tableBlock(3, [ask(1)], GENESIS_TIME_MS + 61_000)]))).toMatchObject([{ index: 1 }]);
  expect(balanceOf(reopened, 1)).toBe(parseEther("20"));
});

test("E9: the faucet makes at most 256 payments a minute", async () => {
  const { order } = await createTestChain();
  const flood = order(Array.from({ length: GRANTS_MAX + 2 }, (_, number) => ask(number)));
  expect(paid(flood)).toHaveLength(GRANTS_MAX);
  expect(flood.faucetRefusals.map(({ limit }) => limit)).toEqual(["chain", "chain"]);
  expect(order([ask(999)]).faucetRefusals).toMatchObject([{ limit: "chain", waitMs: 59_000 }]);
  expect(paid(order([ask(999)], GENESIS_TIME_MS + 61_000))).toMatchObject([{ index: GRANTS_MAX }]);
});

test("E9: with at most one block a second, a faucet payment waits for a block in a later second, even across a restart", async () => {
  const { order, reopen } = await createTestChain({ blockSeconds: 1 });
  expect(order([ask(1)], GENESIS_TIME_MS + 10).blocks).toEqual([]);
  expect(paid(reopen().append([tableBlock(2, [])]))).toMatchObject([{ address: addressOf(1) }]);
});

test("E9: when a consensus block is split into several Ethereum blocks, only the first contains the faucet payments", async () => {
  const { order } = await createTestChain({ gasLimit: 21_000 });
  const payments = await Promise.all([0, 1].map((nonce) => sign(alice, { nonce, to: bob.address })));
  expect(order([...payments, ask(1)]).blocks.map(({ withdrawals }) => withdrawals.length)).toEqual([1, 0]);
});

test("E9: a faucet request is ignored if it has the wrong length, or if the chain has no faucet", async () => {
  const nothing = { blocks: [], skipped: [], faucetRefusals: [], controls: [], reverts: new Map() };
  expect((await createTestChain()).order([ask(1).slice(0, -1), Uint8Array.of(...ask(1), 0)])).toEqual(nothing);
  expect((await createTestChain({ faucet: false })).order([ask(1)])).toEqual(nothing);
});

test("E8: after a burst drives the base fee to its maximum, blocks of faucet payments lower it until users can pay again", async () => {
  const accounts = [{ address: alice.address, balance: String(2n ** 127n) }];
  const { chain, order } = await createTestChain({ gasLimit: 1_000_000, accounts });
  // INVALID uses all gas at once.
  const { chainId } = chain;
  const burner = { chainId, data: "0xfe", gas: 1_000_000n, maxFeePerGas: 2n ** 64n } as const;
  order(await Promise.all(Array.from({ length: 210 }, (_, nonce) => sign(alice, { nonce, ...burner }))));
  expect(chain.nextBaseFee()).toBe(2n ** 64n - 1n);

  order([faucetRequest(bob.address)]);
  const payment = await sign(bob, { chainId, nonce: 0, to: alice.address, maxFeePerGas: parseGwei("1") });
  expect(order([payment]).skipped).toMatchObject([{ reason: "fee-too-low" }]);
  for (let number = 1; number < 178; number++) order([ask(number)]);
  expect(order([payment]).blocks).toHaveLength(1);
});

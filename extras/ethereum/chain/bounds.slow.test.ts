/** What a table block can make a node do, if a faulty proposer or a rich sender fills it. */
import { concat, fromNumber, type Hex } from "ox/Hex";
import { expect, test } from "vitest";
import type { Engine } from "@/extras/ethereum/engine/types";
import { openChain } from "./chain";
import { chainIdOf } from "./chainId";
import { createMemoryStorage } from "./memoryStorage";
import { ACCOUNTS, createTestChain, sign, tableBlock, testGenesis } from "./testing/testChain";

const [alice, bob] = ACCOUNTS;
const chainId = chainIdOf(testGenesis().networkId, {});
const GAS_MAX = 2n ** 24n;
const signAll = (count: number, fields: { to?: Hex; data?: Hex; gas: bigint }) =>
  Promise.all(
    Array.from({ length: count }, (_, nonce) => sign(alice, { chainId, nonce, maxFeePerGas: 10n ** 12n, ...fields })),
  );

test("transactions that each reserve a whole block's gas do not make the engine reprocess the whole queue for every block", async () => {
  const { engine } = (await createTestChain()).chain;
  let passed = 0;
  const execute: Engine["execute"] = (state, block, transactions, withdrawals) => {
    passed += transactions.length;
    return engine.execute(state, block, transactions, withdrawals);
  };
  const chain = openChain({ ...engine, execute }, createMemoryStorage(), testGenesis({ gasLimit: 1_000_000 }));
  const invalid = Array(5_000).fill(await sign(bob, { nonce: 9, to: bob.address }));
  const greedy = await signAll(50, { to: bob.address, gas: 1_000_000n });
  const last = await sign(bob, { nonce: 0, to: bob.address });
  const { blocks, skipped } = chain.append([tableBlock(1, [...greedy, ...invalid, last])]);
  expect(blocks.map(({ transactions }) => transactions.length)).toEqual([...Array(49).fill(1), 2]);
  expect(skipped).toHaveLength(5_000);
  expect(passed).toBeLessThan(20_000);
});

test("E4: transactions beyond a consensus block's gas budget execute with the next consensus block, even after a restart", async () => {
  const { order, reopen } = await createTestChain();
  // INVALID uses all gas at once.
  const burners = await signAll(20, { data: "0xfe", gas: GAS_MAX });
  expect(order(burners).blocks).toHaveLength(15);
  const { blocks } = reopen().append([tableBlock(2, [])]);
  expect(blocks.flatMap(({ transactions }) => transactions.map(({ raw }) => raw))).toEqual(burners.slice(15));
});

const word = (value: bigint): Hex => fromNumber(value, { size: 32 });
const ONES = 2n ** 256n - 1n;

test.each<[string, Hex, boolean]>([
  ["memory at 2³² − 1", "0x5f63ffffffff52", false],
  ["memory at 2²⁵⁶ − 1", "0x5f5f1952", false],
  ["a copy of 2³² + 1 bytes", "0x6401000000015f5f37", false],
  ["an empty log at 2²⁵⁶ − 1", "0x5f5f19a0", true],
  ["return data at 2³²", "0x5f6401000000005f3e", false],
  ["a jump to 2³² + 7", "0x640100000007565b", false],
  ["endlessly recursive CREATE", "0x385f5f39385f5ff0", true],
  ["code that looks like a delegation", "0x61ef015f526002601ef3", false],
  ["the hash of block 2²⁵⁶ − 1", "0x5f1940", true],
])(
  "contract code with an edge case (%s) is included in a block without crashing the chain",
  async (_name, data, success) => {
    const { order } = await createTestChain();
    expect(order(await signAll(1, { data, gas: GAS_MAX })).blocks).toMatchObject([{ transactions: [{ success }] }]);
  },
);

test("precompile calls with huge length fields fail without crashing the chain", async () => {
  const { order } = await createTestChain();
  const calls = [2n ** 32n, ONES].flatMap((length) =>
    [5, 9, 10, 12, 14, 15].map((to) => ({
      to: fromNumber(to, { size: 20 }),
      data: concat(word(0n), word(length), word(0n)),
    })),
  );
  const signed = await Promise.all(calls.map((call, nonce) => sign(alice, { nonce, gas: 100_000n, ...call })));
  expect(order(signed).blocks[0]?.transactions.map(({ success }) => success)).toEqual(calls.map(() => false));
});

test("transactions with an extremely large fee, value or gas limit are skipped", async () => {
  const { order } = await createTestChain();
  const fee = 2n ** 128n - 1n;
  const extremes = [
    { maxFeePerGas: fee, maxPriorityFeePerGas: fee },
    // The product with the gas is 2¹²⁸, which is zero in 128 bits.
    { gasPrice: 2n ** 112n, gas: 2n ** 16n },
    { value: ONES },
    { gas: 2n ** 64n - 1n },
  ];
  const signed = await Promise.all(
    extremes.map((fields) => sign(alice, { chainId, nonce: 0, to: bob.address, ...fields })),
  );
  const { blocks, skipped } = order(signed);
  expect([blocks.length, skipped.length]).toEqual([0, extremes.length]);
});

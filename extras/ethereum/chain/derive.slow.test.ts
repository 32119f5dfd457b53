import fc from "fast-check";
import type { Hex } from "ox/Hex";
import * as Rlp from "ox/Rlp";
import { expect, test } from "vitest";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { encodeHeader, FIXED_HEADER } from "./header";
import { ACCOUNTS, createTestChain, GENESIS_TIME_MS, sign, tableBlock } from "./testing/testChain";
import type { Derived } from "./types";

const [alice, bob, carol] = ACCOUNTS;
const pay = (nonce: number, from = alice) => sign(from, { nonce, to: carol.address, value: 1n });
const payments = (count: number) => Promise.all(Array.from({ length: count }, (_, nonce) => pay(nonce)));
/** As creation code: JUMPDEST, PUSH0, JUMP. */
const ENDLESS_LOOP = "0x5b5f56";
const lengths = ({ blocks }: Derived) => blocks.map(({ transactions }) => transactions.length);
const reasons = ({ skipped }: Derived) => skipped.map(({ reason }) => reason);

test("E2: block 0 funds the genesis accounts, and has the network ID as its prevRandao", async () => {
  const { chain } = await createTestChain();
  expect(chain.block(0)).toMatchObject({
    timestamp: GENESIS_TIME_MS / 1000,
    baseFeePerGas: 10n ** 9n,
    prevRandao: `0x${chain.genesis.networkId}`,
    transactions: [],
  });
  const state = chain.stateAt(0);
  expect(state && chain.engine.account(state, bob.address).balance).toBe(10n ** 22n);
});

test("E7: an Ethereum block takes its timestamp, prevRandao and beacon root from its consensus block", async () => {
  const { chain, order } = await createTestChain();
  order([]);
  const legacy = await sign(alice, { nonce: 1, to: bob.address, gasPrice: 10n ** 10n });
  const typed = await pay(0);
  const source = tableBlock(2, [typed, legacy], GENESIS_TIME_MS + 7_999);
  chain.append([source]);
  const head = chain.head();
  expect(head).toMatchObject({
    number: 1,
    parentHash: chain.header(0)?.hash,
    timestamp: GENESIS_TIME_MS / 1000 + 7,
    prevRandao: `0x${source.seed}`,
    parentBeaconBlockRoot: `0x${source.blockId}`,
    tableHeight: 2,
    baseFeePerGas: 875_000_000n,
    gasUsed: 42_000,
  });
  const transactions = [`0x${toHex(typed)}` as const, Rlp.toHex(legacy)];
  const whole = Rlp.fromHex([Rlp.toHex(encodeHeader(head, FIXED_HEADER)), transactions, [], []], { as: "Bytes" });
  expect(head.size).toBe(whole.length);
});

test("E3, E5: undecodable payloads and invalid transactions produce no block and change no state", async () => {
  const { chain, order } = await createTestChain();
  const first = await pay(0);
  order([first]);
  const head = chain.head();
  const derived = order([
    new Uint8Array(0),
    first.slice(0, -1),
    first,
    await pay(2),
    await sign(alice, { nonce: 1, to: bob.address, chainId: 1 }),
    await sign(alice, { nonce: 1, to: bob.address, gasPrice: 1n }),
  ]);
  expect(reasons(derived)).toEqual(["nonce-too-low", "nonce-too-high", "wrong-chain", "fee-too-low"]);
  expect(derived.blocks).toEqual([]);
  expect(chain.head()).toBe(head);
});

test("E4, E5, E8: a consensus block above the gas limit is split into several Ethereum blocks, and the base fee rises", async () => {
  const { chain, order } = await createTestChain({ gasLimit: 84_000 });
  const derived = order(await payments(10));
  expect(lengths(derived)).toEqual([4, 4, 2]);
  expect(derived.blocks.map(({ baseFeePerGas }) => baseFeePerGas)).toEqual([
    875_000_000n,
    984_375_000n,
    1_107_421_875n,
  ]);
  expect(new Set(derived.blocks.map(({ timestamp }) => timestamp)).size).toBe(1);
  expect(chain.nextBaseFee()).toBe(1_107_421_875n);
});

test("E5: an endless loop fails at its gas limit, and a transaction beyond the block's limit is skipped", async () => {
  const { order } = await createTestChain({ gasLimit: 200_000 });
  const loop = (gas: bigint) => sign(bob, { nonce: 0, data: ENDLESS_LOOP, gas });
  const derived = order([await loop(200_001n), await loop(200_000n), await pay(0)]);
  expect(reasons(derived)).toEqual(["gas-limit"]);
  expect(derived.blocks.map(({ transactions }) => transactions)).toMatchObject([
    [{ success: false, gasUsed: 200_000 }],
    [{ success: true }],
  ]);
});

test.each([
  ["share a block with 63 × 128 KiB skipped between them", 63, [2]],
  ["get separate blocks with 64 × 128 KiB skipped between them", 64, [1, 1]],
])("E5: skipped transactions count towards a block's size limit, so two payments %s", async (_, count, expected) => {
  const { order } = await createTestChain();
  const data: Hex = `0x${"00".repeat(128 * 1024)}`;
  const large = await sign(bob, { nonce: 9, to: carol.address, data, gas: 2_000_000n });
  expect(lengths(order([await pay(0), ...Array<Bytes>(count).fill(large), await pay(1)]))).toEqual(expected);
});

test("E4: with at most one block a second, queued transactions wait for a consensus block in a later second, even across a restart", async () => {
  const { order, reopen } = await createTestChain({ blockSeconds: 1, gasLimit: 84_000 });
  const all = await payments(10);
  expect(lengths(order(all.slice(0, 1), GENESIS_TIME_MS + 1_100))).toEqual([1]);
  expect(lengths(order(all.slice(1), GENESIS_TIME_MS + 1_900))).toEqual([]);
  const times = [2_000, 2_999, 9_500, 10_000, 11_000];
  const { blocks } = reopen().append(times.map((ms, index) => tableBlock(3 + index, [], GENESIS_TIME_MS + ms)));
  expect(blocks.map(({ timestamp }) => timestamp - GENESIS_TIME_MS / 1000)).toEqual([2, 9, 10]);
  expect(blocks.map(({ tableHeight }) => tableHeight)).toEqual([3, 5, 6]);
  expect(blocks.flatMap(({ transactions }) => transactions.map(({ raw }) => raw))).toEqual(all.slice(1));
});

test.each([
  ["20,000 transactions", 0, 20_000],
  ["16 MiB", 128 * 1024, 127],
])(
  "E6: a full execution queue keeps the oldest %s, and skips newer transactions as `queue-full`",
  async (_bound, dataBytes, kept) => {
    const { chain, order } = await createTestChain({ blockSeconds: 1 });
    const filler = await sign(bob, { nonce: 9, to: carol.address, data: `0x${"00".repeat(dataBytes)}` });
    const last = await pay(0);
    const { skipped } = order([...Array<Bytes>(kept + 1).fill(filler), last], GENESIS_TIME_MS + 1);
    expect(skipped.map(({ reason }) => reason)).toEqual(["queue-full", "queue-full"]);
    expect(skipped[1]?.transaction.hash).toBe(chain.recover(last)?.hash);
  },
);

test("the same consensus blocks give the same Ethereum chain, regardless of batching and restarts", async () => {
  const signed = [
    ...(await payments(4)),
    await pay(0, bob),
    await sign(bob, { nonce: 1, data: ENDLESS_LOOP, gas: 80_000n }),
    await sign(carol, { nonce: 0, data: ENDLESS_LOOP, gas: 80_000n }),
    await sign(carol, { nonce: 0, to: bob.address, chainId: 1 }),
  ];
  const rubbish = fc.uint8Array({ maxLength: 120 }).map((bytes) => Uint8Array.from(bytes));
  const step = fc.record({
    // A subarray keeps the order of the nonces, so many of its transactions are valid.
    valid: fc.subarray(signed),
    others: fc.array(fc.oneof(rubbish, fc.constantFrom(...signed)), { maxLength: 4 }),
    afterMs: fc.integer({ min: 1, max: 1_200 }),
    next: fc.constantFrom("same append", "new append", "restart"),
  });
  let blocks = 0;
  const steps = fc.array(step, { minLength: 3, maxLength: 10 });
  const property = fc.asyncProperty(fc.constantFrom(0, 1), steps, async (blockSeconds, plan) => {
    let timeMs = GENESIS_TIME_MS;
    const sources = plan.map(({ valid, others, afterMs }, index) => {
      timeMs += afterMs;
      return tableBlock(index + 1, [...others, ...valid], timeMs);
    });
    const whole = await createTestChain({ blockSeconds, gasLimit: 84_000 });
    const expected = whole.chain.append(sources).blocks;
    const cut = await createTestChain({ blockSeconds, gasLimit: 84_000 });
    let { chain } = cut;
    for (const [index, { next }] of plan.entries()) {
      if (next !== "same append") chain.append(sources.slice(chain.tableHeight(), index + 1));
      if (next === "restart") chain = cut.reopen();
    }
    chain.append(sources.slice(chain.tableHeight()));
    const reopened = cut.reopen();
    expect(reopened.head().hash).toBe(whole.chain.head().hash);
    expect(expected.map(({ hash }) => reopened.block(hash))).toEqual(expected);
    blocks += expected.length;
  });
  await fc.assert(property, { numRuns: 40 });
  expect(blocks).toBeGreaterThan(40);
});

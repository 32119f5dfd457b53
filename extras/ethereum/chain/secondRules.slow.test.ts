/** The second rules, on the real engine. */
import { keccak256, parseGwei, recoverTransactionAddress, serializeTransaction } from "viem";
import { describe, expect, test } from "vitest";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import type { EvmParams, EvmRules } from "@/lib/protocol/chain/evmParams";
import { openChain } from "./chain";
import { type Control, controlPayload, TIMESTAMP_MAX } from "./controls";
import { faucetRequest } from "./faucet";
import { createMemoryStorage } from "./memoryStorage";
import { createSealedTable } from "./testing/sealedTable";
import {
  ACCOUNTS,
  createTestChain,
  GENESIS_TIME_MS,
  secondRules,
  sign,
  tableBlock,
  testGenesis,
} from "./testing/testChain";
import type { Derived, EvmChain } from "./types";

const [alice, bob, carol] = ACCOUNTS;
const chainId = 1_234;
const SECOND = GENESIS_TIME_MS / 1000;
const paramsOf = (rules: Partial<EvmRules> = {}) => secondRules({ chainId, ...rules });
const open = (rules: Partial<EvmRules> = {}, more: Partial<EvmParams> = {}) =>
  createTestChain({ ...paramsOf(rules), ...more });
const pay = (from: typeof alice, nonce: number, more = {}) =>
  sign(from, { chainId, nonce, to: carol.address, ...more });
/** The opcode INVALID uses up all gas in no time. */
const burn = (from: typeof alice, nonce: number) =>
  sign(from, { chainId, nonce, gas: 15_000_000n, data: "0xfe", maxFeePerGas: parseGwei("10000") });
const burns = (from: typeof alice, count: number) =>
  Promise.all(Array.from({ length: count }, (_, nonce) => burn(from, nonce)));
const has = (chain: EvmChain, raw: Bytes): boolean => chain.locate(keccak256(raw)) !== null;
const gasOf = ({ blocks }: Derived): number => blocks.reduce((sum, { gasUsed }) => sum + gasUsed, 0);

test("E1, E2: a chain uses its configured chain ID or else derives one below 2³¹, and block 0 has the expected hash", async () => {
  const { chain } = await open();
  expect(chain.chainId).toBe(chainId);
  expect(chain.head().hash).toBe("0x4a42c05c5240ee2a7de08ec9bbdc8e1ae594f710b6423e0ef22727fd5266c0ab");
  const derived = (await open({ chainId: 0 })).chain.chainId;
  expect([derived >= 2 ** 30, derived < 2 ** 31]).toEqual([true, true]);
});

test.each([
  ["executes if the `keyless` parameter is on", true],
  ["is skipped if the `keyless` parameter is off", false],
])("E5: a transaction without a chain ID %s", async (_, keyless) => {
  const { chain, order } = await open({ keyless });
  const word = `0x${"33".repeat(32)}` as const;
  const fields = { type: "legacy", gasPrice: 10n ** 11n, gas: 100_000n, data: "0x60015ff3" } as const;
  const serializedTransaction = serializeTransaction(fields, { r: word, s: word, v: 27n });
  const to = await recoverTransactionAddress({ serializedTransaction });
  const raw = fromHex(serializedTransaction.slice(2));
  order([await pay(alice, 0, { to, value: 10n ** 17n }), raw]);
  expect(has(chain, raw)).toBe(keyless);
});

describe("E11: a chain with an execution budget per second", () => {
  test("limits the gas that a flood of transactions uses, and executes a later payment within eight seconds", async () => {
    const { chain, order } = await open();
    const [flood, payment] = [await burns(alice, 100), await pay(bob, 0)];
    let gas = gasOf(order(flood, GENESIS_TIME_MS + 100)) + gasOf(order([payment], GENESIS_TIME_MS + 150));
    let waitedMs = 0;
    while (!has(chain, payment) && waitedMs < 20_000) {
      waitedMs += 250;
      gas += gasOf(order([], GENESIS_TIME_MS + 150 + waitedMs));
    }
    expect(waitedMs).toBeLessThanOrEqual(8_000);
    expect(gas).toBeGreaterThan(200_000_000);
    expect(gas).toBeLessThan(25_000_000 * (4 + waitedMs / 1000) + 31_000_000);
    expect(chain.settledHeight()).toBe(chain.tableHeight());
  });

  test("skips a payment behind a flood of undecodable transactions as `queue-full`, and executes it when it is resubmitted", async () => {
    const { chain, order } = await open({ workPerSecond: 10_000_000 });
    const payment = await pay(bob, 0);
    chain.recover(payment);
    const junk = Array.from({ length: 12_000 }, (_, at) => Uint8Array.of(2, at >> 8, at));
    expect(order([...junk, payment], GENESIS_TIME_MS + 100).skipped).toMatchObject([
      { transaction: { hash: keccak256(payment) }, reason: "queue-full" },
    ]);
    order([payment], GENESIS_TIME_MS + 4_200);
    expect(has(chain, payment)).toBe(true);
  });

  test("executes each transaction only once, even when a block fills up in the middle of a batch", async () => {
    const real = await loadEngine();
    let executed = 0;
    const execute: typeof real.execute = (...args) => {
      const execution = real.execute(...args);
      executed += execution.outcomes.length;
      return execution;
    };
    const chain = openChain(
      { ...real, execute },
      createMemoryStorage(),
      testGenesis({ ...paramsOf(), gasLimit: 1_000_000 }),
    );
    const payments = Array.from({ length: 20 }, (_, nonce) =>
      pay(bob, nonce, { gas: nonce === 1 ? 1_000_000n : 21_000n }),
    );
    chain.append([tableBlock(1, await Promise.all(payments))]);
    expect(executed).toBe(20);
  });

  test("gives the same blocks after a restart in the middle of a backlog", async () => {
    const [steady, restarted] = [await open(), await open()];
    const [flood, payment] = [await burns(alice, 40), await pay(bob, 0)];
    const sources = Array.from({ length: 40 }, (_, at) =>
      tableBlock(at + 1, [flood, [payment]][at] ?? [], GENESIS_TIME_MS + 300 * (at + 1)),
    );
    steady.chain.append(sources);
    for (let until = 1; until <= sources.length; until++) {
      const chain = restarted.reopen();
      chain.append(sources.slice(chain.tableHeight(), until));
    }
    expect(restarted.reopen().head()).toEqual(steady.chain.head());
    expect(has(steady.chain, payment)).toBe(true);
  });

  test("shows readers the previous head until a consensus block is completely executed", async () => {
    const { chain } = await open();
    const heads = Array.from(chain.appendInSteps([tableBlock(1, await burns(alice, 6))]), () => chain.head().number);
    expect(heads).toEqual([0, 0, 0]);
    expect(chain.head().number).toBe(3);
  });
});

describe("E12: block timing", () => {
  test.each([
    ["an empty block every 10 seconds with idleSeconds 10", 10, [10, 20]],
    ["no empty blocks with idleSeconds 0", 0, []],
  ])("an idle chain makes %s", async (_, idleSeconds, seconds) => {
    const { order } = await open({ idleSeconds });
    const blocks = Array.from({ length: 25 }, () => order([]).blocks).flat();
    expect(blocks.map(({ timestamp }) => timestamp - SECOND)).toEqual(seconds);
  });

  test("after a burst, the chain makes an empty block each second until the base fee is back to 1 gwei or less", async () => {
    const { chain, order } = await open({ idleSeconds: 0, workPerSecond: 100_000_000 });
    order(await burns(alice, 16));
    expect(chain.nextBaseFee()).toBeGreaterThan(parseGwei("2"));
    const blocks = Array.from({ length: 20 }, () => order([]).blocks.length);
    expect(chain.nextBaseFee()).toBeLessThanOrEqual(parseGwei("1"));
    expect(blocks.join("")).toMatch(/^1{6,7}0+$/);
  });

  test("at one block a second, a consensus timestamp in the future does not stall the chain, and block times later realign", async () => {
    const { chain, order } = await open({ idleSeconds: 1 }, { blockSeconds: 1 });
    const aheadMs = GENESIS_TIME_MS + 55_000;
    order([], aheadMs);
    const payment = await pay(bob, 0);
    for (let at = 1; at <= 5; at++) order(at === 1 ? [payment] : [], aheadMs + at);
    expect(has(chain, payment)).toBe(true);
    for (let at = 6; at <= 1_000; at++) order([], aheadMs + at);
    // The clock has stopped a minute ahead of the table.
    expect(chain.head().timestamp).toBe(SECOND + 55 + 60);
    for (let at = 1; at <= 130; at++) order([], aheadMs + 1_000 + 1_000 * at);
    expect(chain.head().timestamp).toBe(SECOND + 56 + 130);
  });
});

describe("E13: a decrypted sealed transaction", () => {
  /** Orders the plain payloads and then the envelope, and then the later payloads in one table block each. */
  async function play(before: readonly Bytes[], sealed: Bytes, later: readonly (readonly Bytes[])[], params = {}) {
    const table = await createSealedTable({ ...paramsOf(), ...params });
    const answer = table.add(tableBlock(1, [sealed]), [...before.map((raw) => table.plain(raw)), table.seal(sealed)]);
    for (const [at, payloads] of later.entries())
      table.add(tableBlock(at + 2, payloads), [
        ...payloads.map((raw) => table.plain(raw)),
        ...(at === 0 ? [0, 1].flatMap(answer) : []),
      ]);
    const first = await table.start();
    first.feed(2);
    const { chain, feed } = await table.start(first.storage);
    feed();
    return chain;
  }
  const pause = Array.from({ length: 12 }, () => []);

  test("executes at the position at which it was ordered", async () => {
    const payment = await pay(bob, 0);
    expect((await play([], payment, [[]])).locate(keccak256(payment))).toEqual({ number: 1, index: 0 });
  });

  test.each([
    ["a raised base fee", 6, { maxFeePerGas: parseGwei("1.1") }],
    ["an exhausted execution budget", 10, {}],
  ])(
    "cannot be replayed after it was skipped because of %s, but a newly signed transaction executes",
    async (_, count, fees) => {
      const [payment, again] = [await pay(bob, 0, fees), await pay(bob, 0, { ...fees, gas: 21_001n })];
      const chain = await play(await burns(alice, count), payment, [...pause, [payment, again]]);
      expect([has(chain, payment), has(chain, again)]).toEqual([false, true]);
    },
  );

  test("is dropped rather than deferred to a later block, where it could be front-run", async () => {
    const payment = await pay(bob, 0);
    const chain = await play(await burns(alice, 4), payment, [[payment], ...pause], { blockSeconds: 1 });
    expect([chain.head().number > 1, has(chain, payment)]).toEqual([true, false]);
  });
});

describe("E14: devnet commands", () => {
  const control = (type: Control["type"], amount: number) => controlPayload({ type, amount, tag: "ab".repeat(8) });

  test("mine blocks, increase the time and set the next block's timestamp", async () => {
    const { chain, order } = await open({ development: true });
    expect(order([control("increaseTime", 3_600), control("mine", 2)]).blocks).toMatchObject([
      { timestamp: SECOND + 3_601 },
      { timestamp: SECOND + 3_601 },
    ]);
    order([control("setNextTimestamp", SECOND + 9_000)]);
    for (let at = 0; at < 20; at++) order([]);
    expect(chain.nextContext(0).timestamp).toBe(SECOND + 9_000);
    expect(order([await pay(bob, 0)]).blocks).toMatchObject([{ number: 3, timestamp: SECOND + 9_000 }]);
    expect(order([faucetRequest(bob.address)]).blocks).toMatchObject([{ timestamp: SECOND + 9_001 }]);
  });

  test.each([
    ["mine", 1_001, "at most 1000"],
    ["increaseTime", TIMESTAMP_MAX, "must not exceed"],
    ["setNextTimestamp", SECOND, "not later"],
  ] as const)("refuse the out-of-range call %s(%i) with an error that says '%s'", async (type, amount, reason) => {
    const { chain, order } = await open({ development: true });
    const before = { ...chain.steering() };
    expect(present(order([control(type, amount)]).controls[0], "an outcome").refusal).toContain(reason);
    expect(chain.steering()).toMatchObject({ offsetMs: before.offsetMs, nextTimestamp: 0, owedBlocks: 0 });
  });

  test("are ignored on a chain that is not in development mode", async () => {
    const { order } = await open();
    expect(order([control("mine", 1)])).toMatchObject({ blocks: [], controls: [] });
  });
});

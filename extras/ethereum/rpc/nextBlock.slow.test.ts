/** An estimate, and a call at `pending`, see what the transaction will see in its block. */
import { concat, getContractAddress, type Hex, numberToHex, size } from "viem";
import { afterEach, expect, test, vi } from "vitest";
import { ACCOUNTS, GENESIS_TIME_MS, sign, tableBlock } from "@/extras/ethereum/chain/testing/testChain";
import { SEARCH_MS_MAX } from "./limits";
import { createTestServer } from "./testing/testServer";

const [alice, bob] = ACCOUNTS;
const word = (value: number | bigint) => numberToHex(value, { size: 32 });
const contract = getContractAddress({ from: alice.address, nonce: 0n });
const use = { from: alice.address, to: contract };

afterEach(() => void vi.restoreAllMocks());

/** Block 1 deploys the code, and bob calls it in block 2. The server's clock stays in the second of block 2. */
async function setUp(code: Hex) {
  const server = await createTestServer();
  const creation = concat(["0x60", numberToHex(size(code), { size: 1 }), "0x8060095f395ff3", code]);
  server.order([await sign(alice, { nonce: 0, data: creation, gas: 500_000n })]);
  server.order([await sign(bob, { nonce: 0, to: contract, gas: 500_000n })]);
  const nowMs = GENESIS_TIME_MS + 2000;
  vi.spyOn(Date, "now").mockReturnValue(nowMs);
  /** Orders the mempool and then a call of alice, this much later. Resolves to whether that call has succeeded. */
  async function succeeds(gas: bigint, delayMs: number, nonce = 1) {
    const payloads = [...server.table.mempool, await sign(alice, { nonce, to: contract, gas })];
    const { blocks } = server.chain.append([tableBlock(3, payloads, nowMs + delayMs)]);
    return blocks[0]?.transactions.at(-1)?.success;
  }
  return {
    ...server,
    succeeds,
    estimate: async (more = {}) => BigInt(await server.call("eth_estimateGas", { ...use, ...more })),
  };
}

/** Stores the value that the code leaves on the stack, at the slot of that value. Only a new value other than zero is expensive. */
const storing = (code: string): Hex => `0x${code}8055`;
/** Reads the beacon root of the present block from the contract of EIP-4788. */
const BEACON_ROOT = "425f5260205f60205f73000f3df6d732807ef1319fb7b8bb8522d0beac025afa5f5102";

test.each([
  ["the time", storing("42")],
  ["the block number", storing("43")],
  ["the base fee", storing("48")],
  ["the gas price", storing("3a")],
  ["prevRandao", storing("44")],
  ["the hash of the newest block", storing("6001430340")],
  ["the beacon root", storing(BEACON_ROOT)],
  // Stores 1 at the slot of the caller, if the time equals the time in slot 0. Then stores the time.
  ["being called twice in a second", "0x425f54143355425f55"],
] as const)(
  "a gas estimate is enough both now and a second later for a contract whose gas use depends on %s",
  async (_, code) => {
    for (const delayMs of [1, 1100]) {
      const { estimate, succeeds } = await setUp(code);
      const gas = await estimate();
      expect(gas).toBeLessThan(52_000n);
      expect(await succeeds(gas, delayMs), `after ${delayMs} ms`).toBe(true);
    }
  },
);

test("a gas estimate uses the consensus time if the server's clock is behind", async () => {
  const { estimate, succeeds } = await setUp(storing("42"));
  vi.spyOn(Date, "now").mockReturnValue(0);
  expect(await succeeds(await estimate(), 1100)).toBe(true);
});

test("eth_estimateGas gives a sufficient estimate for a call that succeeds only in the current second", async () => {
  const time = word(GENESIS_TIME_MS / 1000 + 2).slice(2);
  const { estimate, succeeds } = await setUp(`0x7f${time}4214602757fe5b`);
  expect(await succeeds(await estimate(), 1)).toBe(true);
});

/** Increments slot 0, and returns the new value. The third call also fills a new slot. */
const COUNTER = "0x5f54600101805f55805f5260031460015560205ff3";

test("gas estimates and calls at `pending` first apply the sender's pending transactions, except one that the request replaces", async () => {
  const { call, send, estimate, succeeds } = await setUp(COUNTER);
  const alone = await estimate();
  await send(await sign(alice, { nonce: 1, to: contract, gas: 100_000n }));
  await send(await sign(alice, { nonce: 3, to: contract, gas: 100_000n }));
  const counts = [
    await call("eth_call", use, "latest"),
    await call("eth_call", use, "pending"),
    await call("eth_call", { ...use, nonce: "0x1" }, "pending"),
    await call("eth_call", { ...use, from: bob.address }, "pending"),
  ];
  expect(counts.map(Number)).toEqual([2, 3, 2, 2]);
  expect(await estimate({ nonce: "0x1" })).toBe(alone);
  expect(await succeeds(await estimate(), 1, 2)).toBe(true);
});

/** Stores the second word of the input at the slot of the first. Reverts unless the slot before that one is filled, or is slot 0. */
const STEPS = "0x60015f350380549015176010575f5ffd5b6020355f3555";
const step = (slot: number, value = 1) => ({ data: concat([word(slot), word(value)]) });

async function setUpSteps(...pending: readonly { data: Hex }[]) {
  const server = await setUp(STEPS);
  for (const [i, { data }] of pending.entries())
    await server.send(await sign(alice, { nonce: 1 + i, to: contract, data, gas: 100_000n }));
  const at = async (tag: string, more: object) =>
    BigInt(await server.call("eth_estimateGas", { ...use, ...more }, tag));
  return { ...server, at };
}

test.each(["latest", "safe", "finalized"])(
  "an estimate at `%s` ignores the pool, with or without a nonce",
  async (tag) => {
    const alone = await (await setUpSteps()).at(tag, step(1));
    const { at } = await setUpSteps(step(1));
    expect(await at(tag, step(1))).toBe(alone);
    expect(await at("pending", step(1))).toBeLessThan(alone - 15_000n);
    await expect(at(tag, step(2))).rejects.toThrow("execution reverted");
    await expect(at(tag, { ...step(2), nonce: "0x2" })).rejects.toThrow("execution reverted");
  },
);

test("an estimate without a tag and a nonce suffices for a replacement, a speed-up and a dependent call", async () => {
  const { estimate, at } = await setUpSteps(step(1), step(2));
  const exact = (request: object, nonce: number) => at("pending", { ...request, nonce: numberToHex(nonce) });
  expect(await estimate(step(1, 2))).toBe(await exact(step(1, 2), 1));
  expect(await estimate(step(2))).toBe(await exact(step(2), 2));
  expect(await estimate(step(3))).toBe(await exact(step(3), 3));
  await expect(estimate(step(4))).rejects.toThrow("execution reverted");
});

test("an estimate without a tag and a nonce succeeds for a speed-up of a call that works only once", async () => {
  // Reverts if the caller's slot is filled, and else fills it.
  const { estimate, send } = await setUp("0x3354156009575f5ffd5b60013355");
  const alone = await estimate();
  await send(await sign(alice, { nonce: 1, to: contract, gas: alone }));
  expect(await estimate()).toBe(alone);
  await expect(estimate({ nonce: "0x2" })).rejects.toThrow("execution reverted");
});

test("a call at `pending` applies several blocks' worth of pending transactions, and an estimate fails if that takes too long", async () => {
  const { call, send } = await setUp(COUNTER);
  for (const nonce of [1, 2]) await send(await sign(alice, { nonce, data: "0xfe", gas: 16_000_000n }));
  await send(await sign(alice, { nonce: 3, to: contract, gas: 100_000n }));
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  expect(await call("eth_call", use, "pending")).toBe(word(3));
  let now = 0;
  clock.mockImplementation(() => (now += SEARCH_MS_MAX + 1));
  await expect(call("eth_estimateGas", use)).rejects.toMatchObject({ code: -32005 });
});

test("a call at `pending` needs no ether for gas, and sees its sender's own balance and nonce", async () => {
  const { call, chain } = await setUp("0x00");
  const from = numberToHex(0xabcd, { size: 20 });
  const read = (code: string, more = {}, ...overrides: object[]) =>
    call("eth_call", { from, data: `0x${code}5f5360015ff3`, ...more }, "pending", ...overrides);
  expect(await read("3331")).toBe("0x00");
  expect(await read("3331", {}, { [from]: { balance: "0x7" } })).toBe("0x07");
  expect(await read("6001", {}, { [from]: { balance: word(2n ** 256n - 1n) } })).toBe("0x01");
  expect(await read(`487f${word(chain.nextBaseFee()).slice(2)}14`)).toBe("0x01");
  const created = getContractAddress({ from, nonce: 5n });
  expect(await read(`3073${created.slice(2)}14`, { nonce: "0x5" })).toBe("0x01");
  await expect(read("5f", { value: "0x1" })).rejects.toThrow("insufficient funds");
});

import { fromNumber } from "ox/Hex";
import { type Hex, parseTransaction } from "viem";
import { expect, test } from "vitest";
import { type Call, RpcRefusal } from "@/extras/bridge/l1/call";
import { createOffers } from "./offers";

/** An L1 that refuses every transaction unless `text` is empty, and makes two blocks between offers. The market's tip is 100 wei. */
function refusing(text: string, pendingNonce: number, httpStatus = 200) {
  const node = { text, pendingNonce, block: 0, balance: 10n ** 18n, tips: [] as unknown[], costs: [] as bigint[] };
  const l1: Call = async (method, [first, block] = []) => {
    if (method === "eth_getTransactionCount") return fromNumber(block === "pending" ? node.pendingNonce : 0);
    if (method === "eth_getBlockByNumber") return { number: fromNumber(node.block), baseFeePerGas: "0x1" };
    if (method !== "eth_sendRawTransaction") return fromNumber(method === "eth_getBalance" ? node.balance : 100);
    const { gas = 0n, maxFeePerGas = 0n, maxPriorityFeePerGas } = parseTransaction(first as Hex);
    node.tips.push(maxPriorityFeePerGas);
    node.costs.push(gas * maxFeePerGas);
    node.block += 2;
    if (node.text) throw new RpcRefusal(node.text, {}, httpStatus);
    return fromNumber(1, { size: 32 });
  };
  const offer = createOffers({ l1, privateKey: fromNumber(7, { size: 32 }), feeMax: 1_000n, timeoutMs: 0 });
  return { node, offer: () => offer(5, { to: fromNumber(1, { size: 20 }) }, node.block) };
}

test.each([
  ["rejected", 1],
  ["replacement transaction underpriced", 0],
  ["ReplacementNotAllowed", 0],
  ["INTERNAL_ERROR: could not replace existing tx", 0],
  ["Known transaction", 0],
])(
  "the relayer raises its fee to replace a pending transaction after the error %j, if the L1 node shows %i pending",
  async (text, pendingNonce) => {
    const { node, offer } = refusing(text, pendingNonce);
    expect([await offer(), await offer()]).toEqual([null, null]);
    expect(node.tips).toEqual([100n, 126n]);
  },
);

test("once no pending transaction has its nonce, the relayer reports a rejection and returns to the market fee", async () => {
  const { node, offer } = refusing("Transaction fee cap exceeded", 1);
  await offer();
  node.pendingNonce = 0;
  for (let round = 0; round < 3; round++) await expect(offer()).rejects.toThrow("fee cap exceeded");
  expect(node.tips).toEqual([100n, 126n, 100n, 100n]);
});

test("the relayer returns to the market fee once the L1 drops a pending transaction that was too expensive to replace", async () => {
  const { node, offer } = refusing("rejected", 1);
  for (let round = 0; round < 5; round++) await offer();
  node.balance = node.costs[0] ?? 0n;
  await expect(offer()).rejects.toThrow("Send ether");
  node.pendingNonce = 0;
  await expect(offer()).rejects.toThrow("rejected");
  expect(node.tips.at(-1)).toBe(100n);
});

test.each(["rate limit exceeded", "quota already used", "rejected"])(
  "while its own transaction is pending, the relayer reports the repeated error %j and raises its fee only once",
  async (text) => {
    const { node, offer } = refusing("", 0);
    await offer();
    Object.assign(node, { text, pendingNonce: 1 });
    for (let round = 0; round < 5; round++) await expect(offer()).rejects.toThrow(text);
    node.text = "";
    expect(await offer()).not.toBeNull();
    expect(node.tips.at(-1)).toBe(126n);
  },
);

test("the relayer does not raise its fee on a rate limit error while a transaction from before its restart is pending", async () => {
  const { node, offer } = refusing("rate limit exceeded", 1);
  for (let round = 0; round < 3; round++) await expect(offer()).rejects.toThrow("rate limit");
  expect(node.tips).toEqual([100n, 100n, 100n]);
});

test("if an unknown error persists after five fee increases, the relayer reports the error and stops raising its fee", async () => {
  const { node, offer } = refusing("rejected", 1);
  for (let round = 0; round < 5; round++) await offer();
  for (let round = 0; round < 3; round++) await expect(offer()).rejects.toThrow("rejected");
  expect(node.tips.slice(5)).toEqual([311n, 311n, 311n]);
});

test("the relayer raises its fee after `replacement transaction underpriced`, even if a proxy returns it with HTTP 502", async () => {
  const { node, offer } = refusing("replacement transaction underpriced", 1, 502);
  expect([await offer(), await offer()]).toEqual([null, null]);
  expect(node.tips).toEqual([100n, 126n]);
});

/** The market's arithmetic, its text format, and the recognition of a sandwich. */
import { expect, test } from "vitest";
import { sandwichAround, sandwichAt } from "@/lib/validator/faults/sandwich";
import { MARKET_NAMESPACE, type Swap, swapIn, swapPayload, tradesOf } from "./market";

const BUY: Swap = { market: "m", trader: "ada", direction: "buy", amount: 1_000 };
const read = (text: string, namespace = MARKET_NAMESPACE) => swapIn({ namespace, payload: Buffer.from(text) });

test("a swap round-trips through its text payload, and an invalid amount or another namespace is not parsed as a swap", () => {
  const longest: Swap = { market: "m".repeat(32), trader: "t".repeat(32), direction: "sell", amount: 999_999_999 };
  for (const swap of [BUY, longest])
    expect(swapIn({ namespace: MARKET_NAMESPACE, payload: swapPayload(swap) })).toEqual(swap);
  expect(read("swap ada buy 1000 in m")).toEqual(BUY);
  expect(read("swap ada buy 1000 in m", 1)).toBeNull();
  for (const amount of ["0", "-1", "1.5", "1000000000"]) expect(read(`swap ada buy ${amount} in m`)).toBeNull();
});

test("each market has its own price, and the amount `all` spends exactly what the trader's previous swap received", () => {
  const sellAll: Swap = { ...BUY, direction: "sell", amount: "all" };
  const trades = tradesOf([BUY, { ...BUY, market: "other" }, sellAll, sellAll]);
  expect(trades.map(({ paid }) => paid)).toEqual([1_000, 1_000, 909, 0]);
  expect(trades.map(({ received }) => received)).toEqual([909, 909, 999, 0]);
});

test.each(["buy", "sell"] as const)("a sandwich around a %s costs the victim and pays the attacker", (direction) => {
  const victim = { ...BUY, direction };
  const [front, back] = sandwichAround(victim, "eve");
  const trades = tradesOf([front, { ...BUY, market: "other" }, victim, back]);
  expect(sandwichAt(trades, 2)).toMatchObject({ expected: 909, victim: { received: 641 }, lost: 268, gain: 314 });
  expect([0, 1, 3].map((index) => sandwichAt(trades, index))).toEqual([null, null, null]);
  expect(sandwichAt(tradesOf([front, victim, { ...back, trader: "bob" }]), 1)).toBeNull();
});

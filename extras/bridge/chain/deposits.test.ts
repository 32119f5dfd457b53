import { expect, test } from "vitest";
import { type Deposit, depositHash, encodeDeposit, inboxAfter } from "@/extras/bridge/format/deposit";
import { ZERO_HASH } from "@/extras/bridge/format/parts";
import { sign } from "@/extras/ethereum/chain/testing/testChain";
import { ALICE, BOB, ETHER, hashesIn, QUORUM } from "./testing/deposits";
import { createBoundBridge, depositAt, SEATS } from "./testing/testBridge";

test("B3: a deposit executes when a quorum has reported the same bytes, and only once", async () => {
  const { order, report, balance, view } = await createBoundBridge();
  const deposits = [depositAt(0), depositAt(1)];
  order([report("a", { deposits }), report("b", { deposits }), report("c", { deposits: [depositAt(7)] })]);
  order([report("a", { deposits }), report("stranger", { deposits })]);
  expect(view().accepted).toBe(0);
  expect(hashesIn(order([report("d", { deposits })]))).toEqual(deposits.map(depositHash));
  expect(view().open?.output).toMatchObject({ deposits: 2, inboxHash: deposits.reduce(inboxAfter, ZERO_HASH) });
  expect(hashesIn(order(SEATS.map((name) => report(name, { deposits }))))).toEqual([]);
  expect(balance(ALICE.address)).toBe(2n * ETHER);
});

test("B3: a deposit is not accepted until a quorum agrees on the deposit before it", async () => {
  const { order, report, view } = await createBoundBridge();
  order(SEATS.map((name) => report(name, { first: 1, deposits: [depositAt(1)] })));
  order(SEATS.map((name, at) => report(name, { deposits: [depositAt(10 + at), depositAt(1)] })));
  expect(view().accepted).toBe(0);
});

test("B1: replaying a validator's old deposit report does not replace its newer report", async () => {
  const { order, report, view } = await createBoundBridge();
  const beforeReorg = report("a", { deposits: [depositAt(9)] });
  order([beforeReorg]);
  order([report("a", { deposits: [depositAt(0)] })]);
  order([beforeReorg]);
  expect(view().seats[0]?.deposits).toEqual([depositHash(depositAt(0))]);
});

test("B3: a deposit report from a former validator does not count toward the quorum", async () => {
  const { order, report, seat, view } = await createBoundBridge();
  const deposits = [depositAt(0)];
  order([report("a", { deposits }), report("d", { deposits })]);
  seat(["a", "b", "c", "e"]);
  order([report("b", { deposits }), report("d", { deposits })]);
  expect(view().accepted).toBe(0);
});

test.each<[string, Partial<Deposit>]>([
  ["transfers more than its sender has", { to: BOB.address, value: 2n ** 256n - 1n }],
  ["has too little gas", { to: BOB.address, gasLimit: 0 }],
])("B3: a deposit that %s fails, but still mints its ether to the sender", async (_, fields) => {
  const { order, report, balance } = await createBoundBridge();
  const { blocks } = order(QUORUM.map((name) => report(name, { deposits: [depositAt(0, fields)] })));
  expect(blocks[0]?.transactions).toMatchObject([{ success: false }]);
  expect([balance(ALICE.address), balance(BOB.address)]).toEqual([ETHER, 0n]);
});

test("B3: an encoded deposit that is submitted as an ordinary transaction is not executed", async () => {
  const { order } = await createBoundBridge();
  expect(order([encodeDeposit(depositAt(0))]).blocks).toEqual([]);
});

test("B1: the signature check of a forged bridge message is charged to the execution budget", async () => {
  const { order, report, chain } = await createBoundBridge({ workPerSecond: 10_000_000 });
  const forged = report("stranger", {});
  order(Array.from({ length: 100 }, () => forged));
  expect(chain.tip().pacing?.allowance).toBe(40_000_000 - 100 * (68_000 + 2 * forged.length));
});

test("B4: if two of four validators report the L1 contract as frozen, the L2 freezes once the other two are removed", async () => {
  const { order, report, seat, view } = await createBoundBridge();
  order(["a", "b"].map((name) => report(name, { isFrozen: true })));
  seat(["a", "b", "c"]);
  expect(view().isFrozen).toBe(false);
  seat(["a", "b"]);
  expect(view().isFrozen).toBe(true);
});

test("B3: deposits execute before the ordinary transactions of the same consensus block", async () => {
  const { order, report, chain, balance } = await createBoundBridge();
  const payment = await sign(BOB, { chainId: chain.chainId, to: ALICE.address, value: 5n });
  order([payment, ...QUORUM.map((name) => report(name, { deposits: [depositAt(0, { to: BOB.address })] }))]);
  expect(balance(ALICE.address)).toBe(5n);
});

test("B4: the L2 makes no more blocks once a quorum has reported that the L1 portal contract is frozen", async () => {
  const { order, report, view } = await createBoundBridge({ idleSeconds: 1 });
  expect(order(["a", "b"].map((name) => report(name, { isFrozen: true }))).blocks).toHaveLength(1);
  expect(order([report("c", { isFrozen: true })]).blocks).toEqual([]);
  expect(order(SEATS.map((name) => report(name, { deposits: [depositAt(0)] }))).blocks).toEqual([]);
  expect(view()).toMatchObject({ isFrozen: true, accepted: 0, settledFrom: Number.MAX_SAFE_INTEGER });
});

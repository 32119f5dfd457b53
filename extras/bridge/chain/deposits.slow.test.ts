/** Deposits during a flood of junk transactions, and which L2 states are pruned. */
import { fromCreate } from "ox/ContractAddress";
import { expect, test } from "vitest";
import { GENESIS_TIME_MS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { ALICE, ETHER, hashesIn, QUORUM } from "./testing/deposits";
import { createBoundBridge, depositAt, SEATS } from "./testing/testBridge";

test("B3: a reported deposit executes even while a flood of junk transactions exhausts the execution budget", async () => {
  const { order, report, view, balance } = await createBoundBridge({ workPerSecond: 10_000_000 });
  const flood = Array.from({ length: 400 }, () => new Uint8Array(120_000));
  order([...flood, ...QUORUM.map((name) => report(name, { deposits: [depositAt(0)] }))]);
  order(flood);
  expect(view().open?.output.deposits).toBe(1);
  expect(balance(ALICE.address)).toBe(ETHER);
});

test("B3: deposits have priority over a flood of junk transactions, but are still limited by the execution budget", async () => {
  const workPerSecond = 10_000_000;
  const { order, report, chain, view } = await createBoundBridge({ workPerSecond });
  const flood = Array.from({ length: 400 }, () => new Uint8Array(120_000));
  // The call fails, and uses all its gas.
  const deposits = Array.from({ length: 64 }, (_, at) => depositAt(at, { value: 10n ** 30n, gasLimit: 1_000_000 }));
  order([...flood, ...QUORUM.map((name) => report(name, { deposits }))]);
  for (let second = 0; second < 14; second++) {
    expect(hashesIn(order(flood)).length).toBeLessThanOrEqual(5);
    expect(chain.tip().pacing?.allowance).toBeGreaterThan(-5 * workPerSecond);
  }
  expect(view().executed).toBe(64);
});

test("B3: during a flood of junk transactions, CPU-heavy deposits still execute at more than 250,000 gas per second", async () => {
  const { order, report, chain, view } = await createBoundBridge({ workPerSecond: 17_000_000 });
  order(QUORUM.map((name) => report(name, { deposits: [depositAt(0)] })));
  // The contract calls the precompile 0x0a until its gas ends, which is after one call.
  const data = "0x6f5b5f5f60c05f600a61c350fa505f56005f5260106010f3";
  order([await sign(ALICE, { chainId: chain.chainId, to: undefined, nonce: 1, gas: 200_000n, data })]);
  const fields = { to: fromCreate({ from: ALICE.address, nonce: 1n }), value: 0n, gasLimit: 73_000 };
  const deposits = Array.from({ length: 64 }, (_, at) => depositAt(1 + at, fields));
  const flood = Array.from({ length: 600 }, () => new Uint8Array(120_000));
  order([...flood, ...QUORUM.map((name) => report(name, { first: 1, deposits }))]);
  for (let second = 0; second < 3; second++) {
    const before = view().executed;
    order(flood);
    expect((view().executed - before) * fields.gasLimit).toBeGreaterThan(250_000);
  }
  expect(view().executed).toBeLessThan(64);
});

test("B4: the L2 state last posted to the L1 is not pruned until a quorum has seen a later state on the L1", async () => {
  const { order, report, chain } = await createBoundBridge({ idleSeconds: 1 });
  const later = () => order([], { timestampMs: GENESIS_TIME_MS + 10_000 * (chain.tableHeight() + 1) });
  for (let count = 0; count < 5; count++) later();
  const sighted = (l2BlockNumber: number, names: string[]) => {
    const reports = names.map((name) => report(name, { outputNumber: l2BlockNumber, l2BlockNumber }));
    order(reports, { timestampMs: GENESIS_TIME_MS + 10_000 * (chain.tableHeight() + 1) });
    for (let count = 0; count < 200; count++) later();
  };
  sighted(3, SEATS);
  sighted(50, ["a", "b"]);
  expect([2, 3].map((number) => chain.stateAt(number) !== null)).toEqual([false, true]);
  sighted(50, ["c"]);
  expect([49, 50].map((number) => chain.stateAt(number) !== null)).toEqual([false, true]);
});

test("B4: after an L1 reorg drops an output, the L2 state of the previous output is not pruned", async () => {
  const { order, report, chain } = await createBoundBridge({ idleSeconds: 1 });
  const later = (reports: ReturnType<typeof report>[] = []) =>
    order(reports, { timestampMs: GENESIS_TIME_MS + 10_000 * (chain.tableHeight() + 1) });
  for (let count = 0; count < 10; count++) later();
  for (const number of [8, 3])
    later(SEATS.map((name) => report(name, { outputNumber: number, l2BlockNumber: number })));
  for (let count = 0; count < 200; count++) later();
  expect([2, 3].map((number) => chain.stateAt(number) !== null)).toEqual([false, true]);
});

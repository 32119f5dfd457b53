import { expect, onTestFinished, test, vi } from "vitest";
import type { Outcome } from "@/lib/network/signaling/devnet";
import { keepFaults } from "./keepFaults";

const SEATS = [0, 1, 2, 3];

test.each([
  ["no quorum if a partition leaves the gateway with one", { withGateway: [0], hasQuorum: false }],
  ["no quorum if a partition leaves the gateway with two", { withGateway: [0, 1], hasQuorum: false }],
  ["a quorum if a partition leaves the gateway with three", { withGateway: [1, 2, 3], hasQuorum: true }],
])("the devnet reports %s of the four validators", async (_, { withGateway, hasQuorum }) => {
  const faults = SEATS.map((seat) => {
    const observers = !withGateway.includes(seat);
    const seats = SEATS.filter((other) => withGateway.includes(other) === observers);
    return { id: seat, seat, sinceMs: 0, untilMs: 1, fault: { type: "cut", seats, observers } as const };
  });
  const keeper = keepFaults(
    {},
    async () => ({ seats: SEATS, faults }),
    () => undefined,
  );
  await keeper.ask({ type: "list" });
  expect(keeper.condition().hasQuorum).toBe(hasQuorum);
});

test("the devnet learns of a fault that its validators have injected after the order timed out", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let faults: Outcome["faults"] = [];
  const keeper = keepFaults(
    {},
    async (order) => {
      if (order.type !== "inject") return { seats: SEATS, faults };
      faults = [{ id: 1, seat: order.seat, fault: order.fault, sinceMs: 0, untilMs: order.forMs }];
      return null;
    },
    () => undefined,
  );
  await keeper.start();
  await keeper.ask({ type: "inject", seat: 0, fault: { type: "pause" }, forMs: 60_000 });
  await vi.advanceTimersToNextTimerAsync();
  expect(keeper.workingSeat()).toBe(1);
});

import { expect, onTestFinished, test, vi } from "vitest";
import type { Outcome } from "@/extras/devnet/protocol";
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

test("the devnet lists the faults again after an order has timed out", async () => {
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

test("a stall that one validator refuses leaves no stall and no pause", async () => {
  let faults: Outcome["faults"] = [];
  const keeper = keepFaults(
    { lag: 5 },
    async (order) => {
      if (order.type === "heal") faults = faults.filter(({ seat }) => seat !== order.seat);
      if (order.type !== "inject") return { seats: SEATS, faults };
      if (order.seat === 2) return { seats: SEATS, faults, refused: { code: "too-many", detail: "too many" } };
      const injected = { id: 1, seat: order.seat, fault: order.fault, sinceMs: 0, untilMs: order.forMs };
      faults = [...faults, injected];
      return { seats: SEATS, faults, injected };
    },
    () => undefined,
  );
  expect(await keeper.change({ stall: true })).toEqual({ ok: false, error: "too many" });
  expect([keeper.condition().faults, faults]).toEqual([{ lag: 5 }, []]);
});

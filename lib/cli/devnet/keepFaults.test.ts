import { expect, test } from "vitest";
import { keepFaults } from "./keepFaults";

const SEATS = [0, 1, 2, 3];

test.each([
  { withGateway: [0], hasQuorum: false },
  { withGateway: [0, 1], hasQuorum: false },
  { withGateway: [1, 2, 3], hasQuorum: true },
])(
  "if a partition lets the gateway reach only validators $withGateway of four, the devnet reports hasQuorum=$hasQuorum",
  async ({ withGateway, hasQuorum }) => {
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
  },
);

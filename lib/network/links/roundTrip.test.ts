import { expect, test } from "vitest";
import { watchRoundTrip } from "./roundTrip";

/** What ICE has measured, in seconds, whenever it is asked; then the connection is closed. */
async function watch(seconds: readonly (number | undefined)[]) {
  const left = [...seconds];
  const waiting: (() => void)[] = [];
  const connection = {
    async getStats() {
      if (left.length === 0) throw new Error("closed");
      const pair = { type: "candidate-pair", nominated: true, currentRoundTripTime: left.shift() } as const;
      const other = { type: "candidate-pair", nominated: false, currentRoundTripTime: 0 } as const;
      return [pair, other, { type: "transport" } as const];
    },
  };
  const trip = watchRoundTrip(
    connection,
    (_, run) => waiting.push(run),
    () => false,
  );
  for (let i = 0; i < 10; i++) {
    await new Promise(setImmediate);
    waiting.shift()?.();
  }
  return { leastMs: trip.leastMs, looks: seconds.length - left.length };
}

test("the minimum RTT is kept, and sampling stops once the peer's latency is low", async () => {
  expect(await watch([0.05, undefined, 0.03, 0.004, 0.001])).toEqual({ leastMs: 4, looks: 4 });
});

test("a high-latency peer's RTT is sampled six times, or until the connection closes", async () => {
  expect(await watch([0.05, 0.04, 0.045, 0.05, 0.05, 0.06, 0.001])).toEqual({ leastMs: 40, looks: 6 });
  expect(await watch([0.05])).toEqual({ leastMs: 50, looks: 1 });
});

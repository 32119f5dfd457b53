import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createLagClock, inBatches } from "./execution";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

test("the Ethereum executor reads new blocks in one batch after a delay, and reads a backlog without delays", async () => {
  let height = 1;
  const reads: string[] = [];
  function read(from: number) {
    reads.push(`${from} to ${height}`);
    return { blocks: [] };
  }
  const source = inBatches({ read, height: () => height, tip: () => height, close: () => undefined });
  void source.read(1);
  height = 900;
  await vi.runAllTimersAsync();
  height = 901;
  for (const from of [257, 513, 901]) void source.read(from);
  expect(reads).toEqual(["1 to 900", "257 to 901", "513 to 901"]);
});

test.each<[string, (second: number) => readonly [executed: number, tip: number], number]>([
  ["has caught up with an idle table", () => [5, 5], 0],
  ["trails a fast table by 100 blocks", (second) => [200 * second - 100, 200 * second], 1_000],
  ["trails by 40 s all the time", (second) => [second, second + 40], 40_000],
  ["hangs", () => [5, 6], 89_000],
])(
  "a validator measures how long execution lags behind consensus when its Ethereum executor %s",
  (_, heightsAt, expectedMs) => {
    const lateMs = createLagClock();
    const looks = Array.from({ length: 90 }, (_, second) => {
      vi.advanceTimersByTime(1_000);
      return lateMs(...heightsAt(second + 1));
    });
    expect(looks.at(-1)).toBe(expectedMs);
  },
);

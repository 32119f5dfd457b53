import { expect, test } from "vitest";
import { RENDER_INTERVAL_MS, UPDATE_INTERVAL_MS, untilRenderMs, untilUpdateMs } from "./renderInterval";

test("renders that are requested within one 500 ms interval are scheduled for the same time", () => {
  const begin = 1_800_000_000_123;
  const moments = [0, 1, 250, 376].map((later) => begin + later + untilRenderMs(begin + later));
  expect(new Set(moments)).toEqual(new Set([1_800_000_000_500]));
});

test("a render that is requested exactly on an interval boundary is scheduled for the next boundary", () => {
  expect(untilRenderMs(4 * RENDER_INTERVAL_MS)).toBe(RENDER_INTERVAL_MS);
});

test("state updates are scheduled on multiples of 100 ms, so that they line up with the periodic renders", () => {
  for (const later of [0, 1, 39, 40, 41, 99, 100, 377]) {
    const nowMs = 1_800_000_000_000 + later;
    const waitMs = untilUpdateMs(nowMs);
    expect((nowMs + waitMs) % UPDATE_INTERVAL_MS).toBe(0);
    expect(waitMs).toBeGreaterThan(UPDATE_INTERVAL_MS / 2);
    expect(waitMs).toBeLessThan(2 * UPDATE_INTERVAL_MS);
  }
  expect(RENDER_INTERVAL_MS % UPDATE_INTERVAL_MS).toBe(0);
});

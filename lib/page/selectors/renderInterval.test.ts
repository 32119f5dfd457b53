import { expect, test } from "vitest";
import { RENDER_INTERVAL_MS, UPDATE_INTERVAL_MS, untilRenderMs, untilUpdateMs } from "./renderInterval";

test("waits that start within one render interval end at the same time", () => {
  const begin = 1_800_000_000_123;
  const moments = [0, 1, 250, 376].map((later) => begin + later + untilRenderMs(begin + later));
  expect(new Set(moments)).toEqual(new Set([1_800_000_000_500]));
});

test("a wait that starts exactly on a render tick lasts until the next tick", () => {
  expect(untilRenderMs(4 * RENDER_INTERVAL_MS)).toBe(RENDER_INTERVAL_MS);
});

test("updates are batched and aligned to 100 ms ticks, which include every render tick", () => {
  for (const later of [0, 1, 39, 40, 41, 99, 100, 377]) {
    const nowMs = 1_800_000_000_000 + later;
    const waitMs = untilUpdateMs(nowMs);
    expect((nowMs + waitMs) % UPDATE_INTERVAL_MS).toBe(0);
    expect(waitMs).toBeGreaterThan(UPDATE_INTERVAL_MS / 2);
    expect(waitMs).toBeLessThan(2 * UPDATE_INTERVAL_MS);
  }
  expect(RENDER_INTERVAL_MS % UPDATE_INTERVAL_MS).toBe(0);
});

import { expect, test } from "vitest";
import { UPDATE_INTERVAL_MS } from "@/lib/page/selectors/renderInterval";
import { createPace } from "./pace";

const DRAWN_MS = 1_800_000_000_000;

/** Time from the start of a frame that took `tookMs` to the next frame, if an update arrives right after it. */
function nextAfter(tookMs: number, laterMs = tookMs): number {
  const pace = createPace(
    () => DRAWN_MS + tookMs,
    (onDrawn) => onDrawn(tookMs),
  );
  pace.drawing();
  return laterMs + pace.untilDrawnMs(DRAWN_MS + laterMs);
}

test.each([
  ["that is instant", 0, 100],
  ["that is fast", 10, 100],
  ["of a page under load", 11, 200],
  ["of a slow machine", 25, 300],
  ["that hangs", 5_000, 5_300],
])(
  "slow frames lower the render rate: after a frame %s (%i ms), the next render is due at %i ms",
  (_, tookMs, waitMs) => {
    expect(nextAfter(tookMs)).toBe(waitMs);
  },
);

test("an update is not held up by a render cooldown that has ended, or by a clock that was set back", () => {
  expect(nextAfter(25, 1_000)).toBe(1_100);
  expect(nextAfter(25, -3_600_000) + 3_600_000).toBeLessThanOrEqual(5 * UPDATE_INTERVAL_MS);
});

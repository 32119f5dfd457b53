import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { rowWindow } from "./rowWindow";

const SIGHT_PX = 700;
const ROW_PX = 56;
const at = (rows: number, abovePx: number) => rowWindow(rows, ROW_PX, { abovePx, sightPx: SIGHT_PX });

describe("a virtualized list", () => {
  test("renders the visible rows plus a margin, at the correct offset", () => {
    expect(at(100_000, 56_000)).toEqual({ heightPx: 5_600_000, first: 994, until: 1_019, topPx: 994 * ROW_PX });
    expect(at(3, 0)).toEqual({ heightPx: 168, first: 0, until: 3, topPx: 0 });
    expect(at(0, 0)).toEqual({ heightPx: 0, first: 0, until: 0, topPx: 0 });
  });

  test("scrolls to its last row even if its full height exceeds the browser's limit", () => {
    const rows = 10_000_000;
    const { heightPx } = at(rows, 0);
    expect(heightPx).toBeLessThan(17_800_000);
    expect(at(rows, 0)).toMatchObject({ first: 0, topPx: 0 });
    const end = at(rows, heightPx - SIGHT_PX);
    expect(end.until).toBe(rows);
    expect(end.topPx + (end.until - end.first) * ROW_PX).toBeCloseTo(heightPx, 3);
  });

  test("fills the viewport with a bounded number of rows, whatever its length", () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 50_000_000 }), fc.double({ min: 0, max: 1, noNaN: true }), (rows, part) => {
        const { heightPx } = at(rows, 0);
        const abovePx = part * Math.max(0, heightPx - SIGHT_PX);
        const { first, until, topPx } = at(rows, abovePx);
        expect(until - first).toBeLessThan(SIGHT_PX / ROW_PX + 15);
        if (first > 0) expect(topPx).toBeLessThanOrEqual(abovePx);
        if (until < rows) expect(topPx + (until - first) * ROW_PX).toBeGreaterThanOrEqual(abovePx + SIGHT_PX - 0.01);
      }),
    );
  });
});

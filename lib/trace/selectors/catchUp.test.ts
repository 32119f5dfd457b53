import { describe, expect, test } from "vitest";
import { block, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { describeCaughtUp, isOnItsWay, newestBlocks } from "./catchUp";

const synced = (height: number): TraceFact => ({ type: "final", block: block(height), synced: true });
const heightsOf = (...facts: TraceFact[]) => newestBlocks(viewOf(facts)).map(({ height }) => height);

describe("while a validator catches up", () => {
  test("the page lists the prefetched newest blocks until sync reaches them", () => {
    const ahead: TraceFact = { type: "newest", blocks: [block(8), block(9)] };
    const later: TraceFact = { type: "newest", blocks: [block(9), block(10)] };
    expect(heightsOf(synced(1))).toEqual([1]);
    expect(heightsOf(ahead, synced(1), synced(2))).toEqual([1, 2, 8, 9]);
    expect(heightsOf(ahead, synced(1), later)).toEqual([1, 8, 9, 10]);
    expect(heightsOf(ahead, synced(8), synced(9))).toEqual([8, 9]);
  });

  test("a block counts as being fetched if it is final but not yet stored locally", () => {
    const view = viewOf([synced(1), { type: "behind", by: 3 }]);
    expect([1, 2, 4, 5].map((height) => isOnItsWay(view, height))).toEqual([false, true, true, false]);
  });

  test("the page says for six seconds which blocks it has fetched, unless it falls behind or pauses again", () => {
    const said = (to: number, ...facts: Parameters<typeof viewOf>[0]) =>
      describeCaughtUp({ ...viewOf(facts), caughtUp: { from: 4, to, at: viewOf([]).at } });
    expect(said(4)).toBe("Caught up: fetched and verified block 4.");
    expect(said(9, { type: "pass", ms: 6_000 })).toBe("Caught up: fetched and verified blocks 4 to 9.");
    expect(said(9, { type: "pass", ms: 6_001 })).toBeNull();
    expect(said(9, { type: "behind", by: 3 })).toBeNull();
    expect(said(9, { type: "mode", mode: { type: "paused" } })).toBeNull();
  });
});

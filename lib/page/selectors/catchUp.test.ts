import { describe, expect, test } from "vitest";
import { block, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { aboutWords, catchUpLeftMs, isOnItsWay, newestBlocks } from "./catchUp";

const synced = (height: number): TraceFact => ({ type: "final", block: block(height), synced: true });
const heightsOf = (...facts: TraceFact[]) => newestBlocks(viewOf(facts)).map(({ height }) => height);

describe("while a validator catches up", () => {
  test("the page lists the prefetched newest blocks until sync reaches them", () => {
    const ahead: TraceFact = { type: "newest", blocks: [block(8), block(9)] };
    const later: TraceFact = { type: "newest", blocks: [block(9), block(10)] };
    expect(heightsOf(synced(1))).toEqual([1]);
    expect(heightsOf(ahead, synced(1), synced(2))).toEqual([8, 9]);
    expect(heightsOf(ahead, synced(1), later)).toEqual([8, 9, 10]);
    expect(heightsOf(ahead, synced(8), synced(9))).toEqual([8, 9]);
    expect(newestBlocks(viewOf([ahead, synced(8), synced(9)])).map(({ height }) => height)).toEqual([8, 9]);
  });

  test("a block counts as being fetched if it is final but not yet stored locally", () => {
    const view = viewOf([synced(1), { type: "behind", by: 3 }]);
    expect([1, 2, 4, 5].map((height) => isOnItsWay(view, height))).toEqual([false, true, true, false]);
  });

  test("the remaining time is estimated from the sync rate so far", () => {
    const view = { ...viewOf([]), behindSince: { height: 100, at: 5_000 }, tip: { ...viewOf([]).tip, height: 1_100 } };
    expect(catchUpLeftMs({ ...view, behindBy: 4_000, at: 7_000 })).toBe(8_000);
    expect(catchUpLeftMs({ ...view, behindBy: 4_000, at: 5_500 })).toBe(null);
    expect(catchUpLeftMs({ ...view, behindBy: 4_000, at: 7_000, tip: { ...view.tip, height: 100 } })).toBe(null);
    expect(catchUpLeftMs(viewOf([]))).toBe(null);
  });

  test.each([
    [300, "about 5 s"],
    [41_000, "about 45 s"],
    [170_000, "about 3 minutes"],
    [7_300_000, "about 2 hours"],
  ])("an estimate of %d ms is shown as %s", (ms, words) => expect(aboutWords(ms)).toBe(words));
});

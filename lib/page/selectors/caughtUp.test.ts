import { expect, test } from "vitest";
import { reduce } from "@/lib/trace/reduce";
import { block, viewOf } from "@/lib/trace/testing/samples";
import type { TraceEvent } from "@/lib/trace/trace";
import { caughtUpWords, firstReturn, followReturn } from "./caughtUp";

/** An event, or the milliseconds that pass. */
type Step = Parameters<typeof viewOf>[0][number] | number;

const finals =
  (synced: boolean, timestampMs: number) =>
  (...heights: number[]): Step[] =>
    heights.map((height) => ({ type: "final", block: block(height, { timestampMs }), synced }));
const decided = finals(false, Number.MAX_SAFE_INTEGER);
const fetched = finals(true, 0);
const queued = finals(false, 0);
const PAUSE: Step[] = [
  { type: "mode", mode: { type: "paused" } },
  20_000,
  { type: "mode", mode: { type: "validating" } },
];

function wordsAfter(steps: readonly Step[]): string | null {
  let view = viewOf([]);
  let state = firstReturn(view);
  for (const step of steps) {
    const { seq, at } = view;
    view = typeof step === "number" ? { ...view, at: at + step } : reduce(view, { ...step, seq, at } as TraceEvent);
    state = followReturn(state, view);
  }
  return caughtUpWords(state.fetched, view);
}

test.each<[string, Step[], string]>([
  ["after a start", fetched(1, 2, 3), "blocks 1 to 3"],
  ["after a pause", [...decided(1), ...PAUSE, ...fetched(2, 3), 3_000, ...decided(4)], "blocks 2 to 3"],
  ["from messages that waited", [...decided(1), ...PAUSE, ...queued(2, 3), ...decided(4)], "blocks 2 to 3"],
  ["after a second pause", [...fetched(1, 2), ...PAUSE, ...fetched(3)], "block 3"],
  ["after a long download", [{ type: "behind", by: 2 }, ...fetched(1), 60_000, ...fetched(2)], "blocks 1 to 2"],
  ["without the blocks that it skipped", [...decided(1), ...PAUSE, ...fetched(900, 901)], "blocks 900 to 901"],
])("a tab names the blocks that it fetched %s", (_, steps, blocks) => {
  expect(wordsAfter(steps)).toBe(`Caught up: fetched and verified ${blocks}.`);
});

test.each<[string, Step[]]>([
  ["while it lacks blocks", [{ type: "behind", by: 5 }, ...fetched(1, 2)]],
  ["if it missed no block", [...decided(1), ...PAUSE, ...decided(2)]],
  ["seven seconds later", [...fetched(1, 2), 7_000]],
  ["if it fetches a block while it runs", [...decided(1), 30_000, ...fetched(2)]],
])("a tab does not say that it has caught up %s", (_, steps) => {
  expect(wordsAfter(steps)).toBeNull();
});

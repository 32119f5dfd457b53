import { expect, test } from "vitest";
import type { BlockSummary } from "@/lib/trace/trace";
import { isHurried, racingIntervalMs } from "./hurry";

const blocksAt = (...times: readonly number[]) => ({
  blocks: times.map((finalAtMs) => ({ finalAtMs }) as BlockSummary),
});

test.each<readonly [string, boolean, readonly number[]]>([
  ["keeps its animations before the first block", false, []],
  ["keeps its animations after two blocks at once", false, [0, 0]],
  ["keeps its animations with a block every half a second", false, [0, 500, 1_000]],
  ["skips its animations with a block every third of a second", true, [0, 5_000, 5_333, 5_666]],
  ["animates again once a burst of blocks is followed by a slow block", false, [0, 100, 200, 3_000]],
])("the page %s", (_, hurried, times) => {
  expect(isHurried(blocksAt(...times))).toBe(hurried);
});

test("an overloaded page skips animations for blocks 0.8 s apart, but not for blocks 4 s apart", () => {
  const [slow, lecture] = [blocksAt(0, 800, 1_600), blocksAt(0, 4_000, 8_000)];
  expect([isHurried(slow), isHurried(slow, true), isHurried(lecture, true)]).toEqual([false, true, false]);
});

test.each([
  { name: "quick blocks", result: "throttled", everyMs: 100, isBusy: false, sinceMs: 0, expected: 1_000 },
  {
    name: "many full blocks on a busy page",
    result: "throttled",
    everyMs: 500,
    isBusy: true,
    sinceMs: 0,
    expected: 2_000,
  },
  {
    name: "a failing round after quick blocks",
    result: "not throttled",
    everyMs: 100,
    isBusy: true,
    sinceMs: 1_000,
    expected: undefined,
  },
  {
    name: "full blocks at the steady pace",
    result: "not throttled",
    everyMs: 1_500,
    isBusy: true,
    sinceMs: 0,
    expected: undefined,
  },
  {
    name: "a backlog",
    result: "throttled",
    everyMs: 1_500,
    isBusy: true,
    sinceMs: 1_000,
    waiting: 200,
    expected: 2_000,
  },
  {
    name: "a stalled backlog",
    result: "not throttled",
    everyMs: 100,
    isBusy: true,
    sinceMs: 5_000,
    waiting: 200,
    expected: undefined,
  },
  {
    name: "a block sync that ended 1 s ago",
    result: "not throttled",
    everyMs: 0,
    isBusy: true,
    sinceMs: 1_000,
    expected: undefined,
  },
])("given $name, rendering is $result", ({ everyMs, isBusy, sinceMs, waiting = 0, expected }) => {
  const blocks = Array.from({ length: 11 }, (_, i) => ({ finalAtMs: i * everyMs, txCount: 200 }) as BlockSummary);
  expect(racingIntervalMs({ blocks, pool: { waiting, own: 0, shown: [] } }, 10 * everyMs + sinceMs, isBusy)).toBe(
    expected,
  );
});

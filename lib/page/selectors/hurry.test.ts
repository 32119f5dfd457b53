import { expect, test } from "vitest";
import type { BlockSummary } from "@/lib/trace/trace";
import { racingIntervalMs } from "./hurry";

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

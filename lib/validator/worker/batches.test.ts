import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { entered, viewOf } from "@/lib/trace/testing/fixtures";
import { createTracer } from "@/lib/validator/recording/tracer";
import type { Clock } from "@/lib/validator/runtime/timers";
import { createBatches } from "./batches";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const clock: Clock = {
  now: () => ({ monotonicMs: Date.now(), wallMs: Date.now() }),
  schedule(delayMs, run) {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
};

/** A visible page whose worker has used up its burst of batches. */
function stage() {
  const tracer = createTracer(viewOf([]), Date.now);
  const sizes: number[] = [];
  const batches = createBatches(tracer, clock, queueMicrotask, (message) => {
    if (message.type === "batch") sizes.push(message.events.length);
    setTimeout(() => batches.drawn(), 1);
  });
  /** Records events every 10 ms, and returns the sizes of the batches. A snapshot has size 0. */
  function stream(forMs: number, count = 1): number[] {
    for (let ms = 0; ms < forMs; ms += 10) {
      for (let i = 0; i < count; i++) tracer.record(entered(0));
      vi.advanceTimersByTime(10);
    }
    return sizes.splice(0);
  }
  stream(2_000);
  return { tracer, stream };
}

test("a lasting stream arrives in five batches a second", () => {
  expect(stage().stream(1_000)).toHaveLength(5);
});

test("a change of mode does not wait for the rate", () => {
  const { tracer, stream } = stage();
  for (let i = 0; i < 5; i++) {
    tracer.record({ type: "mode", mode: { type: "waiting" } });
    expect(stream(40)).not.toEqual([]);
  }
});

test("the rate does not turn a heavy stream into snapshots", () => {
  expect(stage().stream(400, 120)).not.toContain(0);
});

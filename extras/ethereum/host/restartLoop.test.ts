/** When the loop restarts a worker, and when it forgets the worker's faults. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createRestartLoop, KEEP_TRYING, type RestartPlan, type RestartPolicy } from "./restartLoop";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function open(policy: RestartPolicy<RestartPlan, string> = KEEP_TRYING) {
  const restarted: number[] = [];
  const loop = createRestartLoop({
    policy,
    after(delayMs, run) {
      const timer = setTimeout(run, delayMs);
      return () => clearTimeout(timer);
    },
    restart: ({ delayMs }) => restarted.push(delayMs),
  });
  function failAfter(runMs: number): void {
    loop.running();
    vi.advanceTimersByTime(runMs);
    loop.failed("crash");
    vi.runAllTimers();
  }
  return { loop, restarted, failAfter };
}

test("a crashed worker restarts once, after the backoff delay", () => {
  const { loop, restarted } = open();
  expect(loop.failed("crash")).toEqual({ delayMs: 1_000 });
  vi.advanceTimersByTime(999);
  expect([loop.isWaiting(), restarted]).toEqual([true, []]);
  vi.advanceTimersByTime(1);
  expect([loop.isWaiting(), restarted, vi.getTimerCount()]).toEqual([false, [1_000], 0]);
});

test("the restart delay doubles each time the worker crashes within a minute, up to 30 seconds", () => {
  const { restarted, failAfter } = open();
  for (let run = 0; run < 7; run++) failAfter(59_999);
  expect(restarted).toEqual([1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000]);
});

test("the restart delay resets after the worker has run for a minute without a crash", () => {
  const { restarted, failAfter } = open();
  for (const runMs of [0, 0, 60_000, 0]) failAfter(runMs);
  expect(restarted).toEqual([1_000, 2_000, 1_000, 2_000]);
});

test("time during which the worker is deliberately stopped does not reset the restart delay", () => {
  const { loop, restarted, failAfter } = open();
  failAfter(0);
  loop.running();
  loop.cancel();
  vi.advanceTimersByTime(60_000);
  failAfter(0);
  expect(restarted).toEqual([1_000, 2_000]);
});

test("cancelling a scheduled restart keeps the worker from restarting", () => {
  const { loop, restarted } = open();
  loop.failed("crash");
  loop.cancel();
  vi.runAllTimers();
  expect([loop.isWaiting(), restarted]).toEqual([false, []]);
});

test("when the restart policy gives up after a fatal error, no restart is scheduled", () => {
  const { loop } = open({ first: { delayMs: 0 }, next: (last, error) => (error === "fatal" ? null : last) });
  loop.running();
  expect([loop.failed("fatal"), loop.isWaiting(), vi.getTimerCount()]).toEqual([null, false, 0]);
});

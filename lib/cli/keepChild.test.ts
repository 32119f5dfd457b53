import { EventEmitter } from "node:events";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type KeepOptions, keepChild } from "./keepChild";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const createChild = () => Object.assign(new EventEmitter(), { pid: 7, send: vi.fn(), kill: vi.fn() });

function keep(isNeeded = true, slowly: Pick<KeepOptions<string>, "retryMs"> = {}) {
  const runs: number[] = [];
  const pauses: (number | null)[] = [];
  let child = createChild();
  const kept = keepChild<string, string>({
    spawn(earlierRuns) {
      runs.push(earlierRuns);
      child = createChild();
      return child as unknown as ReturnType<KeepOptions<string>["spawn"]>;
    },
    ...slowly,
    onMessage: () => undefined,
    onExit: () => isNeeded,
    onCrash: (_, pauseMs) => pauses.push(pauseMs),
  });
  kept.start();
  // Windows reports an access violation with this code, and without a signal.
  const crash = () => child.emit("close", 0xc0000005, null);
  function crashAndWait(times: number): void {
    for (let i = 0; i < times; i++) {
      crash();
      vi.advanceTimersToNextTimer();
    }
  }
  return { kept, runs, pauses, crash, crashAndWait, child: () => child };
}

test("the supervisor stops restarting a child process after five crashes in a row", () => {
  const { kept, runs, pauses, crashAndWait } = keep();
  crashAndWait(5);
  expect(pauses).toEqual([1_000, 2_000, 4_000, 8_000, null]);
  expect([runs, kept.pid, kept.send("lost"), vi.getTimerCount()]).toEqual([[0, 1, 2, 3, 4], null, false, 0]);
});

test("the supervisor resets its crash count and backoff when the child process reports progress", () => {
  const { pauses, crashAndWait, child } = keep();
  crashAndWait(4);
  child().emit("message", { type: "progress" });
  crashAndWait(2);
  expect(pauses.slice(4)).toEqual([1_000, 2_000]);
});

test("after giving up, the supervisor starts the child process on demand, but not during the backoff", () => {
  const { kept, runs, pauses, crash, crashAndWait } = keep();
  crashAndWait(5);
  expect([kept.start(), kept.start()]).toEqual([true, false]);
  crash();
  vi.advanceTimersByTime(29_999);
  expect([kept.start(), runs.length, pauses.at(-1)]).toEqual([false, 6, null]);
  vi.advanceTimersByTime(1);
  expect([kept.pid, kept.start()]).toEqual([null, true]);
});

test("after giving up, a supervisor with retryMs restarts the child process at that interval until stopped", async () => {
  const { kept, runs, crash, crashAndWait } = keep(true, { retryMs: 300_000 });
  crashAndWait(4);
  for (const count of [5, 6]) {
    crash();
    vi.advanceTimersByTime(299_999);
    expect(runs).toHaveLength(count);
    vi.advanceTimersByTime(1);
    expect(runs).toHaveLength(count + 1);
  }
  crash();
  vi.advanceTimersByTime(60_000);
  await kept.stop();
  vi.runAllTimers();
  expect(runs).toHaveLength(7);
});

test("a spawn that throws counts as a crash of the child process, and does not end the parent", () => {
  const onCrash = vi.fn();
  const spawn = () => {
    throw Object.assign(new Error("spawn ENOMEM"), { errno: -12 });
  };
  keepChild({ spawn, onMessage: () => undefined, onExit: () => true, onCrash }).start();
  vi.runAllTimers();
  const exit = { code: -12, signal: null };
  expect(onCrash.mock.calls).toEqual([1_000, 2_000, 4_000, 8_000, null].map((pauseMs) => [exit, pauseMs]));
});

test("the supervisor does not restart a child process that is no longer needed", () => {
  const { runs, pauses, crashAndWait } = keep(false);
  crashAndWait(1);
  expect([runs, pauses]).toEqual([[0], []]);
});

test("the supervisor asks a child process to stop, and kills the child only after 10 s without an exit", async () => {
  const { kept, pauses, child } = keep();
  const stopped = kept.stop();
  vi.advanceTimersByTime(9_999);
  expect([child().send.mock.calls[0]?.[0], child().kill.mock.calls]).toEqual([{ type: "stop" }, []]);
  vi.advanceTimersByTime(1);
  expect(child().kill.mock.calls).toEqual([["SIGKILL"]]);
  child().emit("close", null, "SIGKILL");
  await stopped;
  expect([pauses, kept.start()]).toEqual([[], false]);
});

test("stopping the supervisor during the backoff cancels the restart", async () => {
  const { kept, runs, crash } = keep();
  crash();
  await kept.stop();
  expect([runs, vi.getTimerCount()]).toEqual([[0], 0]);
});

/** The wait for a Web Lock, on a thread whose timers run before the lock manager's callbacks. */
import { afterEach, expect, test, vi } from "vitest";
import { holdLock } from "./browserSeats";

afterEach(() => void vi.useRealTimers());

/** One lock that another tab holds. As the specification says, a request that is aborted between grant and callback fails. */
function takenLock() {
  const tasks: (() => void)[] = [];
  let grant = (): void => undefined;
  const request = (name: string, { ifAvailable, signal }: LockOptions, onLock: (lock: unknown) => unknown) =>
    new Promise((_, reject) => {
      signal?.addEventListener("abort", () => reject(signal.reason));
      if (ifAvailable) tasks.push(() => onLock(null));
      else grant = () => void tasks.push(() => signal?.aborted || onLock({ name }));
    });
  async function runTasks(): Promise<void> {
    for (const task of tasks.splice(0)) task();
    await vi.advanceTimersByTimeAsync(0);
  }
  return { locks: { request } as unknown as LockManager, release: () => grant(), runTasks };
}

test.each([
  ["gets a lock that was released in time, even if its timeout callback runs first", true, expect.any(Function)],
  ["does not get a lock that another tab keeps", false, null],
])("a busy tab %s", async (_, isReleased, outcome) => {
  vi.useFakeTimers();
  const { locks, release, runTasks } = takenLock();
  const holding = holdLock(locks, "seat", 1_000);
  await runTasks();
  if (isReleased) release();
  await vi.advanceTimersByTimeAsync(1_000);
  await runTasks();
  expect(await holding).toEqual(outcome);
});

import { afterEach, expect, test, vi } from "vitest";
import { takeSlot } from "./stores";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test.each([
  ["every store", 64, null],
  ["two stores", 2, { number: 2, name: "ethereum-ab-2" }],
])("a tab waits three seconds in all if the disk refuses %s", async (_, refused, slot) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "performance"] });
  async function getDirectoryHandle(name: string): Promise<never> {
    throw new DOMException("", Number(name.split("-").at(-1)) < refused ? "NotReadableError" : "NotFoundError");
  }
  vi.stubGlobal("navigator", {
    locks: { request: async (name: string, _options: unknown, onLock: (lock: unknown) => void) => onLock({ name }) },
    storage: { getDirectory: async () => ({ getDirectoryHandle }) },
  });
  const onTaken = vi.fn();
  void takeSlot("ab", 0, "stored").then(onTaken);
  await vi.advanceTimersByTimeAsync(3_100);
  expect(onTaken.mock.calls).toEqual([[slot]]);
});

test("a tab gets its own store again although a busy thread makes every wait for a lock time out", async () => {
  vi.stubGlobal("navigator", {
    locks: {
      request: async (name: string, { signal }: LockOptions, onLock: (lock: unknown) => void) =>
        signal ? Promise.reject(new DOMException("", "TimeoutError")) : onLock({ name }),
    },
    storage: { getDirectory: async () => ({ getDirectoryHandle: async () => ({ values: () => [] }) }) },
  });
  expect(await takeSlot("ab", 2, "stored")).toMatchObject({ number: 2 });
});

import { afterEach, expect, test, vi } from "vitest";
import { takeSlot } from "./stores";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test.each([
  ["any of its chain stores", 64, null],
  ["two of its chain stores", 2, { number: 2, name: "ethereum-ab-2" }],
])("a tab stops retrying after three seconds in total if the browser cannot read %s", async (_, refused, slot) => {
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

test("a tab gets its previous chain store back even if every Web Lock request that has a timeout expires", async () => {
  vi.stubGlobal("navigator", {
    locks: {
      request: async (name: string, { signal }: LockOptions, onLock: (lock: unknown) => void) =>
        signal ? Promise.reject(new DOMException("", "TimeoutError")) : onLock({ name }),
    },
    storage: { getDirectory: async () => ({ getDirectoryHandle: async () => ({ values: () => [] }) }) },
  });
  expect(await takeSlot("ab", 2, "stored")).toMatchObject({ number: 2 });
});

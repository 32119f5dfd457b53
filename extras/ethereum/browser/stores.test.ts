import { afterEach, expect, test, vi } from "vitest";
import { takeSlot } from "./stores";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test.each([
  ["any of the stored Ethereum databases", 64, null],
  ["two of the stored Ethereum databases", 2, { number: 2, name: "ethereum-ab-2" }],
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

test("a tab reclaims its previous Ethereum database if its lock is free, even when Web Lock requests time out", async () => {
  vi.stubGlobal("navigator", {
    locks: {
      request: async (name: string, { signal }: LockOptions, onLock: (lock: unknown) => void) =>
        signal ? Promise.reject(new DOMException("", "TimeoutError")) : onLock({ name }),
    },
    storage: { getDirectory: async () => ({ getDirectoryHandle: async () => ({ values: () => [] }) }) },
  });
  expect(await takeSlot("ab", 2, "stored")).toMatchObject({ number: 2 });
});

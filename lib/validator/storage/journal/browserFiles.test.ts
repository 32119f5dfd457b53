import { afterEach, expect, test, vi } from "vitest";
import { openBrowserFiles } from "./browserFiles";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const FILE = { close: () => undefined };

test.each([
  ["succeeds after a short lock", "NoModificationAllowedError", 500, [FILE, FILE]],
  ["succeeds after a short lock", "InvalidStateError", 500, [FILE, FILE]],
  ["fails with `blocked` after a long lock", "InvalidStateError", 5_000, { code: "blocked" }],
  ["fails on an error that is not a lock", "UnknownError", 500, { code: "failed" }],
  ["returns null in a browser without support", "NotSupportedError", 5_000, null],
])("opening the journal files %s (%s)", async (_, name, freeMs, outcome) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "performance"] });
  class Handle {
    async createSyncAccessHandle() {
      if (performance.now() < freeMs) throw new DOMException("", name);
      return FILE;
    }
  }
  const folder = { getFileHandle: async () => new Handle(), removeEntry: async () => undefined };
  vi.stubGlobal("FileSystemFileHandle", Handle);
  vi.stubGlobal("navigator", { storage: { getDirectory: async () => ({ getDirectoryHandle: async () => folder }) } });
  const opened = openBrowserFiles("seat").catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  expect({ outcome: await opened }).toMatchObject({ outcome });
});

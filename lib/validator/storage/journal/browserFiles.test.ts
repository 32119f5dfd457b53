import { afterEach, expect, test, vi } from "vitest";
import { openBrowserFiles } from "./browserFiles";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const FILE = { close: () => undefined };

test.each([
  ["NoModificationAllowedError", 500, [FILE, FILE]],
  ["InvalidStateError", 500, [FILE, FILE]],
  ["InvalidStateError", 5_000, { code: "blocked" }],
  ["UnknownError", 500, { code: "failed" }],
  ["NotSupportedError", 5_000, null],
])(
  "opening journal files retries only while they are locked: if the browser throws %s for %i ms, the result is %j",
  async (name, freeMs, outcome) => {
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
    const opened = openBrowserFiles("seat").catch((fault: unknown) => fault);
    await vi.runAllTimersAsync();
    expect({ outcome: await opened }).toMatchObject({ outcome });
  },
);

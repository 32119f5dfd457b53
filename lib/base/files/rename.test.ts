import { describe, expect, onTestFinished, test, vi } from "vitest";
import * as withRetry from "./rename";

const rename = vi.hoisted(() => vi.fn());
vi.mock("node:fs", () => ({ renameSync: rename, rmSync: rename }));
vi.mock("node:fs/promises", () => ({ rename: async () => rename(), rm: async () => rename() }));
vi.mock("node:timers/promises", () => ({ setTimeout: async () => undefined }));

describe.each(Object.entries(withRetry))("%s", (_, move) => {
  test.each([
    ["EPERM", 3, "done", 4],
    ["EBUSY", 100, "EBUSY", 8],
    ["ENOENT", 1, "ENOENT", 1],
  ])("with %s for %i attempts, the outcome is %s after %i", async (code, refusals, outcome, attempts) => {
    const wait = vi.spyOn(Atomics, "wait").mockReturnValue("timed-out");
    onTestFinished(() => wait.mockRestore());
    rename.mockReset().mockImplementation(() => {
      if (rename.mock.calls.length <= refusals) throw Object.assign(new Error(code), { code });
    });
    const ended = await (async () => move("a", "b"))().then(
      () => "done",
      (error) => error.code,
    );
    expect([ended, rename.mock.calls.length]).toEqual([outcome, attempts]);
  });
});

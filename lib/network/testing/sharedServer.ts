/** Vitest does not repeat `beforeAll` for a retry, which would then meet whatever its first attempt has left behind. */
import { afterAll, beforeEach } from "vitest";

/**
 * Shares a server among the tests of a file or group. After a failed attempt, the retry or the next test gets a new server, so
 * no test may depend on an earlier one.
 * @param stop is also called if `start` has failed
 */
export function shareUntilFailure(start: () => Promise<unknown>, stop: () => unknown): void {
  let state: "stopped" | "clean" | "spoiled" = "stopped";
  beforeEach(async ({ onTestFailed }) => {
    onTestFailed(() => {
      state = "spoiled";
    });
    if (state === "clean") return;
    if (state === "spoiled") await stop();
    state = "clean";
    await start();
  });
  afterAll(async () => {
    if (state !== "stopped") await stop();
  });
}

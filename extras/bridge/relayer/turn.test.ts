import { expect, onTestFinished, test, vi } from "vitest";
import { createTurn } from "./turn";

test("a standby relayer's takeover timeout starts only when an output becomes due", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const turn = createTurn(async () => null, 36_000);
  await turn.isOurs(1, false);
  await turn.isOurs(2, false);
  vi.advanceTimersByTime(100_000);
  expect(await turn.isOurs(2, true)).toBe(false);
  vi.advanceTimersByTime(73_000);
  expect(await turn.isOurs(2, true)).toBe(true);
});

import { expect, test } from "vitest";
import { clockOff } from "./clockOff";

test.each([
  ["counts as 19.9 s ahead if it leads by 20 s after a round trip of 100 ms", 20_000, 100, 19_900],
  ["counts as behind by its whole lag, whatever the round-trip time", -20_000, 30_000, -20_000],
  ["counts as correct if it leads by 8 s after a round trip of 9 s", 8_000, 9_000, 0],
  ["counts as correct if it leads by 50 ms after a round trip of 100 ms", 50, 100, 0],
])("compared with the server's time, the local clock %s", (_, aheadMs, tookMs, offMs) => {
  expect(clockOff(aheadMs, tookMs)).toBe(offMs);
});

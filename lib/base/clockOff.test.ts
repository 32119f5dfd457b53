import { expect, test } from "vitest";
import { clockOff } from "./clockOff";

test.each([
  ["is ahead by what the response cannot explain", 20_000, 100, 19_900],
  ["is behind, however long the response took", -20_000, 30_000, -20_000],
  ["is right if the response may have been under way for so long", 8_000, 9_000, 0],
  ["is right", 50, 100, 0],
])("a clock %s", (_, aheadMs, tookMs, offMs) => {
  expect(clockOff(aheadMs, tookMs)).toBe(offMs);
});

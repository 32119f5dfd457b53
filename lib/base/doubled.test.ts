/** Delays double up to their bound, whether the caller stores the last delay or counts failures. */
import { expect, test } from "vitest";
import { doubled } from "./doubled";

test("a delay doubles with each failure until it reaches the longest delay", () => {
  expect([0, 1, 2, 3, 4, 5].map((failures) => doubled(500, 5_000, failures))).toEqual([
    500, 1_000, 2_000, 4_000, 5_000, 5_000,
  ]);
});

test.each([30_000, Number.POSITIVE_INFINITY])(
  "doubling the previous retry delay gives the same delay as computing it from the failure count, with a cap of %d ms",
  (longest) => {
    for (let failures = 0, last = 900; failures < 64; failures++, last = doubled(last, longest))
      expect(last).toBe(doubled(900, longest, failures));
  },
);

test("the retry delay stays at its cap when 2 to the power of the failure count overflows", () => {
  expect(doubled(500, 30_000, 5_000)).toBe(30_000);
});

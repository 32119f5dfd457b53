import { expect, test } from "vitest";
import { paymentOf } from "./samplePayments";

test("the start page's sample payments are all distinct, so that none is dropped as a duplicate", () => {
  const all = Array.from({ length: 5_000 }, (_, count) => paymentOf(count));
  expect(new Set(all).size).toBe(all.length);
  expect(all.filter((text) => /^(\w+) pays \1 /.test(text))).toEqual([]);
});

import { expect, test } from "vitest";
import { paymentOf } from "./samplePayments";

test("no payment of the start page is like another, or a sandbox would take them for one transaction", () => {
  const all = Array.from({ length: 5_000 }, (_, count) => paymentOf(count));
  expect(new Set(all).size).toBe(all.length);
  expect(all.filter((text) => /^(\w+) pays \1 /.test(text))).toEqual([]);
});

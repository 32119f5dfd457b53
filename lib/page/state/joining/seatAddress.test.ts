import { expect, test } from "vitest";
import { viewOf } from "@/lib/trace/testing/samples";
import type { Self } from "@/lib/validator/session/state";
import { searchFor, seatIn } from "./seatAddress";

const KEY = "ab".repeat(32);

test.each([
  ["a seat replaces ?new", "?new=&v=chain", KEY, null, "?seat=abababab&v=chain"],
  ["the own seat replaces the seat of a shared address", "?seat=01234567", KEY, null, "?seat=abababab"],
  ["a watcher that got a seat stops watching", "?watch", KEY, null, "?seat=abababab"],
  ["a watcher names no seat", "?watch&seat=01234567", null, "asked", "?watch"],
  ["a seat that was handed over is dropped", "?seat=abababab", null, "replaced", ""],
  ["a tab that waits for its seat keeps it", "?seat=abababab", null, "seat-in-use", "?seat=abababab"],
])("in a tab's address, %s", (_, search, signingKey, why, wanted) => {
  const view = viewOf([], { seat: signingKey === null ? null : 0 });
  expect(searchFor(search, { self: { signingKey, why } as Self, view })).toBe(wanted);
});

test("an address names a seat by eight hex digits", () => {
  expect(["?seat=ABABABAB).", "?seat=2", "?seat=", ""].map(seatIn)).toEqual([
    "abababab",
    undefined,
    undefined,
    undefined,
  ]);
});

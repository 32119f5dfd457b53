import { expect, test } from "vitest";
import { withSeat } from "./format";

test.each([
  ["Ada", "Ada (seat 2)"],
  // A validator of a sandbox, and one of two people with one name.
  ["seat 2", "seat 2"],
  ["Ada (seat 2)", "Ada (seat 2)"],
  ["seat 1", "seat 1 (seat 2)"],
])("a validator named '%s' in seat 2 is displayed as '%s'", (name, called) => expect(withSeat(name, 2)).toBe(called));

import { expect, test } from "vitest";
import { pastedAddress } from "./actions";

const ID = "ab".repeat(32);
const FOUR = `/four/7QK4MZ2X?seats=00000000,11111111,22222222,33333333#${ID}`;
const MOMENT = `/m/0123456789abcdef#${ID.slice(32)}`;

test.each([
  [`http://localhost:3000${FOUR}`, FOUR],
  [`Look: <https://example.org${FOUR.toUpperCase().replace("SEATS", "seats")}>, at nine`, FOUR],
  ["example.org/four/7qk4-mz2x", "/four/7QK4MZ2X"],
  ["https://example.org/four/7QK4", null],
  [`See https://example.org${MOMENT}.`, MOMENT],
  [`https://example.org/remote/${ID.slice(32)}`, `/remote/${ID.slice(32)}`],
  ["https://example.org/sandbox?seed=12345678", "/sandbox?seed=12345678"],
  ["https://example.org/replay", "/replay"],
  ["https://docs.example.org/docs/sequencer/lab#faults", "/docs/sequencer/lab#faults"],
  [`https://example.org/sandbox/r/7QK4MZ2X#${ID}`, `/r/7QK4MZ2X#${ID}`],
  ["https://example.org/api/v1/tables/7QK4MZ2X", "/r/7QK4MZ2X"],
  ["7qk4 mz2x", "/r/7QK4MZ2X"],
  ["https://sandbox.example.org/more", null],
])("the pasted text %j leads to %j", (typed, address) => expect(pastedAddress(typed)).toBe(address));

import { describe, expect, test } from "vitest";
import { addressOfPath, destinationOf, halves } from "./roomCode";

const ID = "ab".repeat(32);

describe("a table's code", () => {
  test.each([
    ["7QK4MZ2X", "/r/7QK4MZ2X"],
    [" 7qk4 mz2x ", "/r/7QK4MZ2X"],
    ["7qk4-mz2x", "/r/7QK4MZ2X"],
    ["oil4mz2x", "/r/0114MZ2X"],
    ["http://localhost:3000/r/7QK4MZ2X", "/r/7QK4MZ2X"],
    [`https://example.org/r/7QK4MZ2X?v=live#${ID}`, `/r/7QK4MZ2X#${ID}`],
    [`https://example.org/r/7QK4MZ2X#${ID.slice(1)}`, `/r/7QK4MZ2X#${ID.slice(1)}`],
    [`Join us: <http://localhost:3000/r/7QK4MZ2X?watch>, at nine`, "/r/7QK4MZ2X?watch"],
    [`http://localhost:3000/r/7qk4mz2x?watch#${ID}`, `/r/7QK4MZ2X?watch#${ID}`],
    ["http://localhost:3000/r/7QK4MZ2X?new&v=chain", "/r/7QK4MZ2X"],
    [`http://localhost:3000/r/7qk4mz2x/block/14#${ID}`, `/r/7QK4MZ2X/block/14#${ID}`],
    [`See http://localhost:3000/r/7QK4MZ2X/tx/${ID}.`, `/r/7QK4MZ2X/tx/${ID}`],
    ["http://localhost:3000/r/7QK4MZ2X/block/", "/r/7QK4MZ2X?watch"],
    ["7QK4MZ2", null],
    ["7QK4MZ2U", null],
    ["hello there", null],
    ["", null],
  ])("leads to the table's path only if it is valid: the input %j gives %j", (typed, where) =>
    expect(destinationOf(typed)).toBe(where),
  );

  test("is displayed in two groups of four", () => expect(halves("7QK4MZ2X")).toBe("7QK4 MZ2X"));
});

test.each([
  ["7QK4%20MZ2X", "v=chain", "/r/7QK4MZ2X?v=chain"],
  ["7QK4%2520MZ2X", "", "/r/7QK4MZ2X"],
  ["7QK4MZ2X%20come%20in", "", "/r/7QK4MZ2X"],
  ["7qk4%20mz2x/Block/1%20000", "", "/r/7QK4MZ2X/block/1000"],
  ["7QK4MZ2X/block/14%20look", "", "/r/7QK4MZ2X/block/14"],
  [`7QK4MZ2X%23${ID}`, "v=chain", `/r/7QK4MZ2X?v=chain#${ID}`],
  ["7QK4MZ2X%3Fwatch", "v=chain", "/r/7QK4MZ2X?watch&v=chain"],
  ["7QK4MZ2X/elsewhere", "", null],
  ["7QK4%ZZ", "", null],
])("a mangled table URL is repaired if possible: /r/%s with the query %j gives %s", (path, query, address) => {
  expect(addressOfPath(path.split("/"), query)).toBe(address);
});

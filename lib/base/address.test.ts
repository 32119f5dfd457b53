import { expect, test } from "vitest";
import { withoutPassword } from "./address";

test.each([
  [
    "removes the user and password of a URL inside a message",
    "got --room https://ada:lemons@table.example/r/7QK4, want",
    "got --room https://table.example/r/7QK4, want",
  ],
  [
    "removes a password that contains @, / and #",
    "http://ada:le@mo/ns#@table.example:8080",
    "http://table.example:8080",
  ],
  ["removes a token that has no password", "https://token@table.example", "https://table.example"],
  ["works on a URL without a scheme", "got url ada:lemons@table.example", "got url table.example"],
  [
    "leaves an email address and a port unchanged",
    "ask ada@table.example at http://table.example:3000",
    "ask ada@table.example at http://table.example:3000",
  ],
])("redacting credentials %s", (_, text, printed) => {
  expect(withoutPassword(text)).toBe(printed);
});

import { expect, test } from "vitest";
import { withoutPassword } from "./address";

test.each([
  ["got --room https://ada:lemons@table.example/r/7QK4, want", "got --room https://table.example/r/7QK4, want"],
  ["http://ada:le@mo/ns#@table.example:8080", "http://table.example:8080"],
  ["https://token@table.example", "https://table.example"],
  ["got url ada:lemons@table.example", "got url table.example"],
  ["ask ada@table.example at http://table.example:3000", "ask ada@table.example at http://table.example:3000"],
])("with any URL credentials removed, '%s' is printed as '%s'", (text, printed) => {
  expect(withoutPassword(text)).toBe(printed);
});

import fc from "fast-check";
import { expect, test } from "vitest";
import { boundedJson, JsonOverLimit, jsonExcess } from "./json";

const partsOf = (value: unknown): unknown[] | null =>
  typeof value === "object" && value !== null ? Object.values(value) : null;
const valuesIn = (value: unknown): number => (partsOf(value) ?? []).reduce<number>((sum, it) => sum + valuesIn(it), 1);
const depthOf = (value: unknown): number =>
  partsOf(value) ? 1 + Math.max(0, ...(partsOf(value) ?? []).map(depthOf)) : 0;

const signs = fc.string({ unit: fc.constantFrom(...'"\\[]{},: a') });

test("the scan counts the values and levels that parsing finds, whatever the strings contain", () => {
  const values = fc.oneof(fc.jsonValue(), fc.dictionary(signs, fc.array(signs)));
  fc.assert(
    fc.property(values, fc.constantFrom("", "\t", "  "), (value, indent) => {
      const text = JSON.stringify([value], null, indent);
      const exact = { valuesMax: valuesIn([value]), depthMax: depthOf([value]) };
      expect(boundedJson(text, exact)).toEqual(JSON.parse(text));
      expect(jsonExcess(text, { ...exact, valuesMax: exact.valuesMax - 1 })).toContain("too many JSON values");
      expect(jsonExcess(text, { ...exact, depthMax: exact.depthMax - 1 })).toContain("nested too deeply");
    }),
  );
});

const SMALL = { depthMax: 2, valuesMax: 3 };

test.each(["[[[", "[0,0,0", "{}\n{}\n{}\n{}"])("%j is refused for its size before its syntax is checked", (text) => {
  expect(() => boundedJson(text, SMALL)).toThrow(JsonOverLimit);
});

test.each(["", '"[[[', '["\\', "]]][[[]"])("%j is within the limits, and is refused for its syntax", (text) => {
  expect(() => boundedJson(text, SMALL)).toThrow(SyntaxError);
});

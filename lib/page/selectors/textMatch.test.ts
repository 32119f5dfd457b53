import { describe, expect, test } from "vitest";
import { matcherOf } from "./textMatch";

const finds = (text: string, content: string) => matcherOf(text)?.(content);

describe("a text within a payload", () => {
  test.each([
    ["lemons", "pay Ada 5 for the LEMONS"],
    ["pay ben 5 lemons", "pay ben 5\nlemons for the \u{1F468}\u200D\u{1F469}\u200D\u{1F467}"],
    ["the \u{1F468}\u200D\u{1F469}\u200D\u{1F467}", "the \u{1F468}\u200D\u{1F469}\u200D\u{1F467}"],
    ["“pay Ada 5”", "pay Ada 5 for the lemons"],
    ["'pay Ada 5 for…", "pay Ada 5 for the lemons"],
    ["Cafe\u0301", "at the CAFÉ"],
    ["ｐａｙ", "pay"],
    ['{ "to": "ben",\n  "wei": 5 }', '{"to":"ben","wei":5}'],
    ['"to":"ben"', '{\n  "to": "ben"\n}'],
    ['say "hello', 'say "hello"'],
    ["...", "wait ..."],
    ["  12 ", "pay 12"],
  ])("%j is found in %j", (text, content) => expect(finds(text, content)).toBe(true));

  test.each([
    ["limes", "lemons"],
    ["payada", "pay ada"],
  ])("%j is not found in %j", (text, content) => expect(finds(text, content)).toBe(false));

  test.each(["", " ", "a", "\u200b\u200ba"])("is not searched for if the query is too short: %j", (text) =>
    expect(matcherOf(text)).toBeNull(),
  );

  test("a query of 200,000 quotation marks does not hang the matcher", () => {
    expect(finds(`${'"'.repeat(200_000)}x`, "y")).toBe(false);
  });
});

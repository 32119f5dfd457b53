import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Decoded, decodePayload, formsOf, payloadCopy, payloadLine } from "./payload";

const utf8 = (text: string) => new TextEncoder().encode(text);
const FAMILY = "\u{1F468}\u200D\u{1F469}\u200D\u{1F467}";
const WALES = "\u{1F3F4}\u{E0067}\u{E0062}\u{E0077}\u{E006C}\u{E0073}\u{E007F}";

describe("displaying a payload", () => {
  test.each<[string, Uint8Array, Decoded["kind"], string]>([
    ["plain words as text", utf8("hello"), "text", "hello"],
    ["text with its line breaks", utf8("pay ada 5\n\npay ben 3"), "text", "pay ada 5\n\npay ben 3"],
    ["JSON, indented", utf8('{"a":[1,{}],"b":[]}'), "json", '{\n  "a": [\n    1,\n    {}\n  ],\n  "b": []\n}'],
    ["multi-line JSON, unchanged", utf8('{"a":\n1}'), "json", '{"a":\n1}'],
    [
      "large numbers, to the last digit",
      utf8("[12345678901234567890,1.0]"),
      "json",
      "[\n  12345678901234567890,\n  1.0\n]",
    ],
    ["both values of a duplicate JSON key", utf8('{"a:":1,"a:":"\\""}'), "json", '{\n  "a:": 1,\n  "a:": "\\""\n}'],
    ["invalid JSON, as text", utf8("{nonsense"), "text", "{nonsense"],
    ["a number, which is text", utf8("42"), "text", "42"],
    ["invalid UTF-8, as hex", Uint8Array.of(0xff, 0xfe), "bytes", "fffe"],
    ["text with control characters, as hex", utf8("a\u0000b"), "bytes", "610062"],
    ["markup, as it is", utf8("<img src=x>"), "text", "<img src=x>"],
    [
      "emoji sequences and a Persian word, with their invisible characters",
      utf8(`${FAMILY} ${WALES} می‌خواهم`),
      "text",
      `${FAMILY} ${WALES} می‌خواهم`,
    ],
  ])("shows %s", (_name, bytes, kind, text) => {
    expect(decodePayload(bytes)).toEqual({ kind, text, isCut: false, hasMarks: false });
  });

  test.each([
    ["a bidi override", "a\u202eb", "a\\u202eb"],
    ["a stray zero-width joiner", "pay\u200dpal", "pay\\u200dpal"],
    ["a run of Unicode tag characters", "hi\u{E0068}\u{E0069}", "hi\\ue0068\\ue0069"],
  ])("%s is escaped and flagged", (_name, typed, text) => {
    expect(decodePayload(utf8(typed))).toEqual({ kind: "text", text, isCut: false, hasMarks: true });
  });

  test("JSON can also be shown as raw text, and every payload as hex", () => {
    const json = utf8('{"a":1}');
    expect(formsOf(json)).toEqual(["json", "text", "bytes"]);
    expect(formsOf(json).map((form) => decodePayload(json, 99, form).text)).toEqual([
      '{\n  "a": 1\n}',
      '{"a":1}',
      "7b2261223a317d",
    ]);
    expect(formsOf(json).map((form) => payloadCopy(json, form))).toEqual(['{"a":1}', '{"a":1}', "7b2261223a317d"]);
    expect([formsOf(utf8("hi")), formsOf(Uint8Array.of(255))]).toEqual([["text", "bytes"], ["bytes"]]);
  });

  test("a long text is truncated at a character boundary, and flagged as truncated", () => {
    expect(decodePayload(utf8("x".repeat(9)), 4)).toMatchObject({ text: "xxxx", isCut: true });
    expect(decodePayload(utf8(`x${"\u{1F600}".repeat(9)}`), 4)).toMatchObject({ text: "x\u{1F600}", isCut: true });
    expect(decodePayload(utf8(`[${"1,".repeat(99)}1]`), 20)).toMatchObject({ kind: "json", isCut: true });
    expect(decodePayload(new Uint8Array(9).fill(255), 4)).toMatchObject({ text: "ffff", isCut: true });
  });

  test("a one-line preview collapses whitespace, and ends with an ellipsis if truncated", () => {
    expect(payloadLine(utf8("pay ada 5\n  pay ben 3"), 40)).toEqual({ kind: "text", text: "pay ada 5 pay ben 3" });
    expect(payloadLine(utf8('{"to": "ada"}'), 6)).toEqual({ kind: "json", text: '{"to":…' });
    expect(payloadLine(new Uint8Array(9).fill(255), 4)).toEqual({ kind: "bytes", text: "ffff…" });
  });

  test("copying returns the whole payload unchanged", () => {
    fc.assert(
      fc.property(fc.string({ unit: "grapheme", maxLength: 60 }), (typed) => {
        const copied = payloadCopy(utf8(typed));
        expect([typed, Buffer.from(utf8(typed)).toString("hex")]).toContain(copied);
      }),
    );
    expect(payloadCopy(utf8(`\ufeff${"x".repeat(9_000)}\u202e`))).toBe(`\ufeff${"x".repeat(9_000)}\u202e`);
    expect(payloadCopy(Uint8Array.of(0xff, 0xfe))).toBe("fffe");
  });

  test("pretty-printing JSON changes only whitespace", () => {
    fc.assert(
      fc.property(fc.json(), (json) => {
        const { kind, text } = decodePayload(utf8(json), Number.POSITIVE_INFINITY);
        fc.pre(kind === "json" && !text.includes("\\u"));
        expect(JSON.stringify(JSON.parse(text))).toBe(JSON.stringify(JSON.parse(json)));
        expect(text.replace(/\s/g, "")).toBe(json.replace(/\s/g, ""));
      }),
    );
  });

  test("never throws, exceeds the length limit or shows a control character", () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.integer({ min: 1, max: 50 }), (bytes, max) => {
        const { text } = decodePayload(bytes, max);
        expect(text.length).toBeLessThanOrEqual(max);
        expect([...text].filter((char) => char < " " && !"\t\n\r".includes(char))).toEqual([]);
        expect(text).not.toMatch(/[\u202a-\u202e\u2066-\u2069]/);
      }),
    );
  });
});

test("JSON that is nested beyond the limit is displayed as text", () => {
  const kindAt = (depth: number) => decodePayload(new TextEncoder().encode("[".repeat(depth) + "]".repeat(depth))).kind;
  expect([kindAt(128), kindAt(129)]).toEqual(["json", "text"]);
});

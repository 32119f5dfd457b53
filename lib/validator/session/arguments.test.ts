import { describe, expect, test } from "vitest";
import {
  checkActiveFault,
  checkFault,
  checkHandler,
  parseEventType,
  parseHeight,
  parseNamespace,
  parsePayload,
  parseSalt,
  parseTxId,
} from "./arguments";

const ID = "0123456789abcdef".repeat(4);

describe("the page API accepts", () => {
  test.each([
    ["a string", "pay ada 5", "pay ada 5"],
    ["a string with line breaks", "a\r\nb", "a\r\nb"],
    ["a Uint8Array", Uint8Array.from([97, 98]), "ab"],
    ["an ArrayBuffer", Uint8Array.from([97, 98]).buffer, "ab"],
    ["a Node.js Buffer", Buffer.from("ab"), "ab"],
    ["an empty string", "", ""],
  ])("%s as a payload", (_, given, text) => expect(new TextDecoder().decode(parsePayload(given))).toBe(text));

  test.each([ID, ID.toUpperCase(), `0x${ID}`, `0X${ID.toUpperCase()}`, ` ${ID}\n`, `"${ID}"`])(
    "%j as a transaction ID",
    (id) => expect(parseTxId(id)).toBe(ID),
  );

  test("a height as a number or a string, the largest namespace, and a known event type", () => {
    expect([parseHeight(0), parseHeight("1 024"), parseNamespace(2 ** 32 - 1)]).toEqual([0, 1024, 2 ** 32 - 1]);
    expect(parseEventType("final")).toBe("final");
  });
});

/** Scripts are not type-checked, so any value may come. */
const untyped = (value: unknown) => value as never;

const [text, height, id] = ["a text .string. or bytes .Uint8Array.", "a whole number", "64 hexadecimal digits"];

test.each<[string, () => unknown, string]>([
  ...[5, 0, true, null, undefined, { to: "ada" }, [1, 2, 300], ["pay ada 5"], new Date(0), new Float64Array(1)].map(
    (it): [string, () => unknown, string] => [`submit(${String(it)})`, () => parsePayload(it), text],
  ),
  ["submit(a string with half an emoji)", () => parsePayload("pay \ud83d"), "well-formed Unicode text"],
  ...[undefined, null, Number.NaN, -1, 1.5, 1e21, {}, "one", "-1"].map((it): [string, () => unknown, string] => [
    `block(${String(it)})`,
    () => parseHeight(it),
    height,
  ]),
  ...[undefined, 5, "pay ada 5", ID.slice(1), {}].map((it): [string, () => unknown, string] => [
    `transaction(${String(it)})`,
    () => parseTxId(it),
    id,
  ]),
  ["a salt of 17 bytes", () => parseSalt(new Uint8Array(17)), "at most 16 bytes"],
  ["a string as a salt", () => parseSalt("01"), "a Uint8Array"],
  ["a namespace of 2^32", () => parseNamespace(2 ** 32), "an integer from 0 to"],
  ["on(an unknown type)", () => parseEventType("finall"), "got finall, want one of accused, .*final"],
  ["on('toString')", () => parseEventType("toString"), "want one of"],
  ["on() without a handler", () => checkHandler(untyped(undefined)), "a function"],
  ["inject(undefined)", () => checkFault(untyped(undefined)), "want a fault"],
  ["inject(a cut fault without seats)", () => checkFault(untyped({ type: "cut" })), "want a fault"],
  ["heal(undefined)", () => checkActiveFault(untyped(undefined)), "want a fault"],
])("%s throws a TypeError that says what is expected", (_, give, wanted) => {
  expect(give).toThrow(TypeError);
  expect(give).toThrow(new RegExp(wanted));
});

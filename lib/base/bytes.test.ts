import { expect, test } from "vitest";
import { fromHex, isHex, toHex, writeHex } from "./bytes";

test("toHex encodes every byte value as two digits, and fromHex reverses the encoding", () => {
  const all = Uint8Array.from({ length: 259 }, (_, i) => i);
  expect(toHex(all)).toBe(Buffer.from(all).toString("hex"));
  for (let length = 0; length < 20; length++)
    expect(fromHex(toHex(all.slice(7, 7 + length)))).toEqual(all.slice(7, 7 + length));
});

test("isHex rejects an odd number of digits, and characters that are not hex digits", () => {
  expect(["", "0", "00", "0g"].map((text) => isHex(text, text.length / 2))).toEqual([true, false, true, false]);
});

test.each(["0", "AB", "0g", "\u0130\u0131", " 1", "1٣"])(
  "decoding %j throws, because it is not pairs of lowercase hex digits",
  (text) => {
    expect(() => fromHex(text)).toThrow(RangeError);
    expect(() => writeHex(new Uint8Array(4), 1, text)).toThrow(RangeError);
  },
);

import { describe, expect, test } from "vitest";
import { codec } from "./codec";
import { namePart, ROOM_CODE, roomCodePart, tidyName, validateName, validateRecordedName } from "./names";

describe("P26: a display name", () => {
  test.each([
    ["one letter", "a"],
    ["40 letters of one byte", "a".repeat(40)],
    ["40 letters of two bytes", "я".repeat(40)],
    ["40 letters of three bytes", "分".repeat(40)],
    ["40 characters of four bytes", "🦀".repeat(40)],
    ["40 letters with a vowel sign each", "नि".repeat(40)],
    ["40 characters, of which two are emoji sequences", `${"a".repeat(38)}👨‍👩‍👧‍👦👋🏽`],
    ["blank in an existing table", "\u3164"],
    ["a composed letter", "\u00e9"],
    ["right-to-left letters, which need no mark", "שלום"],
    ["two words with a space", "Ada Lovelace"],
  ])("may be %s", (_, name) => {
    expect(validateRecordedName(name)).toBeUndefined();
    expect(codec("name", namePart).decode(codec("name", namePart).encode(name))).toEqual({ ok: true, value: name });
  });

  test.each([
    ["empty", "", "at least one character"],
    ["41 letters", "a".repeat(41), "41 characters"],
    ["41 letters of 2 bytes", "я".repeat(41), "41 characters"],
    ["a letter with 140 accents", `x${"\u0301\u0323".repeat(70)}`, "281 bytes"],
    ["a letter with a separate combining accent", "e\u0301", "normalization form C"],
    ["a Hangul syllable in pieces", "\u1112\u1161\u11ab", "normalization form C"],
    ["a line break", "a\nb", "control or direction"],
    ["NUL", "\0", "control or direction"],
    ["a C1 control", "\u0085", "control or direction"],
    ["a line separator", "\u2028", "control or direction"],
    ["a paragraph separator", "\u2029", "control or direction"],
    ["a lone surrogate", "\ud800", "control or direction"],
    ["a right-to-left override", "a\u202eb", "control or direction"],
    ["a left-to-right embedding", "a\u202ab", "control or direction"],
    ["text with a Unicode directional isolate", "a\u2066b", "control or direction"],
    ["text with the terminator of a Unicode directional isolate", "a\u2069b", "control or direction"],
    ["a left-to-right mark", "a\u200eb", "control or direction"],
    ["a right-to-left mark", "a\u200fb", "control or direction"],
    ["text with the invisible Arabic letter mark", "a\u061cb", "control or direction"],
  ])("may not be %s", (_, name, why) => {
    expect(validateRecordedName(name)).toContain(why);
    expect(() => codec("name", namePart).encode(name)).toThrow();
  });

  test("is validated by the decoder too", () => {
    const bytes = (text: string) => {
      const utf8 = Buffer.from(text, "utf8");
      return Uint8Array.from([0, 0, 0, utf8.length, ...utf8]);
    };
    expect(codec("name", namePart).decode(bytes("a\u202eb"))).toMatchObject({ ok: false });
    expect(codec("name", namePart).decode(bytes("e\u0301"))).toMatchObject({ ok: false });
    expect(codec("name", namePart).decode(bytes("ada"))).toEqual({ ok: true, value: "ada" });
  });
});

test.each(["\u3164", "\u2800", "\u200d", " "])(
  "the invisible name %j is refused for new use, but stays valid in existing records",
  (name) => {
    expect(validateName(name)).toBe("got a name without visible characters");
    expect(validateRecordedName(name)).toBeUndefined();
  },
);

describe("normalizing a typed name", () => {
  test.each([
    ["composes a letter and its combining accent", "Ame\u0301lie", "Am\u00e9lie"],
    ["composes a Hangul syllable", "\u1112\u1161\u11ab", "\ud55c"],
    ["trims and collapses whitespace", "  Ada \u00a0Lovelace\n", "Ada Lovelace"],
    ["removes invisible marks", "\ufeff\u200eשלום\u200f", "שלום"],
    ["keeps a zero-width non-joiner that Persian needs", "می\u200cخواهم", "می\u200cخواهم"],
    ["keeps an emoji sequence", "👨‍👩‍👧", "👨‍👩‍👧"],
    ["removes text direction controls", "\u202bNoa\u202c \u2068Levi\u2069", "Noa Levi"],
    ["removes an invisible mark between a letter and its accent", "Zoe\u200e\u0308", "Zo\u00eb"],
    ["keeps a flag emoji with tag characters", "🏴\u{e0067}\u{e0062}\u{e007f}", "🏴\u{e0067}\u{e0062}\u{e007f}"],
    ["leaves an empty name empty", "", ""],
    ["turns a lone space into an empty name", " ", ""],
    ["turns a lone zero-width space into an empty name", "\u200b", ""],
    ["turns a lone zero-width joiner into an empty name", "\u200d", ""],
    ["turns a lone Hangul filler into an empty name", "\u3164", ""],
    ["turns a blank braille character into an empty name", "\u2800", ""],
  ])("%s", (_, typed, name) => expect(tidyName(typed)).toBe(name));
});

describe("a room code", () => {
  test.each([["0123456Z"], ["ABCDEFGH"], ["JKMNPQRS"], ["TVWXYZ99"]])("may be %s", (code) => {
    expect(ROOM_CODE.test(code)).toBe(true);
    expect(codec("code", roomCodePart).encode(code)).toHaveLength(12);
  });

  test.each([
    ["ABCDEFG"],
    ["ABCDEFGHJ"],
    ["abcdefgh"],
    ["ABCDEFGI"],
    ["ABCDEFGL"],
    ["ABCDEFGO"],
    ["ABCDEFGU"],
    ["ABCDEFG "],
  ])("is rejected unless it is 8 upper-case characters of Crockford's base 32: %j", (code) => {
    expect(ROOM_CODE.test(code)).toBe(false);
    expect(() => codec("code", roomCodePart).encode(code)).toThrow();
  });
});

/** Names of rooms and validators as users enter them (P26), and the code of a room. */
import { CODE } from "@/lib/base/pasted";
import { type Part, refine, textUpTo } from "./codec";

/**
 * The longest name, in characters as users see them. Accents and vowel signs add nothing to the length, and an emoji
 * that is joined from several parts counts as one character.
 */
const NAME_CHARS_MAX = 40;
/**
 * The longest name in UTF-8 bytes. A name has at most 40 characters (`NAME_CHARS_MAX`), which take up to 160 bytes. The
 * other 96 bytes are for vowel signs, accents and the parts of joined emoji, which do not count as characters. The byte
 * limit cannot be much higher, because a genesis and a room snapshot each contain many names and have size limits of
 * their own.
 */
const NAME_BYTES_MAX = 256;
/** Control characters, line breaks, and direction marks, which can make one name look like another. */
const FORBIDDEN = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\u061C\u200E\u200F\u202A-\u202E\u2066-\u2069]/u;
/**
 * The invisible characters that `tidyName` removes, because no writing system needs them between letters. They are the
 * text direction controls, zero-width spaces, the soft hyphen, and the placeholder for a picture in copied text.
 * Joiners, variation selectors and the tag characters of flag emoji are not removed.
 */
const UNSEEN = /[\u00AD\u061C\u200B\u200E\u200F\u202A-\u202E\u2060-\u206F\uFEFF\uFFF9-\uFFFC]/g;
const BLANK = /^[\p{Z}\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}\u2800]*$/u;

/**
 * Normalises a typed or pasted name to the form in which names are compared and signed; empty if no character of it is
 * visible. {@link validateName} checks the result.
 */
export function tidyName(typed: string): string {
  // Unicode normalization (NFC) comes last. An invisible character between a letter and its accent would keep NFC from
  // combining the two, so such characters are removed first.
  const name = typed
    .replace(UNSEEN, "")
    .replace(/[\s\u0085]+/g, " ")
    .trim()
    .normalize("NFC");
  return BLANK.test(name) ? "" : name;
}

/**
 * What is wrong with a new name, or undefined. The name must have a visible character, and must pass
 * `validateRecordedName`.
 */
export const validateName = (name: string): string | undefined =>
  name !== "" && BLANK.test(name) ? "got a name without visible characters" : validateRecordedName(name);

/**
 * What is wrong with a name in signed data such as a genesis, or undefined. The name must have 1 to 40 characters, be
 * in Unicode form NFC, and have no control or text direction characters. A name without visible characters is accepted
 * here, because some existing genesis records contain such names.
 */
export function validateRecordedName(name: string): string | undefined {
  if (name === "") return "got an empty name, want at least one character";
  const count = characters(name);
  if (count > NAME_CHARS_MAX) return `got a name of ${count} characters, want at most ${NAME_CHARS_MAX}`;
  const size = utf8Length(name);
  if (size > NAME_BYTES_MAX) return `got a name that takes ${size} bytes, want at most ${NAME_BYTES_MAX}`;
  if (name !== name.normalize("NFC")) return "got a name that is not in Unicode normalization form C";
  if (FORBIDDEN.test(name)) return "got a name with control or direction characters";
  return undefined;
}

/** The pattern of a room code: 8 characters of Crockford's base32, which allow about 10¹² rooms. */
export const ROOM_CODE = CODE;

export const namePart: Part<string> = refine(textUpTo(NAME_BYTES_MAX), validateRecordedName);

export const roomCodePart: Part<string> = refine(textUpTo(8), (code) =>
  ROOM_CODE.test(code) ? undefined : `got room code ${code}, want 8 characters of Crockford base32`,
);

/**
 * Counts the characters of a name. All nodes must agree on whether a name is valid, so the count must be the same in
 * every browser. That rules out the standard tool, Intl.Segmenter, whose results differ between browsers.
 */
const characters = (name: string): number =>
  name.length <= NAME_CHARS_MAX
    ? name.length
    : [...name.replace(/\u200D./gsu, "").replace(/[\p{M}\p{Emoji_Modifier}\u200C]/gu, "")].length;

/** Length in UTF-8; a lone surrogate counts as the three bytes of U+FFFD. */
function utf8Length(text: string): number {
  let size = 0;
  for (const character of text) {
    const point = character.codePointAt(0) as number;
    size += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
  }
  return size;
}

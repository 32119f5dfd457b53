/**
 * Decodes the text files that people edit or save again: UTF-8, or UTF-16 with a byte order mark. Shells on Windows append
 * in their own encoding, whatever the file has. Nothing marks where such a part begins, so a mixed file is refused.
 */
import { err, ok, type Result } from "./result";

/** Every runtime has it, but this folder is compiled without their types. */
declare const TextDecoder: new (encoding: string) => { decode(bytes: Uint8Array): string };

export const MIXED_ENCODINGS =
  "got UTF-8 mixed with UTF-16, as >> in a Windows shell can leave it: retype the appended lines, and save the file as UTF-8";
const UNMARKED = "got text in UTF-16, want UTF-8: save the file as UTF-8";
const UTF32 = "got text in UTF-32, want UTF-8: save the file as UTF-8";

/** UTF-16 that was read as UTF-8: every other byte of ASCII text is zero. */
const UTF16_AS_UTF8 = /(?:[\n\r -~]\0){2}/;
/**
 * The end of a UTF-8 line that was read as UTF-16LE. CR LF becomes an unassigned character, and so does every later line end if the
 * line has an odd length. A lone LF becomes one letter of Gurmukhi or Gujarati, directly after two symbols or an East Asian character.
 * One symbol is not enough, because Punjabi has prices such as ₹੫.
 */
export const UTF8_AS_UTF16 = /[\u0a00\u0a0d]|(?:[\u2020-\ufdff]{2}|[\u3000-\ufdff])[\u0a20-\u0abf](?![\u0a01-\u0aff])/u;

/** The text of a file, without its byte order mark. An error never quotes the file, which may hold a secret. */
export function textOfFile(bytes: Uint8Array): Result<string, string> {
  const text = uncheckedTextOf(bytes);
  // PowerShell's `-Encoding UTF32`: its byte order mark begins like that of UTF-16LE.
  if (encodingOf(bytes) === "utf-16le" && text.startsWith("\0")) return err(UTF32);
  // In UTF-16BE, the CR LF of an appended UTF-8 line becomes a letter of Malayalam, so only the end of the file counts.
  if (encodingOf(bytes) === "utf-16be" && text.endsWith("\u0d0a")) return err(MIXED_ENCODINGS);
  if (encodingOf(bytes) !== "utf-8")
    return bytes.length % 2 === 1 || UTF8_AS_UTF16.test(text) ? err(MIXED_ENCODINGS) : ok(text);
  return UTF16_AS_UTF8.test(text) ? err(utf16Fault(text)) : ok(text);
}

/** For a reader that uses only a part of the file, and checks that part itself. */
export const uncheckedTextOf = (bytes: Uint8Array): string => new TextDecoder(encodingOf(bytes)).decode(bytes);

/** @param start at least the first two bytes of a file */
export function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

/** @param text a JSON file that the caller has already read as UTF-8 */
export function savedText(text: string): Result<string, string> {
  // No JSON holds a zero.
  if (text.includes("\0")) return err(utf16Fault(text));
  return ok(text.startsWith("\uFEFF") ? text.slice(1) : text);
}

/** In UTF-16, ASCII text has no three bytes in a row without a zero. */
const utf16Fault = (text: string): string => (/[\n\r -~]{3}/.test(text) ? MIXED_ENCODINGS : UNMARKED);

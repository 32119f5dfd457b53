/**
 * Decodes a payload for display. Payloads are untrusted: they are displayed as text and never interpreted, and
 * characters that could disguise the text (control characters, bidirectional marks) are displayed as escapes. JSON gets
 * line breaks and indents; its digits and keys stay as they were written.
 */

import { toHex } from "@/lib/base/bytes";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";

export interface Decoded {
  readonly kind: "json" | "text" | "bytes";
  readonly text: string;
  /** The text was cut. */
  readonly isCut: boolean;
  /** Invisible characters were replaced by escapes. */
  readonly hasMarks: boolean;
}

/** Characters of a payload that are displayed until somebody asks for all of it. */
const DISPLAYED_CHARS_MAX = 4_000;

/** The forms in which a payload can be displayed, the most readable one first. */
export function formsOf(payload: Uint8Array): readonly [Decoded["kind"], ...Decoded["kind"][]] {
  const text = payloadText(payload);
  if (text === null) return ["bytes"];
  return isJson(text) ? ["json", "text", "bytes"] : ["text", "bytes"];
}

/** @param form one of its forms; default: the most readable one */
export function decodePayload(
  payload: Uint8Array,
  charsMax: number = DISPLAYED_CHARS_MAX,
  form?: Decoded["kind"],
): Decoded {
  const text = form === "bytes" ? null : payloadText(payload);
  if (text === null) {
    const isCut = 2 * payload.length > charsMax;
    return { kind: "bytes", text: toHex(payload.subarray(0, charsMax / 2)), isCut, hasMarks: false };
  }
  const isObject = form !== "text" && isJson(text);
  const readable = isObject && !text.includes("\n") ? laidOut(text, charsMax) : text;
  const displayed = withEscapes(readable);
  return {
    kind: isObject ? "json" : "text",
    text: beginningOf(displayed, charsMax),
    isCut: displayed.length > charsMax,
    hasMarks: displayed !== readable,
  };
}

/** A payload on one line. */
export function payloadLine(payload: Uint8Array, charsMax: number): Pick<Decoded, "kind" | "text"> {
  const text = payloadText(payload);
  const line = lineOf(text ?? toHex(payload.subarray(0, charsMax)), charsMax);
  return { kind: text === null ? "bytes" : isJson(text) ? "json" : "text", text: line };
}

/** The beginning of a text on one line. */
export function lineOf(text: string, charsMax: number): string {
  const line = withEscapes(text.slice(0, charsMax + 1));
  return (line.length > charsMax ? `${beginningOf(line, charsMax)}…` : line).replace(/\s+/g, " ");
}

/** The whole payload for the clipboard: text unchanged, anything else as hexadecimal. */
export const payloadCopy = (payload: Uint8Array, form?: Decoded["kind"]): string =>
  (form === "bytes" ? null : payloadText(payload)) ?? toHex(payload);

/** Cuts the text without splitting a surrogate pair. */
const beginningOf = (text: string, charsMax: number): string =>
  text.length <= charsMax ? text : text.slice(0, charsMax).replace(/[\ud800-\udbff]$/, "");

/** Null if the bytes are not text. */
export function payloadText(bytes: Uint8Array): string | null {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
    return BINARY.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** Only objects and lists count as JSON: a number, a word, or JSON beyond the limits is plain text. */
function isJson(text: string): boolean {
  if (!/^\s*[[{]/.test(text)) return false;
  try {
    boundedJson(text, JSON_LIMITS.message);
    return true;
  } catch {
    return false;
  }
}

/** A string, a punctuation character, or a number or word. */
const JSON_TOKENS = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s"{}[\],:]+/g;
/** Deeper values are not indented further, so that lines stay short. */
const INDENTS_MAX = 16;

/** @param json valid @param charsMax the result may end after this many characters */
function laidOut(json: string, charsMax: number): string {
  let text = "";
  let depth = 0;
  let before = "";
  for (const [token] of json.matchAll(JSON_TOKENS)) {
    const closes = token === "}" || token === "]";
    const isFirst = before === "{" || before === "[";
    if (closes) depth--;
    if (before === "," || (before !== "" && isFirst !== closes && (isFirst || closes)))
      text += `\n${"  ".repeat(Math.min(depth, INDENTS_MAX))}`;
    text += before === ":" ? ` ${token}` : token;
    if (token === "{" || token === "[") depth++;
    before = token;
    if (text.length > charsMax) break;
  }
  return text;
}

/** C0 controls other than tab and line ends do not occur in text. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: These are what is looked for.
const BINARY = /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/;
/** C1 controls, invisible and bidirectional marks, tags (Unicode TR36 §2.5), which can disguise text. */
const DISGUISING =
  /[\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\u{e0000}-\u{e007f}]/gu;
/** Characters after which a joiner is legitimate (Unicode TR31 §2.3). */
const JOINED =
  /\ufe0f|[\p{Extended_Pictographic}\p{Emoji_Modifier}\p{scx=Arab}\p{scx=Syrc}\p{scx=Mong}\p{scx=Deva}\p{scx=Beng}\p{scx=Guru}\p{scx=Gujr}\p{scx=Orya}\p{scx=Taml}\p{scx=Telu}\p{scx=Knda}\p{scx=Mlym}\p{scx=Sinh}\p{scx=Khmr}\p{scx=Mymr}]/u;
/** The flag of a region is a black flag followed by tag characters. */
const FLAG = /\u{1f3f4}[\u{e0000}-\u{e007f}]*$/u;

const withEscapes = (text: string): string =>
  text.replace(DISGUISING, (mark, at: number) => {
    const before = text.slice(Math.max(0, at - 16), at);
    // Chromium 156 does not match an emoji with a class right before `$`, so the last character is tested separately.
    const isJoined = JOINED.test([...before].at(-1) ?? "");
    if (mark === "\u200c" || mark === "\u200d" ? isJoined : mark.length > 1 && FLAG.test(before)) return mark;
    return `\\u${(mark.codePointAt(0) ?? 0).toString(16).padStart(4, "0")}`;
  });

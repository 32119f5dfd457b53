/**
 * Reads protocol data from parsed JSON, as found in proof files and gateway responses. Bytes and IDs are lower-case
 * hexadecimal, and fields have the same names as in the code. In this file, a "form" is a parser: it takes any value
 * and returns the typed result, or throws {@link Misformed}.
 */
import { type Bytes, fromHex, isHex } from "@/lib/base/bytes";

/**
 * A parser for one JSON value. It returns the typed value, or throws {@link Misformed}.
 * @param at the path of the value, for error messages, e.g. `headers[2].round`
 */
export type Form<T> = (value: unknown, at: string, unknownFields: UnknownFields) => T;

/**
 * How a parser treats unknown fields. In a proof file they are refused, because they could mislead a person who reads
 * the file. In a gateway's response they are ignored, because a newer gateway may add fields.
 */
export type UnknownFields = "refused" | "ignored";

/** The error that a parser throws for an invalid value. Its message reads "got X, want Y". */
export class Misformed extends Error {
  override readonly name = "Misformed";
}

export function refuseForm(at: string, got: unknown, want: string): never {
  const shown = got === undefined ? "none" : (JSON.stringify(got) ?? String(got));
  const cut = shown.length > SHOWN ? `${shown.slice(0, SHOWN)}…` : shown;
  throw new Misformed(`got ${at === "" ? cut : `${at} ${cut}`}, want ${want}`);
}

/** The maximum number of characters of an invalid value that an error message quotes. */
const SHOWN = 40;

export const integer =
  (min: number, max: number): Form<number> =>
  (value, at) =>
    typeof value === "number" && Number.isSafeInteger(value) && value >= min && value <= max
      ? value
      : refuseForm(at, value, `an integer from ${min} to ${max}`);

export const text =
  (charsMax: number): Form<string> =>
  (value, at) =>
    typeof value === "string" && value.length <= charsMax
      ? value
      : refuseForm(at, value, `a text of at most ${charsMax} characters`);

export const flag: Form<boolean> = (value, at) =>
  typeof value === "boolean" ? value : refuseForm(at, value, "true or false");

export const word =
  <const T extends string>(...words: readonly T[]): Form<T> =>
  (value, at) =>
    words.find((known) => known === value) ?? refuseForm(at, value, words.join(" or "));

/** Parses a 32-byte ID, which stays a hexadecimal string. */
export const id =
  <T extends string>(): Form<T> =>
  (value, at) =>
    typeof value === "string" && isHex(value, 32)
      ? (value as T)
      : refuseForm(at, value, "64 lower-case hexadecimal digits");

export const bytes =
  (length: number): Form<Bytes> =>
  (value, at) =>
    typeof value === "string" && isHex(value, length)
      ? fromHex(value)
      : refuseForm(at, value, `${2 * length} lower-case hexadecimal digits`);

export const bytesUpTo =
  (max: number): Form<Bytes> =>
  (value, at) =>
    (typeof value === "string" && value.length <= 2 * max ? decoded(value) : null) ??
    refuseForm(at, value, `lower-case hexadecimal digits of at most ${max} bytes`);

/**
 * Decodes hexadecimal text, or returns null if the text is invalid. It does not call `isHex` first, because that would
 * be a second pass over a payload that can be long.
 */
function decoded(hex: string): Bytes | null {
  try {
    return fromHex(hex);
  } catch {
    return null;
  }
}

export const list =
  <T>(max: number, item: Form<T>): Form<readonly T[]> =>
  (value, at, unknownFields) =>
    Array.isArray(value) && value.length <= max
      ? value.map((each, i) => item(each, `${at}[${i}]`, unknownFields))
      : refuseForm(at, Array.isArray(value) ? `${value.length} entries` : value, `a list of at most ${max}`);

/** Wraps a parser so that it accepts a null or missing value, and returns null for it. */
export const orNull =
  <T>(form: Form<T>): Form<T | null> =>
  (value, at, unknownFields) =>
    value === null || value === undefined ? null : form(value, at, unknownFields);

export function fields<T extends object>(forms: { readonly [K in keyof T]: Form<T[K]> }): Form<T> {
  const names = Object.keys(forms) as (keyof T & string)[];
  return (value, at, unknownFields) => {
    if (typeof value !== "object" || value === null || Array.isArray(value))
      return refuseForm(at, value, `an object with ${names.join(", ")}`);
    const given = value as Readonly<Record<string, unknown>>;
    const place = (name: string): string => (at === "" ? name : `${at}.${name}`);
    if (unknownFields === "refused") {
      const unknown = Object.keys(given).find((name) => !names.some((known) => known === name));
      if (unknown !== undefined) throw new Misformed(`got ${place(unknown.slice(0, SHOWN))}, want no such field`);
    }
    const read: Partial<T> = {};
    for (const name of names)
      read[name] = forms[name](Object.hasOwn(given, name) ? given[name] : undefined, place(name), unknownFields);
    return read as T;
  };
}

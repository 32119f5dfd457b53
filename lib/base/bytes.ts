/**
 * Byte strings: the few operations everything else needs. Hexadecimal is lower case and strict, so that one byte
 * string has exactly one spelling and ids can be compared with `===`.
 */
import { nodeBuffer } from "./builtins";

export type Bytes = Uint8Array<ArrayBuffer>;

/** For a program's arguments. `instanceof` refuses the bytes of another frame, and under jsdom those of `TextEncoder` and `Buffer`. */
export const isBytes = (value: unknown): value is Uint8Array =>
  Object.prototype.toString.call(value) === "[object Uint8Array]";

/** The character codes of the hexadecimal digits. */
const DIGITS = Uint8Array.from("0123456789abcdef", (digit) => digit.charCodeAt(0));

/**
 * Ids are made, compared and looked up by the thousand. A string that is made at once takes less time than one that is
 * joined of pieces, since looking that up puts its pieces together first.
 */
export function toHex(bytes: Uint8Array): string {
  if (scratch !== undefined && bytes.length <= scratch.length) {
    scratch.set(bytes);
    return scratch.toString("hex", 0, bytes.length);
  }
  let hex = "";
  let i = 0;
  for (; i + ID_BYTES <= bytes.length; i += ID_BYTES) {
    for (let k = 0; k < ID_BYTES; k++) {
      codes[2 * k] = high(bytes[i + k] as number);
      codes[2 * k + 1] = low(bytes[i + k] as number);
    }
    hex += String.fromCharCode.apply(null, codes);
  }
  for (; i < bytes.length; i++) hex += String.fromCharCode(high(bytes[i] as number), low(bytes[i] as number));
  return hex;
}

/** A copy costs less than a view, for which V8 would have to move a small array out of its heap. */
const scratch = nodeBuffer?.Buffer.from(new Uint8Array(4_096));

const high = (byte: number): number => DIGITS[byte >> 4] as number;
const low = (byte: number): number => DIGITS[byte & 15] as number;

const ID_BYTES = 32;
const codes: number[] = Array(2 * ID_BYTES).fill(0);

export const isHex = (text: string, byteLength: number): boolean =>
  text.length === 2 * byteLength && Number.isInteger(byteLength) && /^[0-9a-f]*$/.test(text);

/** Parses lower-case hexadecimal. @throws RangeError on anything else: use {@link isHex} at a door. */
export function fromHex(hex: string): Bytes {
  const bytes = new Uint8Array(hex.length >> 1);
  writeHex(bytes, 0, hex);
  return bytes;
}

/** {@link fromHex} into a larger byte string, from `at` on. */
export function writeHex(into: Uint8Array, at: number, hex: string): void {
  let wrong = 0;
  for (let i = 0; i < hex.length >> 1; i++) {
    const first = hex.charCodeAt(2 * i);
    const second = hex.charCodeAt(2 * i + 1);
    const byte = ((NIBBLES[first & 0xff] as number) << 4) | (NIBBLES[second & 0xff] as number);
    wrong |= first | second | byte;
    into[at + i] = byte;
  }
  if (wrong > 0xff || (hex.length & 1) === 1)
    throw new RangeError(`got ${hex.slice(0, 80)}, want lower-case hexadecimal`);
}

/** The value of each digit, by its character code. Any other character has a value that fits no byte. */
const NIBBLES = new Uint16Array(256).fill(0x100);
for (const [value, digit] of DIGITS.entries()) NIBBLES[digit] = value;

export function concatBytes(...parts: readonly Uint8Array[]): Bytes {
  let length = 0;
  for (let i = 0; i < parts.length; i++) length += (parts[i] as Uint8Array).length;
  const whole = new Uint8Array(length);
  for (let i = 0, at = 0; i < parts.length; i++) {
    const part = parts[i] as Uint8Array;
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Not constant-time: nothing secret is compared in this project. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Lexicographic order, shorter first on a common prefix: negative, zero or positive. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

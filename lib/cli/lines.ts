/**
 * Splits a byte stream into lines. Only "\n" ends a line; U+2028 and similar characters are ordinary text. A carriage
 * return before the "\n", and a byte order mark before the first line, are removed. Input with a UTF-16 byte order mark
 * is converted to UTF-8.
 */

import { type Bytes, concatBytes } from "@/lib/base/bytes";
import { encodingOf, MIXED_ENCODINGS, UTF8_AS_UTF16 } from "@/lib/base/savedText";

export interface Line {
  readonly bytes: Bytes;
  /** The full length of the line in bytes. If it exceeds `bytesMax`, `bytes` holds only the beginning. */
  readonly length: number;
}

interface Input {
  isUtf16: boolean;
  /** The input has ended with half of a UTF-16 character. */
  isOdd: boolean;
}

const LF = 0x0a;
const CR = 0x0d;

/**
 * @param bytesMax the maximum number of bytes kept per line
 * @throws Error at the first line that was appended in another encoding, because a transaction cannot be undone
 */
export async function* linesOf(chunks: AsyncIterable<Uint8Array>, bytesMax: number): AsyncGenerator<Line> {
  let parts: Uint8Array[] = [];
  let held = 0;
  let length = 0;
  let count = 0;
  const input: Input = { isUtf16: false, isOdd: false };
  const add = (part: Uint8Array): void => {
    const kept = part.subarray(0, bytesMax - held);
    if (kept.length > 0) parts.push(kept);
    held += kept.length;
    length += part.length;
  };
  const line = (): Line => {
    const bytes = concatBytes(...parts);
    const isMixed = input.isUtf16 ? UTF8_AS_UTF16.test(new TextDecoder().decode(bytes)) : endsInUtf16(bytes);
    count++;
    if (isMixed || input.isOdd) throw new Error(`line ${count}: ${MIXED_ENCODINGS}`);
    const isEnded = length === held && bytes.at(-1) === CR;
    const whole = { bytes: isEnded ? bytes.subarray(0, -1) : bytes, length: isEnded ? length - 1 : length };
    [parts, held, length] = [[], 0, 0];
    return whole;
  };
  for await (const chunk of asUtf8(chunks, input)) {
    let from = 0;
    for (let end = chunk.indexOf(LF); end >= 0; end = chunk.indexOf(LF, from)) {
      add(chunk.subarray(from, end));
      yield line();
      from = end + 1;
    }
    add(chunk.subarray(from));
  }
  if (length > 0 || input.isOdd) yield line();
}

/** In UTF-16LE, the first three bytes of CR LF are 0D 00 0A. Other zeros are allowed, because a line may be binary. */
const endsInUtf16 = (line: Uint8Array): boolean => line.at(-2) === CR && line.at(-1) === 0;

/** The byte order marks. */
const MARKS = [
  [0xef, 0xbb, 0xbf],
  [0xff, 0xfe],
  [0xfe, 0xff],
];

/** @param input is updated as the stream is read */
async function* asUtf8(chunks: AsyncIterable<Uint8Array>, input: Input): AsyncGenerator<Uint8Array> {
  let begun: Uint8Array | null = new Uint8Array(0);
  let decoder: TextDecoder | null = null;
  const encoder = new TextEncoder();
  for await (const chunk of chunks) {
    let text = chunk;
    if (begun !== null) {
      begun = concatBytes(begun, chunk);
      const some: Uint8Array = begun;
      // Typed text is passed on at once; only bytes that may begin a byte order mark wait for the next ones.
      if (MARKS.some((mark) => some.length < mark.length && some.every((byte, i) => byte === mark[i]))) continue;
      input.isUtf16 = encodingOf(some) !== "utf-8";
      if (input.isUtf16) decoder = new TextDecoder(encodingOf(some));
      text = some.subarray(MARKS.find((mark) => mark.every((byte, i) => byte === some[i]))?.length ?? 0);
      begun = null;
    }
    yield decoder === null ? text : encoder.encode(decoder.decode(text, { stream: true }));
  }
  if (begun !== null) yield begun;
  input.isOdd = Boolean(decoder?.decode());
}

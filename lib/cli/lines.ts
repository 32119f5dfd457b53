/**
 * Splits a byte stream into lines. Only "\n" ends a line; U+2028 and similar characters are ordinary text. A carriage
 * return before the "\n", and byte order marks at the start of a line, are removed: each of several joined files can
 * have a mark. Input with a UTF-16 byte order mark is converted to UTF-8.
 */

import { getBOMEncoding } from "@exodus/bytes/encoding-browser.js";
import { type Bytes, concatBytes } from "@/lib/base/bytes";

export interface Line {
  readonly bytes: Bytes;
  /** The full length of the line in bytes. If it exceeds `bytesMax`, `bytes` holds only the beginning. */
  readonly length: number;
}

const LF = 0x0a;
const CR = 0x0d;

/**
 * @param bytesMax the maximum number of bytes kept per line
 * @throws Error if input that begins as UTF-16 is not valid UTF-16, or does not end with a line break
 */
export async function* linesOf(chunks: AsyncIterable<Uint8Array>, bytesMax: number): AsyncGenerator<Line> {
  let parts: Uint8Array[] = [];
  let held = 0;
  let length = 0;
  const add = (part: Uint8Array): void => {
    const kept = part.subarray(0, bytesMax - held);
    if (kept.length > 0) parts.push(kept);
    held += kept.length;
    length += part.length;
  };
  const line = (): Line => {
    let bytes = concatBytes(...parts);
    const isEnded = length === held && bytes.at(-1) === CR;
    for (; getBOMEncoding(bytes) === "utf-8"; length -= MARK_BYTES) bytes = bytes.subarray(MARK_BYTES);
    const whole = { bytes: isEnded ? bytes.subarray(0, -1) : bytes, length: isEnded ? length - 1 : length };
    [parts, held, length] = [[], 0, 0];
    return whole;
  };
  for await (const chunk of asUtf8(chunks)) {
    let from = 0;
    for (let end = chunk.indexOf(LF); end >= 0; end = chunk.indexOf(LF, from)) {
      add(chunk.subarray(from, end));
      yield line();
      from = end + 1;
    }
    add(chunk.subarray(from));
  }
  const last = line();
  if (last.length > 0) yield last;
}

/** The length of UTF-8's byte order mark, which is the longest. */
const MARK_BYTES = 3;

/** Input without a UTF-16 byte order mark is not decoded, because a line may be binary. */
async function* asUtf8(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let begun: Uint8Array | null = new Uint8Array(0);
  let decoder: TextDecoder | null = null;
  let [size, isLineOpen] = [0, false];
  const encoder = new TextEncoder();
  for await (let chunk of chunks) {
    size += chunk.length;
    if (begun !== null) {
      begun = concatBytes(begun, chunk);
      // A short line that was typed does not wait for the next one.
      if (begun.length < MARK_BYTES && !begun.includes(LF)) continue;
      const encoding = getBOMEncoding(begun);
      if (encoding?.startsWith("utf-16")) decoder = new TextDecoder(encoding, { fatal: true });
      [chunk, begun] = [begun, null];
    }
    if (decoder !== null) chunk = encoder.encode(decoder.decode(chunk, { stream: true }));
    if (chunk.length > 0) isLineOpen = chunk.at(-1) !== LF;
    yield chunk;
  }
  if (begun !== null && getBOMEncoding(begun) === null) yield begun;
  // Text that a shell has appended in UTF-8 decodes to one line without an end, and a transaction cannot be undone.
  if (decoder !== null && (isLineOpen || size % 2 === 1))
    throw new Error("got UTF-16 that does not end with a line break: check the last line in an editor, and end it");
}

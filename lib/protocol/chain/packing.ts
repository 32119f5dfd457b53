/**
 * The low-level byte writer and reader that codec.ts builds on. All fields of a value are written into one shared
 * buffer, which avoids an allocation for each field. The functions here check the bounds, so a schema can neither read
 * past the end of its input nor write a number that does not fit.
 */
import type { Bytes } from "@/lib/base/bytes";

export interface Writer {
  bytes: Uint8Array;
  /** The number of bytes written so far. */
  at: number;
}

export interface Reader {
  readonly bytes: Uint8Array;
  at: number;
}

/**
 * The encoder and decoder of one type of value. Parts are composed into schemas (codec.ts). The encoding is canonical:
 * a value always encodes to the same bytes, and no other bytes decode to that value.
 */
export interface Part<T> {
  /** @throws RangeError if the value breaks a bound */
  write(writer: Writer, value: T): void;
  /** @throws RangeError if the bytes do not encode a value of this part */
  read(reader: Reader): T;
}

/** The initial size of the write buffer. Most messages fit, and a larger message makes the buffer grow. */
const SCRATCH_BYTES = 16 * 1024;
/** The largest write buffer that `packed` keeps for its next call. A buffer that has grown larger is discarded. */
const KEPT_BYTES_MAX = 1024 * 1024;
/** The shared write buffer. It is null while in use, so that a nested call of `packed` allocates its own buffer. */
let scratch: Uint8Array | null = new Uint8Array(SCRATCH_BYTES);

export const pack = <T>(part: Part<T>, value: T): Bytes => packed(part, value, (bytes) => bytes.slice());

/**
 * Encodes the value, and returns the result of calling `use` on the bytes. The bytes are valid only during that call.
 */
export function packed<T, R>(part: Pick<Part<T>, "write">, value: T, use: (bytes: Bytes) => R): R {
  const own = scratch ?? new Uint8Array(SCRATCH_BYTES);
  scratch = null;
  const writer: Writer = { bytes: own, at: 0 };
  try {
    part.write(writer, value);
    return use(writer.bytes.subarray(0, writer.at) as Bytes);
  } finally {
    scratch = writer.bytes.length <= KEPT_BYTES_MAX ? writer.bytes : own;
  }
}

/**
 * Decodes one value from the bytes.
 * @throws RangeError unless the bytes encode exactly one value of this part, with no trailing bytes
 */
export function unpack<T>(part: Part<T>, bytes: Uint8Array): T {
  const reader: Reader = { bytes, at: 0 };
  const value = part.read(reader);
  if (reader.at !== bytes.length) throw new RangeError(`got ${bytes.length - reader.at} bytes after its end`);
  return value;
}

/** Reserves the next `length` bytes of the writer, and returns their offset. Grows the buffer if necessary. */
export function claim(writer: Writer, length: number): number {
  const { at } = writer;
  const end = at + length;
  if (end > writer.bytes.length) {
    const larger = new Uint8Array(Math.max(end, 2 * writer.bytes.length));
    larger.set(writer.bytes.subarray(0, at));
    writer.bytes = larger;
  }
  writer.at = end;
  return at;
}

/** Consumes the next `length` bytes of the reader, and returns their offset. */
export function advance(reader: Reader, length: number): number {
  const { at } = reader;
  if (length > reader.bytes.length - at)
    throw new RangeError(`got ${reader.bytes.length - at} bytes more, want ${length}`);
  reader.at = at + length;
  return at;
}

export function writeU8(writer: Writer, value: number): void {
  if ((value & 0xff) !== value) throw new RangeError(`got ${value}, want an integer of 8 bits`);
  const at = claim(writer, 1);
  writer.bytes[at] = value;
}

/** Writes an unsigned 32-bit integer in big-endian order, the byte order of the whole protocol. */
export function writeU32(writer: Writer, value: number): void {
  if (value >>> 0 !== value) throw new RangeError(`got ${value}, want an integer of 32 bits`);
  const at = claim(writer, 4);
  const { bytes } = writer;
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

export function readU32(reader: Reader): number {
  const at = advance(reader, 4);
  const { bytes } = reader;
  const high = ((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16);
  return (high | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number)) >>> 0;
}

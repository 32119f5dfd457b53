/**
 * The protocol's canonical binary encoding. A `Part<T>` writes and reads one type of value, and combinators such as
 * `struct` and `listUpTo` compose parts into the schema of a message. Every value has exactly one encoding. For any
 * other bytes, `decode` returns a `Rejection`; it never throws. lib/protocol/wire builds its messages from the same
 * parts.
 */
import { utf8 } from "@scure/base";
import type { Brand } from "@/lib/base/brand";
import { type Bytes, toHex, writeHex } from "@/lib/base/bytes";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import {
  advance,
  claim,
  type Part,
  pack,
  type Reader,
  readU32,
  unpack,
  type Writer,
  writeU8,
  writeU32,
} from "./packing";
import { type Rejection, reject } from "./rejection";

export type { Part } from "./packing";

/** A 32-byte SHA-256 value as 64 lower-case hexadecimal digits. */
export type Hash = Brand<string, "Hash">;

export interface Codec<T> {
  /** @throws if `value` breaks a bound of the schema, which is a bug of the caller. */
  encode(value: T): Bytes;
  decode(bytes: Uint8Array): Result<T, Rejection>;
}

/** Turns a schema into a codec. Trailing bytes are refused. */
export function codec<T>(name: string, part: Part<T>): Codec<T> {
  return {
    encode: (value) => pack(part, value),
    decode(bytes) {
      try {
        return ok(unpack(part, bytes));
      } catch (cause) {
        const why = messageOf(cause);
        return err(reject("malformed", `got ${bytes.length} bytes that are no ${name} (${why.slice(0, 160)})`));
      }
    },
  };
}

export const u8: Part<number> = { write: writeU8, read: (reader) => reader.bytes[advance(reader, 1)] as number };
export const u32: Part<number> = { write: writeU32, read: readU32 };

/** Unsigned 64-bit, values above 2⁵³ − 1 are refused (P26). */
export const u64: Part<number> = {
  write(writer, value) {
    if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`got ${value}, want an integer up to 2^53 - 1`);
    writeU32(writer, Math.floor(value / 2 ** 32));
    writeU32(writer, value % 2 ** 32);
  },
  read(reader) {
    const value = readU32(reader) * 2 ** 32 + readU32(reader);
    if (!Number.isSafeInteger(value)) throw new RangeError(`got ${value}, want at most 2^53 - 1`);
    return value;
  },
};

export const flag: Part<boolean> = {
  write: (writer, value) => writeU8(writer, value ? 1 : 0),
  read(reader) {
    const value = u8.read(reader);
    if (value > 1) throw new RangeError(`got ${value}, want 0 or 1`);
    return value === 1;
  },
};

export const fixedBytes = (length: number): Part<Bytes> => ({
  write(writer, value) {
    if (value.length !== length) throw new RangeError(`got ${value.length} bytes, want ${length}`);
    writeBytes(writer, value);
  },
  read: (reader) => readBytes(reader, length),
});

/** A 32-bit length, then that many bytes. A length above `max` is refused before anything is read. */
export const bytesUpTo = (max: number): Part<Bytes> => ({
  write(writer, value) {
    writeLength(writer, value.length, max);
    if (value.length > 0) writeBytes(writer, value);
  },
  read: (reader) => readBytes(reader, readLength(reader, max)),
});

export function writeBytes(writer: Writer, value: Uint8Array): void {
  const at = claim(writer, value.length);
  writer.bytes.set(value, at);
}

/** One shared empty array, which saves an allocation for each empty field. Most transactions have an empty salt. */
const NO_BYTES: Bytes = new Uint8Array(0);

/**
 * Reads `length` bytes into a new array. A view (`subarray`) would save the copy, but would keep the whole message's
 * buffer in memory: one small transaction could then keep a large message from being freed (P23).
 */
function readBytes(reader: Reader, length: number): Bytes {
  if (length === 0) return NO_BYTES;
  const at = advance(reader, length);
  return reader.bytes.slice(at, at + length) as Bytes;
}

function writeLength(writer: Writer, length: number, max: number): void {
  if (length > max) throw new RangeError(`got length ${length}, want at most ${max}`);
  writeU32(writer, length);
}

function readLength(reader: Reader, max: number): number {
  const length = readU32(reader);
  if (length > max) throw new RangeError(`got length ${length}, want at most ${max}`);
  return length;
}

/** A 32-bit count of at most `max`, then that many items. */
export const listUpTo = <T>(max: number, item: Part<T>): Part<readonly T[]> => ({
  write(writer, items) {
    writeLength(writer, items.length, max);
    for (const value of items) item.write(writer, value);
  },
  read(reader) {
    const items: T[] = [];
    for (let left = readLength(reader, max); left > 0; left--) items.push(item.read(reader));
    return items;
  },
});

/** Bytes of a fixed length, which the program handles as lower-case hexadecimal. */
export const hexOf = <T extends string>(byteLength: number): Part<T> => ({
  write(writer, hex) {
    if (hex.length !== 2 * byteLength) throw new RangeError(`got ${hex.length} digits, want ${2 * byteLength}`);
    const at = claim(writer, byteLength);
    writeHex(writer.bytes, at, hex);
  },
  read(reader) {
    const at = advance(reader, byteLength);
    return toHex(reader.bytes.subarray(at, at + byteLength)) as T;
  },
});

/** Like {@link hexOf}, but the string has Ethereum's `0x` prefix. */
export const prefixedHexOf = (byteLength: number): Part<`0x${string}`> =>
  mapped(
    hexOf<string>(byteLength),
    (digits): `0x${string}` => `0x${digits}`,
    (hex) => hex.slice(2),
  );

/** A 32-bit byte length, then UTF-8; ill-formed UTF-8 is refused. */
export const textUpTo = (maxBytes: number): Part<string> =>
  mapped(
    bytesUpTo(maxBytes),
    (bytes) => utf8.encode(bytes),
    (text) => utf8.decode(text) as Bytes,
  );

/** Encodes an object as the concatenation of its fields, in the order in which `fields` lists them. */
export function struct<T extends object>(fields: { readonly [K in keyof T]: Part<T[K]> }): Part<T> {
  // `keys` and `parts` are two parallel arrays, for speed. Iterating over [key, part] pairs would allocate an object
  // each time a field is written or read.
  const keys = Object.keys(fields) as (keyof T)[];
  const parts = keys.map((key) => fields[key]);
  return {
    write(writer, value) {
      for (let i = 0; i < keys.length; i++) (parts[i] as Part<T[keyof T]>).write(writer, value[keys[i] as keyof T]);
    },
    read(reader) {
      const value: Partial<T> = {};
      for (let i = 0; i < keys.length; i++) value[keys[i] as keyof T] = (parts[i] as Part<T[keyof T]>).read(reader);
      return value as T;
    },
  };
}

/** The schema of a constant string, such as the `type` field of a union's member. It adds nothing to the encoding. */
export const literal = <const T extends string>(value: T): Part<T> => ({
  write(_writer, given) {
    if (given !== value) throw new RangeError(`got ${given}, want ${value}`);
  },
  read: () => value,
});

/** One flag byte, 0 or 1, then the value if there is one. */
export const nullable = <T>(part: Part<T>): Part<T | null> => ({
  write(writer, value) {
    flag.write(writer, value !== null);
    if (value !== null) part.write(writer, value);
  },
  read: (reader) => (flag.read(reader) ? part.read(reader) : null),
});

/** Refuses every value for which `error` returns a message, both when encoding and when decoding. */
export function refine<T>(part: Part<T>, error: (value: T) => string | undefined): Part<T> {
  const checked = (value: T): T => {
    const why = error(value);
    if (why !== undefined) throw new RangeError(why);
    return value;
  };
  return {
    write: (writer, value) => part.write(writer, checked(value)),
    read: (reader) => checked(part.read(reader)),
  };
}

/** Converts between the encoded form and the form in the program; both functions may throw on bad values. */
export const mapped = <Wire, T>(part: Part<Wire>, to: (wire: Wire) => T, from: (value: T) => Wire): Part<T> => ({
  write: (writer, value) => part.write(writer, from(value)),
  read: (reader) => to(part.read(reader)),
});

/** A discriminated union on `type`: one tag byte, then the fields of the member. */
export function union<T extends { readonly type: string }>(
  tags: {
    readonly [K in T["type"]]: readonly [tag: number, part: Part<Extract<T, { type: K }>>];
  },
): Part<T> {
  const members = new Map(Object.entries(tags) as [string, readonly [tag: number, part: Part<T>]][]);
  const byTag = new Map(members.values());
  if (byTag.size < members.size) throw new Error("two members of a union share a tag");
  return {
    write(writer, value) {
      const member = members.get(value.type);
      if (member === undefined)
        throw new RangeError(`got kind ${value.type}, want one of ${[...members.keys()].join(", ")}`);
      writeU8(writer, member[0]);
      member[1].write(writer, value);
    },
    read(reader) {
      const tag = u8.read(reader);
      const part = byTag.get(tag);
      if (part === undefined) throw new RangeError(`got kind ${tag}, want one of ${[...byTag.keys()].join(", ")}`);
      return part.read(reader);
    },
  };
}

/** The encoding of the module's arguments and results, which host.rs describes. */
import type { Hex } from "ox/Hex";
import { type Bytes, toHex, writeHex } from "@/lib/base/bytes";

export type Field = Uint8Array | Hex | number | bigint;

export const LENGTH_BYTES = 4;

/** Writes the fields straight into the module's memory. @param allocate returns the room for so many bytes */
export function writeFields(fields: readonly Field[], allocate: (length: number) => Bytes): void {
  const parts = fields.map((field) => (typeof field === "object" ? field : digitsOf(field)));
  const encoded = allocate(parts.reduce((sum, part) => sum + LENGTH_BYTES + lengthOf(part), 0));
  const view = new DataView(encoded.buffer, encoded.byteOffset);
  let at = 0;
  for (const part of parts) {
    view.setUint32(at, lengthOf(part), true);
    if (typeof part === "string") writeHex(encoded, at + LENGTH_BYTES, part);
    else encoded.set(part, at + LENGTH_BYTES);
    at += LENGTH_BYTES + lengthOf(part);
  }
}

function digitsOf(field: Hex | number | bigint): string {
  if (typeof field === "string") return field.slice(2).toLowerCase();
  const digits = BigInt(field).toString(16);
  return digits.length % 2 === 0 ? digits : `0${digits}`;
}

const lengthOf = (part: Uint8Array | string): number => (typeof part === "string" ? part.length >> 1 : part.length);

/** The number of items, and then the fields of each item. */
export const listOf = <T>(items: readonly T[], fieldsOf: (item: T) => readonly Field[]): readonly Field[] => [
  items.length,
  ...items.flatMap(fieldsOf),
];

/** An optional value is a list of at most one item. */
export const optionalOf = <T>(value: T | null | undefined, fieldsOf: (value: T) => readonly Field[]) =>
  listOf(value === null || value === undefined ? [] : [value], fieldsOf);

export const flagOf = (flag: boolean | undefined): Field => (flag ? 1 : 0);

/** A keyword, as its ASCII bytes. */
export const textOf = (text: string): Field => Uint8Array.from(text, (letter) => letter.charCodeAt(0));

/** Each method consumes the next field. */
export interface FieldReader {
  hasMore(): boolean;
  bytes(): Bytes;
  hex(): Hex;
  text(): string;
  number(): number;
  bigint(): bigint;
  /** Consumes the number of items, and then the items. */
  list<T>(item: () => T): T[];
}

const decoder = new TextDecoder();

export function readFields(encoded: Bytes): FieldReader {
  const view = new DataView(encoded.buffer, encoded.byteOffset, encoded.length);
  let at = 0;
  function next(): Bytes {
    const start = at + LENGTH_BYTES;
    at = start + view.getUint32(at, true);
    return encoded.subarray(start, at);
  }
  const number = (): number => next().reduce((sum, byte) => sum * 256 + byte, 0);
  return {
    hasMore: () => at < encoded.length,
    // A copy, so that a stored value does not keep the whole result in memory.
    bytes: () => next().slice(),
    hex: () => `0x${toHex(next())}`,
    text: () => decoder.decode(next()),
    number,
    bigint: () => BigInt(`0x0${toHex(next())}`),
    list<T>(item: () => T): T[] {
      const items: T[] = [];
      for (let left = number(); left > 0; left--) items.push(item());
      return items;
    },
  };
}

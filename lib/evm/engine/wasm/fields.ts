/** The encoding of the module's arguments and results, which host.rs describes. */
import { fromHex } from "ox/Bytes";
import { fromBytes, type Hex } from "ox/Hex";
import type { Bytes } from "@/lib/base/bytes";

export type Field = Uint8Array | Hex | number | bigint;

export const LENGTH_BYTES = 4;

export function encodeFields(fields: readonly Field[]): Bytes {
  const parts = fields.map(bytesOf);
  const encoded = new Uint8Array(parts.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0));
  const view = new DataView(encoded.buffer);
  let at = 0;
  for (const part of parts) {
    view.setUint32(at, part.length, true);
    encoded.set(part, at + LENGTH_BYTES);
    at += LENGTH_BYTES + part.length;
  }
  return encoded;
}

function bytesOf(field: Field): Uint8Array {
  if (typeof field === "object") return field;
  if (typeof field === "string") return fromHex(field);
  const digits = BigInt(field).toString(16);
  return fromHex(`0x${digits.length % 2 === 0 ? "" : "0"}${digits}`);
}

/** Each method consumes the next field. */
export interface FieldReader {
  hasMore(): boolean;
  bytes(): Bytes;
  hex(): Hex;
  text(): string;
  number(): number;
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
    hex: () => fromBytes(next()),
    text: () => decoder.decode(next()),
    number,
    list: (item) => Array.from({ length: number() }, item),
  };
}

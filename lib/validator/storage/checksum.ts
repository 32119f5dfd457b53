/**
 * CRC-32 (ISO/IEC 8802-3, as in gzip) behind every durable record, so that a damaged record is noticed and not used
 * (P17). It guards against accidents, not against forgery: whoever can write to the disk has the key anyway. The sum
 * covers the record's key too, so that a record under a wrong key does not pass.
 */
import CRC32 from "crc-32";
import { nodeZlib } from "@/lib/base/builtins";
import type { Bytes } from "@/lib/base/bytes";
import { readU32, writeU32 } from "@/lib/protocol/chain/packing";

const SUM_BYTES = 4;

/** `bytes` with the checksum of its place and itself at the end. */
export function guard(place: string, bytes: Uint8Array): Bytes {
  const guarded = new Uint8Array(bytes.length + SUM_BYTES);
  guarded.set(bytes);
  writeU32({ bytes: guarded, at: bytes.length }, sum(place, bytes));
  return guarded;
}

/** The bytes without their checksum, or undefined if they are damaged. A view on `guarded`, not a copy. */
export function unguard(place: string, guarded: Bytes): Bytes | undefined {
  const length = guarded.length - SUM_BYTES;
  if (length < 0) return undefined;
  const bytes = guarded.subarray(0, length);
  return sum(place, bytes) === readU32({ bytes: guarded, at: length }) ? bytes : undefined;
}

const POLYNOMIAL = 0xedb88320;

/**
 * The bytes without their checksum, and with the one bit flipped back that explains a wrong sum; undefined if none does.
 * Heavier damage can look the same, so the caller must confirm the result with a hash or a signature.
 */
export function unflip(place: string, guarded: Bytes): Bytes | undefined {
  const length = guarded.length - SUM_BYTES;
  if (length < 0) return undefined;
  const bytes = guarded.slice(0, length);
  // The sum is linear: its difference depends only on the distance of the flipped bit from the end.
  const difference = sum(place, bytes) ^ readU32({ bytes: guarded, at: length });
  const isInSum = (difference & (difference - 1)) === 0;
  if (isInSum) return bytes;
  for (let bit = 8 * length - 1, effect = POLYNOMIAL | 0; bit >= 0; bit--, effect = shifted(effect)) {
    if (effect !== difference) continue;
    bytes[bit >>> 3] = (bytes[bit >>> 3] as number) ^ (1 << (bit & 7));
    return bytes;
  }
  return undefined;
}

/** The register after one more zero bit. */
const shifted = (crc: number): number => (crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1);

/** Below this length, a call of zlib costs more than it saves. zlib also returns 0, whatever came before, for an empty array. */
const NATIVE_BYTES_MIN = 256;

/** @param place ASCII */
function sum(place: string, bytes: Uint8Array): number {
  const fastest = bytes.length < NATIVE_BYTES_MIN ? crc32 : (nodeZlib?.crc32 ?? crc32);
  return fastest(bytes, CRC32.bstr(place) >>> 0);
}

/** The CRC-32 of `bytes`; `before` continues the sum of what came before them. */
export const crc32 = (bytes: Uint8Array, before = 0): number => CRC32.buf(bytes, before) >>> 0;

/**
 * The CRC-32 (ISO/IEC 8802-3, as in gzip) that is appended to every durable record, so that a damaged record is
 * detected and not used (P17). It guards against accidents, not forgery: an attacker who can write to the disk has the
 * signing key anyway. The checksum also covers the record's key, so a record stored under the wrong key fails the
 * check.
 */
import CRC32 from "crc-32";
import { nodeZlib } from "@/lib/base/builtins";
import type { Bytes } from "@/lib/base/bytes";
import { readU32, writeU32 } from "@/lib/protocol/chain/packing";

const SUM_BYTES = 4;

/**
 * Returns `bytes` with a checksum appended. The checksum covers both `place` and `bytes`.
 * @param place the record's database table and key
 */
export function guard(place: string, bytes: Uint8Array): Bytes {
  const guarded = new Uint8Array(bytes.length + SUM_BYTES);
  guarded.set(bytes);
  writeU32({ bytes: guarded, at: bytes.length }, sum(place, bytes));
  return guarded;
}

/**
 * Returns the bytes without their checksum, or undefined if they are damaged. The result is a view of `guarded`, not a
 * copy.
 */
export function unguard(place: string, guarded: Bytes): Bytes | undefined {
  const length = guarded.length - SUM_BYTES;
  if (length < 0) return undefined;
  const bytes = guarded.subarray(0, length);
  return sum(place, bytes) === readU32({ bytes: guarded, at: length }) ? bytes : undefined;
}

const POLYNOMIAL = 0xedb88320;

/**
 * Corrects a single flipped bit, and returns the bytes without their checksum. Returns undefined if no single bit
 * explains the checksum mismatch. Heavier damage can look like one flipped bit, so the caller must confirm the result
 * with a hash or a signature.
 */
export function unflip(place: string, guarded: Bytes): Bytes | undefined {
  const length = guarded.length - SUM_BYTES;
  if (length < 0) return undefined;
  const bytes = guarded.slice(0, length);
  // Find the flipped bit. `difference` is the XOR of the computed and the stored checksum. A CRC is linear, so each bit
  // position causes a fixed difference, whatever the data. The loop tries the positions, from the last to the first.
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

/** Advances a CRC computation by one input bit of value 0. */
const shifted = (crc: number): number => (crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1);

/**
 * The minimum input length for which zlib's native CRC is used. For shorter inputs, the native call costs more than it
 * saves. The minimum must be above 0, because for an empty array zlib returns 0 instead of the initial value.
 */
const NATIVE_BYTES_MIN = 256;

/**
 * Returns the CRC-32 of `place` followed by `bytes`.
 * @param place the record's database table and key; must be ASCII
 */
function sum(place: string, bytes: Uint8Array): number {
  const fastest = bytes.length < NATIVE_BYTES_MIN ? crc32 : (nodeZlib?.crc32 ?? crc32);
  return fastest(bytes, CRC32.bstr(place) >>> 0);
}

/** Returns the CRC-32 of `bytes`. To continue a checksum, pass the CRC-32 of the preceding bytes as `before`. */
export const crc32 = (bytes: Uint8Array, before = 0): number => CRC32.buf(bytes, before) >>> 0;

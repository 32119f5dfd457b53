/**
 * Computes a long big-endian integer modulo a small integer, without BigInt. The proposer election uses this to turn a
 * VRF output into a seat, a validator's index (P6).
 */
import { assert } from "@/lib/base/assert";

/** The largest modulus n for `modBytes`. Its intermediate values are below 256 · n, so they stay safe integers. */
export const MODULUS_MAX = 2 ** 32;

/** `bytes`, read as a big-endian integer, modulo `n` (an integer from 1 to {@link MODULUS_MAX}). */
export function modBytes(bytes: Uint8Array, n: number): number {
  assert(Number.isSafeInteger(n) && n >= 1 && n <= MODULUS_MAX, "the modulus is an integer from 1 to 2^32");
  let remainder = 0;
  // This is an index loop, because it runs several times for every proposal and an iterator takes twice as long.
  for (let i = 0; i < bytes.length; i++) remainder = (remainder * 256 + (bytes[i] as number)) % n;
  return remainder;
}

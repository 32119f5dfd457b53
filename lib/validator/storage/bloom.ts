/**
 * A Bloom filter: false positives are possible, false negatives are not. A key is two 32-bit words, a and b, that are
 * already uniformly distributed, so it needs no hashing. The i-th bit that a key sets is at position a + i·b (Kirsch
 * and Mitzenmacher, 2006).
 */
import type { Bytes } from "@/lib/base/bytes";

/**
 * The number of bits that each key sets. This is near the optimum for a filter whose size is 10 to 16 bits per key. At
 * those sizes, the false positive rate is 0.85 % to 0.06 %.
 */
const HASHES = 8;

export const emptyFilter = (keys: number, bitsPerKey: number): Bytes => new Uint8Array((keys * bitsPerKey) / 8);

export function addTo(filter: Bytes, a: number, b: number): void {
  const bits = 8 * filter.length;
  for (let i = 0, hash = a; i < HASHES; i++, hash = (hash + (b | 1)) >>> 0) {
    const bit = hash % bits;
    filter[bit >>> 3] = (filter[bit >>> 3] as number) | (1 << (bit & 7));
  }
}

export function mayHold(filter: Bytes, a: number, b: number): boolean {
  const bits = 8 * filter.length;
  for (let i = 0, hash = a; i < HASHES; i++, hash = (hash + (b | 1)) >>> 0) {
    const bit = hash % bits;
    if ((((filter[bit >>> 3] as number) >> (bit & 7)) & 1) === 0) return false;
  }
  return true;
}

/**
 * Test support: a log of any size up to 2^53 − 1, by the definitions of RFC 9162 in BigInt arithmetic. It shares only
 * the hash function with the code under test. The log begins with `start` copies of one filler leaf, and continues with
 * the given leaves. Because the filler leaves are equal, any part of that prefix can be hashed in a few steps.
 */
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { leafHash, nodeHash } from "@/lib/protocol/merkle/hasher";
import type { CompactRange } from "@/lib/protocol/merkle/range";

export interface WideLog {
  /** MTH(D[begin:end]), §2.1.1, for begin < end. */
  hash(begin: number, end: number): Bytes;
  range(size: number): CompactRange;
  /** PATH(index, D[size]), §2.1.3.1. */
  inclusion(index: number, size: number): readonly Bytes[];
  /** PROOF(first, D[second]), §2.1.4.1, for 0 < first ≤ second. */
  consistency(first: number, second: number): readonly Bytes[];
  /** The bytes of a tile of the log of `size` leaves, in the format of tiles.ts. */
  tile(tier: number, column: number, size: number): Bytes;
}

export function wideLog(start: number, leaves: readonly Bytes[]): WideLog {
  const prefix = BigInt(start);
  const known = new Map<string, Bytes>();

  function hash(begin: bigint, end: bigint): Bytes {
    if (end - begin === 1n) return begin < prefix ? FILLER : present(leaves[Number(begin - prefix)], "a given leaf");
    const key = end <= prefix ? `${end - begin}` : `${begin}:${end}`;
    const middle = begin + split(end - begin);
    const found = known.get(key) ?? nodeHash(hash(begin, middle), hash(middle, end));
    known.set(key, found);
    return found;
  }

  function path(m: bigint, begin: bigint, end: bigint): Bytes[] {
    if (end - begin === 1n) return [];
    const k = begin + split(end - begin);
    return m < k ? [...path(m, begin, k), hash(k, end)] : [...path(m, k, end), hash(begin, k)];
  }

  function subproof(m: bigint, begin: bigint, end: bigint, b: boolean): Bytes[] {
    if (m === end) return b ? [] : [hash(begin, end)];
    const k = begin + split(end - begin);
    return m <= k ? [...subproof(m, begin, k, b), hash(k, end)] : [...subproof(m, k, end, false), hash(begin, k)];
  }

  return {
    hash: (begin, end) => hash(BigInt(begin), BigInt(end)),
    inclusion: (index, size) => path(BigInt(index), 0n, BigInt(size)),
    consistency: (first, second) => subproof(BigInt(first), 0n, BigInt(second), true),
    range(size) {
      const hashes: Bytes[] = [];
      for (let bit = 1n << 53n, at = 0n; bit > 0n; bit >>= 1n) {
        if ((BigInt(size) & bit) === 0n) continue;
        hashes.push(hash(at, at + bit));
        at += bit;
      }
      return { size, hashes };
    },
    tile(tier, column, size) {
      const width = 1n << BigInt(8 * tier);
      const bytes: number[] = [];
      for (let entries = 1n; entries <= 256n; entries++) {
        const end = (256n * BigInt(column) + entries) * width;
        if (end > BigInt(size)) break;
        for (const span of [1n, 4n, 16n, 64n]) if (entries % span === 0n) bytes.push(...hash(end - span * width, end));
      }
      return Uint8Array.from(bytes);
    },
  };
}

const FILLER = leafHash(new Uint8Array(32));

/** The largest power of two smaller than n. */
const split = (n: bigint): bigint => 1n << BigInt((n - 1n).toString(2).length - 1);

/**
 * The compact range of a log: the roots of the perfect subtrees that cover its leaves. This is all that is needed to
 * compute the root and to append leaves. `append` reports every node that it completes, and tiles.ts stores those
 * nodes.
 */
import { assert, present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { HASH_BYTES } from "@/lib/protocol/crypto/hash";
import { countOnes, highestBit, shiftRight } from "./bits";
import { LOG_SIZE_MAX } from "./bounds";
import { EMPTY_ROOT, nodeHash } from "./hasher";

/**
 * Identifies the root of a perfect subtree. The subtree has 2^level leaves, starting at leaf number index · 2^level.
 */
export interface NodeId {
  readonly level: number;
  readonly index: number;
}

/**
 * The roots of the perfect subtrees that cover a log, left to right. There is one for each 1 bit of `size`. For
 * example, a log of 13 leaves (binary 1101) has subtrees of 8, 4 and 1 leaves.
 */
export interface CompactRange {
  readonly size: number;
  readonly hashes: readonly Bytes[];
}

export const EMPTY_RANGE: CompactRange = { size: 0, hashes: [] };

/**
 * Whether an untrusted range is well-formed: it needs one 32-byte hash for each 1 bit of its size. The functions below
 * require a well-formed range.
 */
export const isRange = ({ size, hashes }: CompactRange): boolean =>
  Number.isSafeInteger(size) &&
  size >= 0 &&
  hashes.length === countOnes(size) &&
  hashes.every(({ length }) => length === HASH_BYTES);

/**
 * A callback that `append` calls for each new leaf, and then for each subtree that the leaf completes, smallest first.
 */
export type Visit = (level: number, index: number, hash: Bytes) => void;

/**
 * Returns a new range with the leaves appended, and does not change `range`. On average, each leaf costs about one hash
 * of an inner node (P21).
 */
export function append(range: CompactRange, leafHashes: readonly Bytes[], visit?: Visit): CompactRange {
  assert(range.size + leafHashes.length <= LOG_SIZE_MAX, "a log does not outgrow its bound");
  assert(range.hashes.length === countOnes(range.size), "a compact range has a hash for each 1 of its size");
  const hashes = [...range.hashes];
  let size = range.size;
  for (const leaf of leafHashes) {
    let hash = leaf;
    visit?.(0, size, hash);
    // Merge the subtree that was just completed with its left neighbour for as long as the two are equally large. That
    // happens once for each trailing 1 bit of the size.
    for (let level = 1, index = size; index & 1; level++) {
      index = (index - 1) / 2;
      hash = nodeHash(present(hashes.pop(), "the subtree on the left"), hash);
      visit?.(level, index, hash);
    }
    hashes.push(hash);
    size++;
  }
  return { size, hashes };
}

/** The 32-byte Merkle root of the log that the range covers. RFC 9162 §2.1.1 calls it MTH. */
export function rootOf(range: CompactRange): Bytes {
  assert(range.hashes.length === countOnes(range.size), "a compact range has a hash for each 1 of its size");
  return range.hashes.length === 0 ? EMPTY_ROOT : foldRight(range.hashes);
}

/**
 * Combines the roots of one or more perfect subtrees of decreasing size into one root, starting with the rightmost two.
 */
export function foldRight(hashes: readonly Bytes[]): Bytes {
  return hashes.reduceRight((right, left) => nodeHash(left, right));
}

/**
 * The perfect subtrees that cover leaves begin … end − 1, left to right. For example, leaves 8 … 13 give subtrees of 4
 * and 2 leaves.
 *
 * `begin` must be a multiple of the smallest power of two that is at least `end - begin`. In the example, that power of
 * two is 8.
 */
export function coverage(begin: number, end: number): readonly NodeId[] {
  const nodes: NodeId[] = [];
  for (let at = begin; at < end; ) {
    const level = highestBit(end - at);
    nodes.push({ level, index: shiftRight(at, level) });
    at += 2 ** level;
  }
  return nodes;
}

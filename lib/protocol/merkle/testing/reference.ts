/**
 * Test support: the definitions of RFC 9162, transcribed literally. They are recursive and slow, and take the hashes of
 * all leaves. The results of range.ts, tiles.ts and proof.ts must equal theirs.
 */
import type { Bytes } from "@/lib/base/bytes";
import { EMPTY_ROOT, nodeHash } from "@/lib/protocol/merkle/hasher";

/** MTH(D[n]), §2.1.1. */
export function referenceRoot(leaves: readonly Bytes[]): Bytes {
  const [first, second] = leaves;
  if (first === undefined) return EMPTY_ROOT;
  if (second === undefined) return first;
  const k = split(leaves.length);
  return hashed(referenceRoot(leaves.slice(0, k)), referenceRoot(leaves.slice(k)));
}

/**
 * Caches the most recent parent hash of each left child, because tests request the roots of the same leaves thousands
 * of times.
 */
const known = new WeakMap<Bytes, { readonly right: Bytes; readonly hash: Bytes }>();

function hashed(left: Bytes, right: Bytes): Bytes {
  const last = known.get(left);
  if (last?.right === right) return last.hash;
  const hash = nodeHash(left, right);
  known.set(left, { right, hash });
  return hash;
}

/** PATH(m, D[n]), §2.1.3.1. */
export function referenceInclusion(m: number, leaves: readonly Bytes[]): readonly Bytes[] {
  if (leaves.length <= 1) return [];
  const k = split(leaves.length);
  const [left, right] = [leaves.slice(0, k), leaves.slice(k)];
  if (m < k) return [...referenceInclusion(m, left), referenceRoot(right)];
  return [...referenceInclusion(m - k, right), referenceRoot(left)];
}

/** PROOF(m, D[n]), §2.1.4.1, for 0 < m ≤ n. */
export const referenceConsistency = (m: number, leaves: readonly Bytes[]): readonly Bytes[] =>
  subproof(m, leaves, true);

function subproof(m: number, leaves: readonly Bytes[], b: boolean): readonly Bytes[] {
  if (m === leaves.length) return b ? [] : [referenceRoot(leaves)];
  const k = split(leaves.length);
  const [left, right] = [leaves.slice(0, k), leaves.slice(k)];
  if (m <= k) return [...subproof(m, left, b), referenceRoot(right)];
  return [...subproof(m - k, right, false), referenceRoot(left)];
}

/** The largest power of two smaller than n. */
function split(n: number): number {
  let k = 1;
  while (2 * k < n) k *= 2;
  return k;
}

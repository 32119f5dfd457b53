/**
 * Makes inclusion and consistency proofs in two synchronous steps: a plan lists the nodes that a proof needs, and
 * `assembleProof` builds it from their hashes. Between the two steps, the caller reads those hashes from storage.
 * verify.ts checks proofs (P21).
 */
import type { Bytes } from "@/lib/base/bytes";
import { ok, type Result } from "@/lib/base/result";
import { highestBit } from "./bits";
import { error, LOG_SIZE_MAX, type MerkleError, outOfRange } from "./bounds";
import { coverage, foldRight, type NodeId } from "./range";

/**
 * A plan has one entry for each hash of the proof, in order. An entry lists, left to right, the stored nodes from which
 * that hash is computed. A perfect subtree needs one node. The incomplete subtree at the right edge needs several,
 * because its root is not stored.
 */
export type ProofPlan = readonly (readonly NodeId[])[];

/** PATH(index, D[size]), RFC 9162 §2.1.3.1: the siblings on the way from the leaf to the root. */
export function planInclusion(index: number, size: number): Result<ProofPlan, MerkleError> {
  const bad = outOfRange("size", size, 1, LOG_SIZE_MAX) ?? outOfRange("index", index, 0, size - 1);
  if (bad !== undefined) return bad;
  const path: (readonly NodeId[])[] = [];
  let [begin, end] = [0, size];
  while (end - begin > 1) {
    const middle = begin + largestPowerBelow(end - begin);
    if (index < middle) {
      path.push(coverage(middle, end));
      end = middle;
    } else {
      path.push(coverage(begin, middle));
      begin = middle;
    }
  }
  return ok(path.reverse());
}

/**
 * PROOF(first, D[second]), RFC 9162 §2.1.4.1. The RFC requires 0 < first. Here an empty proof shows that the empty log
 * is consistent with every log, because the first block of a chain extends the empty log.
 */
export function planConsistency(first: number, second: number): Result<ProofPlan, MerkleError> {
  const bad = outOfRange("second size", second, 0, LOG_SIZE_MAX) ?? outOfRange("first size", first, 0, second);
  if (bad !== undefined) return bad;
  if (first === 0) return ok([]);
  const path: (readonly NodeId[])[] = [];
  let [begin, end] = [0, second];
  // This loop is the RFC's SUBPROOF(m, D[begin:end], b). The leaves before `begin` are already proven, and the RFC's
  // flag b is true while `begin` is 0.
  while (first < end) {
    const middle = begin + largestPowerBelow(end - begin);
    if (first <= middle) {
      path.push(coverage(middle, end));
      end = middle;
    } else {
      path.push(coverage(begin, middle));
      begin = middle;
    }
  }
  // The proof includes this subtree, unless it is the whole first log, whose root the verifier already has.
  if (begin > 0) path.push(coverage(begin, end));
  return ok(path.reverse());
}

/** Builds the proof from the hash of each planned node. Returns a `node-missing` error if `hashOf` lacks a node. */
export function assembleProof(
  plan: ProofPlan,
  hashOf: (node: NodeId) => Bytes | undefined,
): Result<readonly Bytes[], MerkleError> {
  const proof: Bytes[] = [];
  for (const nodes of plan) {
    const hashes: Bytes[] = [];
    for (const node of nodes) {
      const hash = hashOf(node);
      if (hash === undefined) return error("node-missing", `got no hash of node ${node.index} of level ${node.level}`);
      hashes.push(hash);
    }
    proof.push(foldRight(hashes));
  }
  return ok(proof);
}

/** RFC 9162 §2.1.1: the k with k < n ≤ 2k, for n > 1. */
const largestPowerBelow = (n: number): number => 2 ** highestBit(n - 1);

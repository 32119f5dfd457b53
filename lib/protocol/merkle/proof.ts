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
 * The tree nodes from which a proof is built. The plan has one entry for each hash of the proof, in order. An entry is
 * usually a single stored node. But an incomplete subtree at the tree's right edge has no stored root, so its entry
 * lists the nodes from which to compute that root, left to right.
 */
export type ProofPlan = readonly (readonly NodeId[])[];

/**
 * Plans an inclusion proof: the siblings on the way from the leaf to the root. RFC 9162 §2.1.3.1 calls it PATH(index,
 * D[size]).
 */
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
 * Plans a proof that the log of `second` leaves begins with the log of `first` leaves. RFC 9162 §2.1.4.1 calls it
 * PROOF(first, D[second]). Unlike the RFC, this function allows `first` to be 0, because a chain's first block extends
 * the empty log. The proof is then empty.
 */
export function planConsistency(first: number, second: number): Result<ProofPlan, MerkleError> {
  const bad = outOfRange("second size", second, 0, LOG_SIZE_MAX) ?? outOfRange("first size", first, 0, second);
  if (bad !== undefined) return bad;
  if (first === 0) return ok([]);
  const path: (readonly NodeId[])[] = [];
  let [begin, end] = [0, second];
  // Descend from the root until the current subtree ends where the first log ends. At each level, add the other child
  // to the proof. The current subtree has the leaves `begin` to `end` − 1. RFC 9162 calls this SUBPROOF.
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
  // Add the subtree at which the descent ended. If it begins at leaf 0, it is the whole first log, and is left out
  // because the verifier already has that root.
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

/** The largest power of two below n, for n > 1: the size of an n-leaf tree's left subtree (RFC 9162 §2.1.1). */
const largestPowerBelow = (n: number): number => 2 ** highestBit(n - 1);

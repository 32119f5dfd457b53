/**
 * Verifies inclusion and consistency proofs against trusted roots. The algorithms are those of RFC 9162, step by step
 * and with its names (fn, sn, fr, sr). They accept any input and never throw: for a wrong proof they return an error
 * with the reason.
 */
import { type Bytes, equalBytes, toHex } from "@/lib/base/bytes";
import { ok, type Result } from "@/lib/base/result";
import { HASH_BYTES } from "@/lib/protocol/crypto/hash";
import { countOnes, shiftRight, trailingZeros } from "./bits";
import { error, LOG_SIZE_MAX, type MerkleError, outOfRange } from "./bounds";
import { EMPTY_ROOT, nodeHash } from "./hasher";

/** One step from a leaf towards the root: the sibling, its side, and the hash of the two. */
export interface InclusionStep {
  readonly sibling: Bytes;
  readonly side: "left" | "right";
  readonly hash: Bytes;
}

/** P21: checks that the leaf is at `index` in the log of `size` leaves with this root. RFC 9162 §2.1.3.2. */
export function verifyInclusion(
  leafHash: Bytes,
  index: number,
  size: number,
  proof: readonly Bytes[],
  root: Bytes,
): Result<void, MerkleError> {
  const steps = inclusionSteps(leafHash, index, size, proof);
  if (!steps.ok) return steps;
  return matches("root", steps.value.at(-1)?.hash ?? leafHash, root); // RFC step 5
}

/** Computes from the proof every hash on the path from the leaf to the root. Does not check the resulting root. */
export function inclusionSteps(
  leafHash: Bytes,
  index: number,
  size: number,
  proof: readonly Bytes[],
): Result<readonly InclusionStep[], MerkleError> {
  // RFC 9162 step 1: fail unless the leaf's index is below the size of the tree.
  const bad =
    outOfRange("size", size, 1, LOG_SIZE_MAX) ?? outOfRange("index", index, 0, size - 1) ?? malformed(leafHash, proof);
  if (bad !== undefined) return bad;
  let [fn, sn] = [index, size - 1]; // RFC step 2
  let r = leafHash; // RFC step 3
  const steps: InclusionStep[] = [];
  for (const p of proof) {
    if (sn === 0) return error("proof-too-long", `got ${proof.length} hashes, want ${steps.length}`); // RFC step 4.1
    const side = fn & 1 || fn === sn ? "left" : "right"; // RFC step 4.2
    r = side === "left" ? nodeHash(p, r) : nodeHash(r, p); // RFC step 4.2.1, or the "otherwise" branch of 4.2
    steps.push({ sibling: p, side, hash: r });
    [fn, sn] = stepUp(fn, sn); // RFC steps 4.2.2, 4.3
  }
  if (sn !== 0) return error("proof-too-short", `got ${proof.length} hashes, want more`); // RFC step 5
  return ok(steps);
}

/**
 * Checks that the first log is a prefix of the second log (RFC 9162 §2.1.4.2). `first` and `second` are the sizes of
 * the logs. The function also handles two cases that the RFC leaves out: equal sizes, and an empty first log. In both
 * cases, the proof must be empty (P21).
 */
export function verifyConsistency(
  first: number,
  second: number,
  firstRoot: Bytes,
  secondRoot: Bytes,
  proof: readonly Bytes[],
): Result<void, MerkleError> {
  const bad =
    outOfRange("second size", second, 0, LOG_SIZE_MAX) ??
    outOfRange("first size", first, 0, second) ??
    malformed(firstRoot, [secondRoot, ...proof]);
  if (bad !== undefined) return bad;
  if (first === 0 || first === second) {
    if (proof.length > 0) return error("proof-too-long", `got ${proof.length} hashes, want 0`);
    if (first === 0) {
      const empty = matches("first root", EMPTY_ROOT, firstRoot);
      if (!empty.ok || second > 0) return empty;
    }
    return matches("second root", firstRoot, secondRoot);
  }
  return climb(first, second, firstRoot, secondRoot, proof);
}

/**
 * Verifies a consistency proof for 0 < first < second, by the steps of RFC 9162 §2.1.4.2. It recomputes both roots from
 * the proof: `fr` becomes the first root, and `sr` the second.
 */
function climb(
  first: number,
  second: number,
  firstRoot: Bytes,
  secondRoot: Bytes,
  proof: readonly Bytes[],
): Result<void, MerkleError> {
  // RFC 9162 step 1: an empty proof fails. Step 2: if `first` is a power of two, prepend `firstRoot` to the proof.
  if (proof.length === 0) return error("proof-too-short", "got 0 hashes, want more");
  const [head = firstRoot, ...path] = countOnes(first) === 1 ? [firstRoot, ...proof] : proof;
  let [fn, sn] = [first - 1, second - 1]; // RFC step 3
  while (fn & 1) [fn, sn] = [shiftRight(fn, 1), shiftRight(sn, 1)]; // RFC step 4
  let [fr, sr] = [head, head]; // RFC step 5
  for (const c of path) {
    if (sn === 0) return error("proof-too-long", `got ${proof.length} hashes, want fewer`); // RFC step 6.1
    if (fn & 1 || fn === sn) {
      fr = nodeHash(c, fr); // RFC step 6.2.1
      sr = nodeHash(c, sr); // RFC step 6.2.2
    } else {
      sr = nodeHash(sr, c); // RFC step 6.2, "otherwise" branch
    }
    [fn, sn] = stepUp(fn, sn); // RFC steps 6.2.3, 6.3
  }
  if (sn !== 0) return error("proof-too-short", `got ${proof.length} hashes, want more`); // RFC step 7
  const begins = matches("first root", fr, firstRoot);
  return begins.ok ? matches("second root", sr, secondRoot) : begins;
}

/**
 * Moves one level up the tree. If the current node has no sibling, first climbs to its nearest ancestor that has one.
 * See RFC 9162 §2.1.3.2, steps 4.2.2 and 4.3, and §2.1.4.2, steps 6.2.3 and 6.3.
 * @param fn the index of the current node in its level
 * @param sn the index of that level's last node
 */
function stepUp(fn: number, sn: number): [fn: number, sn: number] {
  const lone = fn === sn && fn > 0 ? trailingZeros(fn) : 0;
  return [shiftRight(fn, lone + 1), shiftRight(sn, lone + 1)];
}

function malformed(first: Bytes, rest: readonly Bytes[]): Result<never, MerkleError> | undefined {
  const wrong = [first, ...rest].find((hash) => hash.length !== HASH_BYTES);
  return wrong && error("hash-malformed", `got a hash of ${wrong.length} bytes, want ${HASH_BYTES}`);
}

function matches(name: string, computed: Bytes, given: Bytes): Result<void, MerkleError> {
  if (equalBytes(computed, given)) return ok(undefined);
  return error("root-mismatch", `got ${name} ${toHex(given)}, want ${toHex(computed)}`);
}

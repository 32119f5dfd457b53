/**
 * S7: the log roots in headers equal those of a naive implementation, and so do the proofs made from stored tiles.
 * Proofs hold for their transaction and no other, and earlier logs are consistent with later ones (P21).
 */

import { type Host, isCorrect, type World } from "@/extras/simulator/world/world";
import { type Bytes, equalBytes, toHex } from "@/lib/base/bytes";
import { assembleProof, planConsistency, planInclusion } from "@/lib/protocol/merkle/proof";
import { readNode, tileOf } from "@/lib/protocol/merkle/tiles";
import { verifyConsistency, verifyInclusion } from "@/lib/protocol/merkle/verify";
import { type MemoryTables, tileIn } from "@/lib/validator/storage/tables";
import { naiveLeaf, naiveRoot, powerBelow } from "./ownCodec";
import { fail } from "./state";

export function judgeLog(world: World): void {
  const leaves: Bytes[] = [];
  const heights = [...world.oracle.chain].sort(([a], [b]) => a - b);
  for (const [height, { logSize, logRoot, txIds }] of heights) {
    for (const id of txIds) leaves.push(naiveLeaf(id));
    // A root commits to everything before it, so the last one and one in between suffice.
    const isLast = height === heights.length;
    if ((isLast || height === heights.length >> 1) && toHex(naiveRoot(leaves)) !== logRoot)
      fail("S7", `the log root of height ${height} is not that of its ${logSize} transactions`);
  }
  const furthest = world.hosts.filter(isCorrect).sort((a, b) => b.disk.blocks.length - a.disk.blocks.length)[0];
  if (furthest !== undefined && leaves.length > 0) judgeProofs(furthest, leaves.slice(0, sizeOf(furthest.disk)));
}

const sizeOf = ({ kept, ids }: MemoryTables): number => kept.logIndex + ids.length;

/** Checks what this host would serve: places of transactions, inclusion proofs, consistency proofs. */
function judgeProofs({ index, disk }: Host, leaves: readonly Bytes[]): void {
  const size = leaves.length;
  const root = naiveRoot(leaves);
  // A host that has pruned proves only the entries that it keeps.
  const from = disk.kept.logIndex;
  for (const at of new Set([from, (from + size) >> 1, size - 1])) {
    const id = disk.ids[at - from];
    const place = id === undefined ? undefined : disk.places.get(id);
    const leaf = leaves[at] as Bytes;
    if (id === undefined || !equalBytes(naiveLeaf(id), leaf)) fail("S7", `host ${index} has another log at ${at}`);
    if (place?.index !== from + disk.ids.lastIndexOf(id))
      fail("S7", `host ${index} says that transaction ${at} stands at ${place?.index}`);
    const proof = proofOf(disk, planInclusion(at, size));
    if (!sameHashes(proof, naiveInclusion(at, leaves)))
      fail("S7", `host ${index} proves leaf ${at} of ${size} wrongly`);
    if (!verifyInclusion(leaf, at, size, proof, root).ok)
      fail("S7", `the proof of leaf ${at} of ${size} does not hold`);
    const other = (at + 1) % size;
    if (equalBytes(leaves[other] as Bytes, leaf)) continue;
    if (verifyInclusion(leaves[other] as Bytes, at, size, proof, root).ok)
      fail("S7", `the proof of leaf ${at} of ${size} holds for another transaction`);
    if (verifyInclusion(leaf, other, size, proof, root).ok)
      fail("S7", `the proof of leaf ${at} of ${size} holds at index ${other}`);
  }
  for (const first of new Set([from + 1, (from + size + 1) >> 1])) {
    const proof = proofOf(disk, planConsistency(first, size));
    const firstRoot = naiveRoot(leaves.slice(0, first));
    if (!verifyConsistency(first, size, firstRoot, root, proof).ok)
      fail("S7", `the logs of ${first} and ${size} transactions do not belong together`);
    if (first < size && verifyConsistency(first, size, root, root, proof).ok)
      fail("S7", `a wrong log of ${first} transactions belongs to that of ${size}`);
  }
}

function proofOf(disk: MemoryTables, plan: ReturnType<typeof planInclusion>): readonly Bytes[] {
  if (!plan.ok) return fail("S7", plan.error.detail);
  const proof = assembleProof(plan.value, (node) => {
    const { tier, column } = tileOf(node);
    const tile = tileIn(disk, tier, column);
    return tile === null ? undefined : readNode(tile, node);
  });
  return proof.ok ? proof.value : fail("S7", proof.error.detail);
}

const sameHashes = (a: readonly Bytes[], b: readonly Bytes[]): boolean =>
  a.length === b.length && a.every((hash, i) => equalBytes(hash, b[i] as Bytes));

/** By the definition: RFC 9162 §2.1.3. */
function naiveInclusion(at: number, leaves: readonly Bytes[]): Bytes[] {
  if (leaves.length < 2) return [];
  const k = powerBelow(leaves.length);
  return at < k
    ? [...naiveInclusion(at, leaves.slice(0, k)), naiveRoot(leaves.slice(k))]
    : [...naiveInclusion(at - k, leaves.slice(k)), naiveRoot(leaves.slice(0, k))];
}

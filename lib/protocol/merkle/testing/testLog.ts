/** Test support: a log whose tiles are in memory, and leaves to fill it with. */
import { assert } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { assembleProof, planConsistency, planInclusion } from "@/lib/protocol/merkle/proof";
import { type CompactRange, EMPTY_RANGE, type NodeId } from "@/lib/protocol/merkle/range";
import { appendToTiles, readNode, tileKey, tileOf } from "@/lib/protocol/merkle/tiles";

/** The leaf hashes of `count` distinct entries. */
export const leavesOf = (count: number): readonly Bytes[] =>
  Array.from({ length: count }, (_, i) => leafHash(taggedHash(`entry ${i}`)));

export function createTestLog(leaves: readonly Bytes[] = []) {
  const tiles = new Map<string, Bytes>();
  let range: CompactRange = EMPTY_RANGE;

  const node = (id: NodeId): Bytes | undefined => {
    const tile = tiles.get(tileKey(tileOf(id)));
    return tile && readNode(tile, id);
  };
  const appendLeaves = (more: readonly Bytes[]): void => {
    const appended = appendToTiles(range, more, tiles);
    range = appended.range;
    for (const [key, bytes] of appended.tiles) tiles.set(key, bytes);
  };
  const proofOf = (plan: ReturnType<typeof planInclusion>): readonly Bytes[] => {
    assert(plan.ok, "the test asks for a proof that exists");
    const proof = assembleProof(plan.value, node);
    assert(proof.ok, "the log has every node it was asked for");
    return proof.value;
  };

  appendLeaves(leaves);
  return {
    tiles,
    node,
    append: appendLeaves,
    range: () => range,
    inclusion: (index: number, size: number) => proofOf(planInclusion(index, size)),
    consistency: (first: number, second: number) => proofOf(planConsistency(first, second)),
  };
}

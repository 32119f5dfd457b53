import { describe, expect, test } from "vitest";
import { ok } from "@/lib/base/result";
import { countOnes, highestBit, shiftRight, trailingZeros } from "./bits";
import { leafHash } from "./hasher";
import { assembleProof, planConsistency, planInclusion } from "./proof";
import { isRange, type NodeId, rootOf } from "./range";
import { wideLog } from "./testing/wideLog";
import { appendToTiles, dirtyTiles, openTiles, readNode, tileKey, tileOf } from "./tiles";
import { verifyConsistency, verifyInclusion } from "./verify";

test("the bit operations agree with BigInt around every power of two", () => {
  const numbers = Array.from({ length: 54 }, (_, bit) => [-1, 0, 1, 2 ** 31, 2 ** 32].map((more) => 2 ** bit + more));
  for (const n of numbers.flat().filter((each) => each > 0 && Number.isSafeInteger(each))) {
    const digits = BigInt(n).toString(2);
    expect([highestBit(n), countOnes(n), trailingZeros(n)], `${n}`).toEqual([
      digits.length - 1,
      digits.replaceAll("0", "").length,
      digits.length - 1 - digits.lastIndexOf("1"),
    ]);
    for (const bits of [0, 1, 31, 32, 33, 48, 56]) expect(shiftRight(n, bits)).toBe(Number(BigInt(n) >> BigInt(bits)));
  }
});

const ADDED = 600;
const leaves = Array.from({ length: ADDED }, (_, at) => leafHash(Uint8Array.of(at >> 8, at)));

describe.each([
  ["2^31", 2 ** 31 - 300],
  ["2^32", 2 ** 32 - 300],
  ["3 · 2^32", 3 * 2 ** 32 - 300],
  ["2^40", 2 ** 40 - 300],
  ["2^52", 2 ** 52 - 300],
  ["2^53 − 1", Number.MAX_SAFE_INTEGER - ADDED],
])("a Merkle tree that grows to or across %s leaves", (_, start) => {
  const reference = wideLog(start, leaves);
  const end = start + ADDED;
  const places = [0, 1, 299, 300, 301, ADDED - 1].map((at) => start + at);
  const sizes = [...places, end];
  const stored = (node: NodeId) => readNode(reference.tile(tileOf(node).tier, tileOf(node).column, end), node);
  const nodes = new Map<string, ReturnType<typeof stored>>();
  function hashOf(node: NodeId) {
    const key = `${node.level}/${node.index}`;
    if (!nodes.has(key)) nodes.set(key, stored(node));
    return nodes.get(key);
  }

  test("has the same roots and stored hashes as a reference implementation", () => {
    let range = reference.range(start);
    for (const size of sizes.slice(1)) {
      const before = range.size;
      const open = openTiles(before).map(
        ({ tile }) => [tileKey(tile), reference.tile(tile.tier, tile.column, before)] as const,
      );
      const grown = appendToTiles(range, leaves.slice(before - start, size - start), new Map(open));
      range = grown.range;
      expect(isRange(range)).toBe(true);
      expect(range).toEqual(reference.range(size));
      expect(rootOf(range)).toEqual(reference.hash(0, size));
      const dirty = dirtyTiles(before, size).map(({ tile }) => tile);
      expect([...grown.tiles.keys()]).toEqual(dirty.map(tileKey));
      for (const tile of dirty)
        expect(
          Buffer.compare(grown.tiles.get(tileKey(tile)) ?? Buffer.of(), reference.tile(tile.tier, tile.column, size)),
        ).toBe(0);
    }
  });

  test("has a reference implementation's inclusion proofs, which fail if the index is off by 2^32", () => {
    for (const size of sizes)
      for (const index of [0, 2 ** 30 + 5, ...places].filter((each) => each < size)) {
        const [plan, proof] = [planInclusion(index, size), reference.inclusion(index, size)];
        expect(plan.ok && assembleProof(plan.value, hashOf)).toEqual(ok(proof));
        const [leaf, root] = [reference.hash(index, index + 1), reference.hash(0, size)];
        expect(verifyInclusion(leaf, index, size, proof, root).ok).toBe(true);
        if (index >= start) expect(verifyInclusion(leaf, index - 2 ** 32, size, proof, root).ok).toBe(false);
      }
  });

  test("has a reference implementation's consistency proofs", () => {
    for (const second of sizes)
      for (const first of [1, 2 ** 31, 2 ** 32, ...places].filter((each) => each <= second)) {
        const [plan, proof] = [planConsistency(first, second), reference.consistency(first, second)];
        expect(plan.ok && assembleProof(plan.value, hashOf)).toEqual(ok(proof));
        const [older, newer] = [reference.hash(0, first), reference.hash(0, second)];
        expect(verifyConsistency(first, second, older, newer, proof).ok).toBe(true);
        expect(verifyConsistency(first, second, leafHash(older), newer, proof).ok).toBe(false);
      }
  });
});

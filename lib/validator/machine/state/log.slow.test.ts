import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import type { TxId } from "@/lib/protocol/chain/ids";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { referenceRoot } from "@/lib/protocol/merkle/testing/reference";
import { openTiles, tileKey } from "@/lib/protocol/merkle/tiles";
import { EMPTY_LOG, type Grown, growLog, openLog, tilesToOpen } from "./log";

/** Generates arbitrary transaction IDs. The log stores only IDs, so the tests need no real transactions. */
const idsIn = (from: number, until: number): TxId[] =>
  Array.from({ length: until - from }, (_, i) => (from + i).toString(16).padStart(64, "0") as TxId);
const rootOf = (size: number): string => toHex(referenceRoot(idsIn(0, size).map((id) => leafHash(fromHex(id)))));

/** Stores the tiles that an append has changed. */
function keep(tiles: Map<string, Bytes>, { tiles: written }: Grown): void {
  for (const { tier: level, column: index, bytes } of written)
    tiles.set(tileKey({ tier: level, column: index }), bytes);
}

/**
 * The Merkle tree is stored in chunks (tiles), arranged in layers (tiers). These log sizes lie at and around the points
 * where a tile in one of the two lowest tiers becomes full.
 */
const SIZES = [0, 1, 2, 3, 4, 5, 16, 63, 64, 65, 255, 256, 257, 258, 511, 512, 513, 1_000];

describe("P21: appending to the Merkle log of transaction IDs", () => {
  test.each(SIZES)("at size %i gives the RFC 9162 root, for zero, one or many new entries", (size) => {
    for (const more of [0, 1, 2, 255, 256, 257]) {
      const grown = growLog(growLog(EMPTY_LOG, idsIn(0, size)).log, idsIn(size, size + more));
      expect(grown.root).toBe(rootOf(size + more));
      expect(grown.log.range.size).toBe(size + more);
    }
  });

  test("does not modify the original log, because a round may fail", () => {
    const log = growLog(EMPTY_LOG, idsIn(0, 300)).log;
    const before = structuredClone(log);
    growLog(log, idsIn(300, 700));
    growLog(log, idsIn(1_000, 1_001));
    expect(log).toEqual(before);
  });

  test("keeps only the partially filled tiles (chunks of the tree) in memory, at most one per tier", () => {
    for (const size of SIZES) {
      const { edge } = growLog(EMPTY_LOG, idsIn(0, size)).log;
      expect([...edge].map(([key, { length }]) => [key, length])).toEqual(
        openTiles(size).map(({ tile, bytes }) => [tileKey(tile), bytes]),
      );
      expect(edge.size).toBeLessThanOrEqual(4);
    }
  });

  test("gives the correct root across the storage chunk boundary at 65,536 entries", () => {
    const grown = growLog(EMPTY_LOG, idsIn(0, 65_530)).log;
    expect(growLog(grown, idsIn(65_530, 65_540)).root).toBe(rootOf(65_540));
  });
});

describe("P17: the Merkle log is restored from its stored chunks (tiles)", () => {
  test.each(SIZES)("with %i entries, and equals the original log", (size) => {
    const tiles = new Map<string, Bytes>();
    const grown = growLog(EMPTY_LOG, idsIn(0, size));
    keep(tiles, grown);
    const wanted = new Map(tilesToOpen(size).map((tile) => [tileKey(tile), tiles.get(tileKey(tile)) as Bytes]));
    expect(openLog(size, wanted)).toEqual(grown.log);
  });

  test("after any sequence of blocks, using the tiles that those blocks wrote", () => {
    fc.assert(
      fc.property(fc.array(fc.nat({ max: 300 }), { maxLength: 6 }), (blocks) => {
        const tiles = new Map<string, Bytes>();
        let log = EMPTY_LOG;
        for (const count of blocks) {
          const grown = growLog(log, idsIn(log.range.size, log.range.size + count));
          keep(tiles, grown);
          log = grown.log;
          expect(openLog(log.range.size, tiles)).toEqual(log);
        }
        expect(growLog(log, idsIn(0, 1)).root).toBe(
          growLog(openLog(log.range.size, tiles) ?? EMPTY_LOG, idsIn(0, 1)).root,
        );
      }),
      { numRuns: 20 },
    );
  });

  test("unless a tile is missing or too short", () => {
    const tiles = new Map<string, Bytes>();
    keep(tiles, growLog(EMPTY_LOG, idsIn(0, 300)));
    for (const key of tilesToOpen(300).map(tileKey)) {
      expect(openLog(300, new Map([...tiles].filter(([other]) => other !== key)))).toBeUndefined();
      expect(openLog(300, new Map(tiles).set(key, tiles.get(key)?.slice(0, -32) ?? new Uint8Array(0)))).toBeUndefined();
    }
    expect(openLog(300, new Map())).toBeUndefined();
  });

  test("even if a stored tile extends beyond the end of the log", () => {
    const tiles = new Map<string, Bytes>();
    const first = growLog(EMPTY_LOG, idsIn(0, 300));
    keep(tiles, first);
    keep(tiles, growLog(first.log, idsIn(300, 400)));
    const { log } = first;
    expect(openLog(300, tiles)).toEqual(log);
  });
});

/**
 * The storage format of the Merkle tree. The tree is cut into pieces called tiles. A tile spans 8 levels of the tree,
 * which are its rows. Its lowest row has up to 256 nodes, called its entries, and its top row has up to 2 nodes.
 *
 * Tiles are stacked in tiers. Tier 0 holds levels 0 to 7, so its entries are the leaves. Tier 1 holds levels 8 to 15,
 * and each of its entries is the root above one full tile of tier 0. In general, tier t holds levels 8t to 8t + 7, and
 * each of its tiles covers 2^(8t + 8) leaves. A tile's column is its position in its tier, from the left.
 *
 * Format: a tile stores the 32-byte hashes of its rows 0, 2, 4 and 6. Each node is appended as soon as its subtree is
 * complete, lower rows first. A tile therefore grows only at its end, and its length says which nodes it has. A tile
 * with e entries has 32 · (e + ⌊e/4⌋ + ⌊e/16⌋ + ⌊e/64⌋) bytes, and a full tile has 10,880.
 *
 * A node of an odd row is not stored, but is computed with one hash from its two children in the same tile. Storing all
 * rows would take 50% more space. If only the entries were stored, reading one node would cost up to 127 hashes.
 */
import { assert, present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { HASH_BYTES } from "@/lib/protocol/crypto/hash";
import { highestBit, shiftRight } from "./bits";
import { LOG_SIZE_MAX } from "./bounds";
import { nodeHash } from "./hasher";
import { append, type CompactRange, type NodeId } from "./range";

export interface TileId {
  readonly tier: number;
  readonly column: number;
}

const TILE_LEVELS = 8;
export const TILE_ENTRIES_MAX = 2 ** TILE_LEVELS;
const STORED_ROWS: readonly number[] = [0, 2, 4, 6];

/** The tiers (layers of tiles, each 8 tree levels high) that are not empty in a log of this size. */
const tiersOf = (size: number) => [0, 1, 2, 3, 4, 5, 6].slice(0, Math.floor(highestBit(size) / TILE_LEVELS) + 1);

export const TILE_BYTES_MAX = bytesOf(TILE_ENTRIES_MAX);

/** The key of a tile in maps and in storage. */
export const tileKey = ({ tier, column }: TileId): string => `${tier}/${column}`;

/** The tile in which {@link readNode} finds the node. */
export function tileOf({ level, index }: NodeId): TileId {
  const row = level % TILE_LEVELS;
  return { tier: (level - row) / TILE_LEVELS, column: shiftRight(index, TILE_LEVELS - row) };
}

/** Returns the tiles that hold these tree nodes, without duplicates. */
export function tilesOf(nodes: Iterable<NodeId>): readonly TileId[] {
  const tiles = new Map<string, TileId>();
  for (const node of nodes) tiles.set(tileKey(tileOf(node)), tileOf(node));
  return [...tiles.values()];
}

/** Reads a tree node's hash from the bytes of its tile. Returns undefined if the tile does not have the node yet. */
export function readNode(tile: Uint8Array, { level, index }: NodeId): Bytes | undefined {
  const row = level % TILE_LEVELS;
  const column = index & (2 ** (TILE_LEVELS - row) - 1);
  if (row % 2 === 0) return readStored(tile, row, column);
  const left = readStored(tile, row - 1, 2 * column);
  const right = readStored(tile, row - 1, 2 * column + 1);
  return left && right && nodeHash(left, right);
}

/** A tile that an append changes, with its length in bytes before and after. */
export interface DirtyTile {
  readonly tile: TileId;
  readonly bytesBefore: number;
  readonly bytesAfter: number;
}

/** Returns the tiles that change when the log grows from `before` to `after` leaves, ordered by tier and column. */
export function dirtyTiles(before: number, after: number): readonly DirtyTile[] {
  assert(before <= after && after <= LOG_SIZE_MAX, "a log grows, up to its bound");
  return tiersOf(after).flatMap((tier) => dirtyTilesOf(tier, before, after));
}

/**
 * The partially filled tiles of a log of this size, with their current lengths. Each tier has at most one, and later
 * appends extend it.
 */
export function openTiles(size: number): readonly { readonly tile: TileId; readonly bytes: number }[] {
  const open = tiersOf(size).map((tier) => {
    const entries = shiftRight(size, TILE_LEVELS * tier);
    return { tile: { tier, column: shiftRight(entries, TILE_LEVELS) }, bytes: bytesOf(entries % TILE_ENTRIES_MAX) };
  });
  return open.filter(({ bytes }) => bytes > 0);
}

/** The result of an append: the new range, and all bytes of each changed tile, keyed by {@link tileKey}. */
export interface Appended {
  readonly range: CompactRange;
  readonly tiles: ReadonlyMap<string, Bytes>;
}

/**
 * P21: appends leaves to the log, and writes each tree node that becomes complete into its tile.
 * @param partial the current bytes of the partially filled tiles that the append extends, keyed by {@link tileKey}.
 *   Each tier has at most one such tile. {@link dirtyTiles} lists them with a `bytesBefore` above 0.
 */
export function appendToTiles(
  range: CompactRange,
  leafHashes: readonly Bytes[],
  partial: ReadonlyMap<string, Bytes>,
): Appended {
  const tiles = new Map<string, Bytes>();
  const writers = tiersOf(range.size + leafHashes.length).map((tier) =>
    createWriter(
      dirtyTilesOf(tier, range.size, range.size + leafHashes.length).map(({ tile, bytesBefore, bytesAfter }) => {
        const bytes = grown(partial.get(tileKey(tile)), bytesBefore, bytesAfter);
        tiles.set(tileKey(tile), bytes);
        return { bytes, at: bytesBefore };
      }),
    ),
  );
  const after = append(range, leafHashes, (level, _, hash) => {
    if (level % 2 === 0) present(writers[Math.floor(level / TILE_LEVELS)], "a writer for each tier")(hash);
  });
  return { range: after, tiles };
}

/**
 * Returns a function that appends one hash to the given tiles of a tier, and moves on to the next tile when one is
 * full. Appending is enough, because a tile stores nodes in the order in which they become complete.
 */
function createWriter(tiles: readonly { readonly bytes: Bytes; readonly at: number }[]): (hash: Bytes) => void {
  let next = 0;
  let bytes: Bytes = new Uint8Array(0);
  let at = 0;
  return (hash) => {
    if (at === bytes.length) ({ bytes, at } = present(tiles[next++], "a tile for each completed node"));
    bytes.set(hash, at);
    at += HASH_BYTES;
  };
}

function grown(partial: Bytes | undefined, bytesBefore: number, bytesAfter: number): Bytes {
  assert((partial?.length ?? 0) === bytesBefore, "a tile that grows is as long as the log's size says");
  const bytes = new Uint8Array(bytesAfter);
  if (partial !== undefined) bytes.set(partial);
  return bytes;
}

function dirtyTilesOf(tier: number, before: number, after: number): readonly DirtyTile[] {
  const entriesBefore = shiftRight(before, TILE_LEVELS * tier);
  const entriesAfter = shiftRight(after, TILE_LEVELS * tier);
  const dirty: DirtyTile[] = [];
  for (let at = entriesBefore; at < entriesAfter; ) {
    const column = shiftRight(at, TILE_LEVELS);
    const first = column * TILE_ENTRIES_MAX;
    const end = Math.min(entriesAfter, first + TILE_ENTRIES_MAX);
    dirty.push({ tile: { tier, column }, bytesBefore: bytesOf(at - first), bytesAfter: bytesOf(end - first) });
    at = end;
  }
  return dirty;
}

/**
 * The length in bytes of a tile with `entries` nodes in its lowest row. A tile stores every second row, and each stored
 * row has a quarter as many nodes as the stored row below it.
 */
function bytesOf(entries: number): number {
  return HASH_BYTES * (entries + (entries >>> 2) + (entries >>> 4) + (entries >>> 6));
}

/**
 * Reads a stored hash from a tile. `row` is the tree level within the tile, and must be in `STORED_ROWS`.
 *
 * A tile grows only at its end, so this hash was once the tile's last. The function computes the tile's length at that
 * time. `entries` counts the hashes in the lowest row, and `nodes` counts the hashes in all stored rows.
 */
function readStored(tile: Uint8Array, row: number, column: number): Bytes | undefined {
  const entries = (column + 1) << row;
  const nodes = STORED_ROWS.reduce((sum, r) => sum + ((r <= row ? entries : entries - 1) >>> r), 0);
  const end = HASH_BYTES * nodes;
  return end <= tile.length ? new Uint8Array(tile.subarray(end - HASH_BYTES, end)) : undefined;
}

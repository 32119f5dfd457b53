/**
 * P21: appends to the log, which is the Merkle tree of all finalized transaction IDs. Appending needs only the right
 * edge of the tree, so only that edge is held in memory.
 */

import { type Bytes, equalBytes, toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import type { LogRoot, TxId } from "@/lib/protocol/chain/ids";
import { KNOWN_LISTS_MAX, leafHashesOf } from "@/lib/protocol/merkle/hasher";
import { type CompactRange, coverage, EMPTY_RANGE, rootOf } from "@/lib/protocol/merkle/range";
import {
  appendToTiles,
  dirtyTiles,
  openTiles,
  readNode,
  type TileId,
  tileKey,
  tileOf,
  tilesOf,
} from "@/lib/protocol/merkle/tiles";
import type { TileWrite } from "@/lib/validator/records/writes";

export interface Log {
  readonly range: CompactRange;
  /**
   * A tile is a stored chunk of the Merkle tree's hashes, and a tier is one layer of tiles. This map holds each tier's
   * last, partially filled tile, keyed by `tileKey`.
   */
  readonly edge: ReadonlyMap<string, Bytes>;
}

export const EMPTY_LOG: Log = { range: EMPTY_RANGE, edge: new Map() };

export interface Grown {
  readonly log: Log;
  readonly root: LogRoot;
  /** The full contents of each tile that the append changed. */
  readonly tiles: readonly TileWrite[];
}

/**
 * A cache of the latest results of {@link growLog}, keyed by the list of appended IDs. A gateway keeps two copies of
 * the log, one in its observer node and one in its archive, and appends each list to both. With the cache, the hashes
 * are computed only once.
 *
 * `from` is the size and the subtree roots (`Log.range`) that the log had before the append. Two logs with equal size
 * and roots have the same entries, so a cached result is valid for any log that matches `from`.
 */
const lastGrown = new Map<readonly TxId[], { readonly from: CompactRange; readonly grown: Grown }>();

/** Returns the log with these IDs appended in order. Does not modify `log`. */
export function growLog(log: Log, ids: readonly TxId[]): Grown {
  const last = lastGrown.get(ids);
  if (last?.grown.log.range.size === log.range.size + ids.length && isSameRange(last.from, log.range))
    return last.grown;
  const grown = appendTo(log, ids);
  remember(lastGrown, ids, { from: log.range, grown }, KNOWN_LISTS_MAX);
  return grown;
}

const isSameRange = (one: CompactRange, other: CompactRange): boolean =>
  one.size === other.size && one.hashes.every((hash, at) => equalBytes(hash, other.hashes[at] as Bytes));

function appendTo(log: Log, ids: readonly TxId[]): Grown {
  const before = log.range.size;
  const { range, tiles } = appendToTiles(log.range, leafHashesOf(ids), log.edge);
  const changed = dirtyTiles(before, range.size).map(({ tile }) => ({
    bytes: tiles.get(tileKey(tile)) as Bytes,
    ...tile,
  }));
  const edge = new Map<string, Bytes>();
  for (const { tile } of openTiles(range.size)) {
    const key = tileKey(tile);
    edge.set(key, (tiles.get(key) ?? log.edge.get(key)) as Bytes);
  }
  return { log: { range, edge }, root: toHex(rootOf(range)) as LogRoot, tiles: changed };
}

/**
 * Returns the tiles that {@link openLog} needs for a log of `size` entries. These are the partially filled tiles, and
 * the tiles that hold the roots of the log's complete subtrees.
 */
export const tilesToOpen = (size: number): readonly TileId[] => [
  ...new Map(
    [...openTiles(size).map(({ tile }) => tile), ...tilesOf(coverage(0, size))].map((tile) => [tileKey(tile), tile]),
  ).values(),
];

/**
 * Opens a log of `size` entries from its stored tiles, which are keyed by `tileKey`. Returns undefined if a tile is
 * missing or too short.
 */
export function openLog(size: number, tiles: ReadonlyMap<string, Bytes>): Log | undefined {
  const hashes: Bytes[] = [];
  for (const node of coverage(0, size)) {
    const tile = tiles.get(tileKey(tileOf(node)));
    const hash = tile && readNode(tile, node);
    if (hash === undefined) return undefined;
    hashes.push(hash);
  }
  const edge = new Map<string, Bytes>();
  for (const { tile, bytes } of openTiles(size)) {
    const stored = tiles.get(tileKey(tile));
    if (stored === undefined || stored.length < bytes) return undefined;
    edge.set(tileKey(tile), stored.slice(0, bytes));
  }
  return { range: { size, hashes }, edge };
}

/**
 * The blocks that count as archived but are not written yet. One database transaction for many blocks costs far less than
 * one for each. A crash loses the backlog, and the follower then copies its blocks again.
 */
import type { TxId } from "@/lib/protocol/chain/ids";
import { tileKey } from "@/lib/protocol/merkle/tiles";
import type { TxPlace } from "@/lib/validator/records/blocks";
import type { TileWrite } from "@/lib/validator/records/writes";
import { type ArchivableBlock, bodyBytes } from "./writes";

export interface Backlog {
  /** Consecutive. */
  readonly blocks: ArchivableBlock[];
  /** The latest content of each tile that the blocks change. */
  readonly tiles: Map<string, TileWrite>;
  /** The first place of each transaction in the blocks. */
  readonly places: Map<TxId, TxPlace>;
  bytes: number;
}

/** How long a block waits for others. */
export const BACKLOG_MS = 250;
/** SQLite writes synchronously, so these limits also bound how long the gateway stands still. */
export const BACKLOG_MAX = { blocks: 256, transactions: 4_096, bytes: 4 * 1024 * 1024 };

export const createBacklog = (): Backlog => ({ blocks: [], tiles: new Map(), places: new Map(), bytes: 0 });

export const isFull = ({ blocks, places, bytes }: Backlog): boolean =>
  blocks.length >= BACKLOG_MAX.blocks || places.size >= BACKLOG_MAX.transactions || bytes >= BACKLOG_MAX.bytes;

export function addTo(backlog: Backlog, block: ArchivableBlock, tiles: readonly TileWrite[]): void {
  const { height, logSize, txCount } = block.header;
  backlog.blocks.push(block);
  backlog.bytes += bodyBytes(block);
  for (const tile of tiles) backlog.tiles.set(tileKey(tile), tile);
  block.txIds.forEach((id, at) => {
    if (!backlog.places.has(id)) backlog.places.set(id, { height, index: logSize - txCount + at });
  });
}

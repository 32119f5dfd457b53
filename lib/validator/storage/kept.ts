/** P22: the rules of pruning that all stores share. */
import type { Header } from "@/lib/protocol/chain/header";
import { windowStart } from "@/lib/protocol/chain/params";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Kept, Span, TxPlace } from "@/lib/validator/records/blocks";

/**
 * Returns a block's height and the log position of its first transaction. The stored history begins at these two values
 * if all earlier blocks are pruned.
 */
export const keptFrom = ({ height, logSize, txCount }: Header): Kept => ({ height, logIndex: logSize - txCount });

/** Whether the chain allows pruning. Before chain version 3, a validator needs every ID of the log (P20). */
export const isPrunable = (header: Header | undefined): boolean => header?.version === 3;

/** Removes the pruned heights from the span of heights that await backfill, because pruned blocks are not missing. */
export function missingFrom(missing: Span | null, { height }: Kept): Span | null {
  if (missing === null || missing.from >= height) return missing;
  return height < missing.until ? { from: height, until: missing.until } : null;
}

/**
 * Returns the index (column) of the first tile that pruning must keep in this tier. The log's Merkle tree is stored in
 * pieces called tiles, and a tier is one layer of tiles.
 *
 * The kept tiles are enough to prove the inclusion of any ID from log position `logIndex` on. They are also enough to
 * compute the tree's right edge for any log size from `logIndex` on.
 */
export const firstKeptColumn = (tier: number, { logIndex }: Kept): number => Math.floor(logIndex / 256 ** (tier + 1));

/**
 * P20: true if the final transaction at `place` is within the deduplication window, the most recent part of the log.
 * The next block must not repeat such a transaction. An older transaction may be submitted again.
 */
export const isInWindow = (
  place: TxPlace | null,
  signedGenesis: SignedGenesis | null,
  tip: Header | undefined,
): boolean => place !== null && place.index >= windowStart(signedGenesis?.genesis.params ?? {}, tip?.logSize ?? 0);

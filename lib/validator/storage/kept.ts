/** P22: the rules of pruning that all stores share. */
import type { Header } from "@/lib/protocol/chain/header";
import { windowStart } from "@/lib/protocol/chain/params";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Kept, Span, TxPlace } from "@/lib/validator/records/blocks";

/** Returns the height and log position at which the stored history begins if its first block has this header. */
export const keptFrom = ({ height, logSize, txCount }: Header): Kept => ({ height, logIndex: logSize - txCount });

/** Whether the chain allows pruning. Before chain version 3, a validator needs every ID of the log (P20). */
export const isPrunable = (header: Header | undefined): boolean => header?.version === 3;

/** Removes the pruned heights from the span of heights that await backfill, because pruned blocks are not missing. */
export function missingFrom(missing: Span | null, { height }: Kept): Span | null {
  if (missing === null || missing.from >= height) return missing;
  return height < missing.until ? { from: height, until: missing.until } : null;
}

/**
 * Returns the column of the first tile in this tier that pruning must keep. A tile is a stored piece of the log's
 * Merkle tree, a tier is one layer of tiles, and a column is a tile's index in its tier. The kept tiles are enough to
 * compute the tree's right edge at any log size from `logIndex` on, and to prove the inclusion of any ID from there on.
 */
export const firstKeptColumn = (tier: number, { logIndex }: Kept): number => Math.floor(logIndex / 256 ** (tier + 1));

/**
 * P20: whether the log position of `place` lies in the deduplication window, in which case the next block must not
 * repeat the transaction's ID. A transaction that is older than the window may be submitted again.
 */
export const isInWindow = (
  place: TxPlace | null,
  signedGenesis: SignedGenesis | null,
  tip: Header | undefined,
): boolean => place !== null && place.index >= windowStart(signedGenesis?.genesis.params ?? {}, tip?.logSize ?? 0);

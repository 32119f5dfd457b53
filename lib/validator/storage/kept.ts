/** P22: the rules of pruning that all stores share. */
import type { Header } from "@/lib/protocol/chain/header";
import { windowStart } from "@/lib/protocol/chain/params";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Kept, Span, TxPlace } from "@/lib/validator/records/blocks";

/** The start of a history whose first block has this header. */
export const keptFrom = ({ height, logSize, txCount }: Header): Kept => ({ height, logIndex: logSize - txCount });

/** Whether the chain allows pruning. Before version 3, a validator needs every ID of the log (P20). */
export const isPrunable = (header: Header | undefined): boolean => header?.version === 3;

/** Returns the span of missing heights without the pruned heights, which do not count as missing. */
export function missingFrom(missing: Span | null, { height }: Kept): Span | null {
  if (missing === null || missing.from >= height) return missing;
  return height < missing.until ? { from: height, until: missing.until } : null;
}

/**
 * Returns the column of the first tile of a tier that survives pruning. The tiles from there on hold the frontier of
 * the log at every kept size, and the inclusion proof of every kept entry.
 */
export const firstKeptColumn = (tier: number, { logIndex }: Kept): number => Math.floor(logIndex / 256 ** (tier + 1));

/**
 * P20: whether this place lies in the deduplication window, so that the next block must not repeat its ID. An ID below
 * the window may be submitted again.
 */
export const isInWindow = (
  place: TxPlace | null,
  signedGenesis: SignedGenesis | null,
  tip: Header | undefined,
): boolean => place !== null && place.index >= windowStart(signedGenesis?.genesis.params ?? {}, tip?.logSize ?? 0);
